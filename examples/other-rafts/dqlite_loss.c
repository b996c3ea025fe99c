/* A node votes twice in a term, so the term has two leaders, and a committed command is lost.
 *
 * Nodes a, b and c are real. The program simulates their clocks, disks and network: connections keep messages in order. */

#include <raft.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NODES 3
#define TICK 100

enum { A, B, C };

struct node {
	struct raft raft;
	struct raft_io io;
	struct raft_fsm fsm;
	raft_io_tick_cb tick;
	raft_io_recv_cb receive;
	char applied[32];
};

struct write {
	struct raft_io_append *request;
	raft_io_append_cb done;
};

struct packet {
	struct raft_message message;
	int from, to;
	struct raft_io_send *request;
	raft_io_send_cb sent;
};

static struct node nodes[NODES];
static struct write writes[1000];
static struct packet packets[1000];
static int n_writes, n_packets;
static int stalled; /* the connection from a to b holds its messages back */
static raft_time now;

static int index_of(struct raft_io *io) { return (int)((struct node *)io->impl - nodes); }

/* --- the state machine: it keeps the commands, one letter each */

static int apply(struct raft_fsm *fsm, const struct raft_buffer *command, void **result)
{
	struct node *node = fsm->data;
	strncat(node->applied, command->base, 1);
	*result = NULL;
	return 0;
}

/* --- disks: what is written is kept by the library itself, for no node restarts here */

static int ready(struct raft_io *io, raft_id id, const char *address) { return 0; }
static int save_number(struct raft_io *io, raft_id number) { return 0; }
static int truncate_log(struct raft_io *io, raft_index index) { return 0; }

static int load(struct raft_io *io, raft_term *term, raft_id *vote, struct raft_snapshot **snapshot, raft_index *start, struct raft_entry **entries, size_t *n)
{
	struct raft_configuration members;
	raft_configuration_init(&members);
	for (int i = 0; i < NODES; i++)
		raft_configuration_add(&members, i + 1, (char[]){'a' + i, 0}, RAFT_VOTER);
	*term = *start = *n = 1;
	*vote = 0;
	*snapshot = NULL;
	*entries = raft_calloc(1, sizeof **entries);
	(*entries)->term = 1;
	(*entries)->type = RAFT_CHANGE;
	raft_configuration_encode(&members, &(*entries)->buf);
	(*entries)->batch = (*entries)->buf.base;
	return 0;
}

static int append(struct raft_io *io, struct raft_io_append *request, const struct raft_entry *entries, unsigned n, raft_io_append_cb done)
{
	writes[n_writes++] = (struct write){request, done};
	return 0;
}

/* --- clocks */

static int start_clock(struct raft_io *io, unsigned interval, raft_io_tick_cb tick, raft_io_recv_cb receive)
{
	nodes[index_of(io)].tick = tick;
	nodes[index_of(io)].receive = receive;
	return 0;
}

static raft_time get_time(struct raft_io *io) { return now; }
static int random_timeout(struct raft_io *io, int min, int max) { return index_of(io) == A ? min : max; }

/* --- the network */

static int send_message(struct raft_io *io, struct raft_io_send *request, const struct raft_message *message, raft_io_send_cb sent)
{
	struct packet *packet = &packets[n_packets++];
	*packet = (struct packet){*message, index_of(io), message->server_id - 1, request, sent};
	if (message->type == RAFT_IO_APPEND_ENTRIES) {
		struct raft_append_entries *copy = &packet->message.append_entries;
		size_t n = copy->n_entries;
		copy->entries = raft_calloc(n + 1, sizeof *copy->entries);
		char *batch = raft_calloc(n + 1, 256);
		for (size_t i = 0; i < n; i++) {
			copy->entries[i] = message->append_entries.entries[i];
			copy->entries[i].batch = batch;
			copy->entries[i].buf.base = memcpy(batch + 256 * i, message->append_entries.entries[i].buf.base, copy->entries[i].buf.len);
		}
	}
	return 0;
}

static void deliver(int i)
{
	struct packet packet = packets[i];
	memmove(&packets[i], &packets[i + 1], (--n_packets - i) * sizeof packet);
	int cut = packet.from != A && packet.to != A; /* b and c cannot reach each other */
	if (packet.sent != NULL)
		packet.sent(packet.request, cut ? RAFT_NOCONNECTION : 0);
	if (cut)
		return;
	packet.message.server_id = packet.from + 1;
	packet.message.server_address = nodes[packet.from].raft.address;
	nodes[packet.to].receive(&nodes[packet.to].io, &packet.message);
}

/* Finish all writes, and deliver all messages that can be delivered, the oldest first. */
static void settle(void)
{
	for (int i = 0; n_writes || i < n_packets;) {
		if (n_writes) {
			struct write write = writes[0];
			memmove(&writes[0], &writes[1], --n_writes * sizeof write);
			write.done(write.request, 0);
		} else if (stalled && packets[i].from == A && packets[i].to == B) {
			i++;
		} else {
			deliver(i);
			i = 0;
		}
	}
}

static void wait(int milliseconds)
{
	for (; milliseconds > 0; milliseconds -= TICK) {
		now += TICK;
		for (int i = 0; i < NODES; i++)
			nodes[i].tick(&nodes[i].io);
		settle();
	}
}

/* --- the run */

static void hand_over_to(int node) { raft_transfer(&nodes[A].raft, calloc(1, sizeof(struct raft_transfer)), node + 1, NULL); }

static void command(int leader, char letter)
{
	struct raft_buffer buffer = {raft_calloc(1, 8), 8};
	*(char *)buffer.base = letter;
	raft_apply(&nodes[leader].raft, calloc(1, sizeof(struct raft_apply)), &buffer, 1, NULL);
	settle();
}

int main(void)
{
	for (int i = 0; i < NODES; i++) {
		struct node *node = &nodes[i];
		node->io = (struct raft_io){.version = 1, .impl = node, .init = ready, .load = load, .start = start_clock, .set_term = save_number, .set_vote = save_number,
					    .send = send_message, .append = append, .truncate = truncate_log, .time = get_time, .random = random_timeout};
		node->fsm = (struct raft_fsm){.version = 1, .data = node, .apply = apply};
		raft_init(&node->raft, &node->io, &node->fsm, i + 1, (char[]){'a' + i, 0});
		raft_set_pre_vote(&node->raft, true);
		raft_start(&node->raft);
	}
	wait(1500);
	printf("a leads, and hands over to b. The message is late.\n");
	stalled = 1;
	hand_over_to(B);
	wait(1100);
	printf("After a second, a hands over to c instead. Now both messages arrive:\n");
	hand_over_to(C);
	stalled = 0;
	settle();
	for (int i = 0; i < NODES; i++)
		if (raft_state(&nodes[i].raft) == RAFT_LEADER)
			printf("  %c leads term %llu\n", 'a' + i, nodes[i].raft.current_term);
	printf("b receives x, and c receives y:\n");
	command(B, 'x');
	command(C, 'y');
	wait(TICK);
	for (int i = 0; i < NODES; i++)
		printf("  %c has applied %s\n", 'a' + i, nodes[i].applied);
	return 0;
}
