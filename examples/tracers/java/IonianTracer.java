import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A tracer for Ionian. Copy this file into your Raft, and call it where docs/how-to/test-another-system.md says.
 *
 * <p>It writes the trace of all nodes of a process. Its methods are synchronized only for the file: add no lock to your Raft for it.
 */
public final class IonianTracer {
    /** The state of Figure 2 of the Raft paper; votedFor may be null, and role is follower, candidate or leader. Without a snapshot, its index is 0. */
    public record State(long term, String votedFor, String role, long lastLogIndex, long lastLogTerm, long commitIndex, long snapshotIndex) {}

    /** A log entry. A hash of the command is enough. */
    public record Entry(long term, String command) {}

    private final Writer out;
    private final Map<String, State> last = new HashMap<>();

    /** Write the header. More fields of the header may follow the nodes: names and values in turn. */
    public IonianTracer(Writer out, List<String> nodes, Object... more) {
        this.out = out;
        var header = line("format", "ionian", "version", 1, "nodes", nodes);
        header.putAll(line(more));
        write(header);
    }

    /** A message has kind, from, to and term, and the fields of its kind: names and values in turn. */
    public static Map<String, Object> line(Object... fields) {
        Map<String, Object> line = new LinkedHashMap<>();
        for (int i = 0; i < fields.length; i += 2) {
            line.put((String) fields[i], fields[i + 1]);
        }
        return line;
    }

    /** Log a node that has read its disk. */
    public synchronized void start(String node, State state) {
        log("start", node, state, null, List.of());
    }

    /** Log a node that has done anything but handle a message; the entries are those that it appended as leader. A step without a change is left out. */
    public synchronized void step(String node, State state, Entry... entries) {
        if (entries.length > 0 || !state.equals(last.get(node))) {
            log("step", node, state, null, List.of(entries));
        }
    }

    /** Log a node that has handled a message, even if it ignored it. */
    public synchronized void receive(String node, State state, Map<String, Object> message, Entry... entries) {
        log("receive", node, state, message, List.of(entries));
    }

    /** Log a message that another thread has handled than the one that owns the state. It repeats the owner's last state. */
    public synchronized void receiveElsewhere(String node, Map<String, Object> message) {
        log("receive", node, last.get(node), message, List.of());
    }

    /** Log a message. Call this before the message goes to the network. */
    public synchronized void send(Map<String, Object> message) {
        write(line("event", "send", "node", message.get("from"), "message", message));
    }

    private void log(String event, String node, State s, Map<String, Object> message, List<Entry> entries) {
        last.put(node, s);
        Map<String, Object> line = line("event", event, "node", node, "term", s.term, "voted_for", s.votedFor, "role", s.role,
                "last_log_index", s.lastLogIndex, "last_log_term", s.lastLogTerm, "commit_index", s.commitIndex, "snapshot_index", s.snapshotIndex);
        if (message != null) {
            line.put("message", message);
        }
        if (!entries.isEmpty()) {
            line.put("entries", entries);
        }
        write(line);
    }

    private void write(Map<String, Object> line) {
        try {
            out.write(json(line) + "\n");
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String json(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream().map(e -> json(e.getKey()) + ": " + json(e.getValue())).collect(Collectors.joining(", ", "{", "}"));
        }
        if (value instanceof Collection<?> list) {
            return list.stream().map(IonianTracer::json).collect(Collectors.joining(", ", "[", "]"));
        }
        if (value instanceof Entry entry) {
            return json(List.of(entry.term, entry.command));
        }
        if (value instanceof String text) {
            return text.chars().mapToObj(c -> c < 32 || c == '"' || c == '\\' ? String.format("\\u%04x", c) : String.valueOf((char) c))
                    .collect(Collectors.joining("", "\"", "\""));
        }
        return String.valueOf(value);
    }
}
