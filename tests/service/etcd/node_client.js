// node node_client.js HOST:PORT election|lock
// Uses npm's etcd3 as an application would, and prints what happened as JSON.
const { once } = require('node:events');
const { Etcd3, EtcdLockFailedError } = require('etcd3');

const [hosts, scenario] = process.argv.slice(2);
const TTL = 1000; // seconds; no lease ends on a busy machine

// Three candidates enter one after the other. Then each leader resigns in turn.
async function election() {
  const log = [];
  const candidates = [];
  for (const name of ['a', 'b', 'c']) {
    const campaign = new Etcd3({ hosts }).election('boss', TTL).campaign(name);
    const elected = campaign.wait().then(() => log.push(`${name} leads`));
    // Only this event says that a candidate has lost. Without it, the test would have to sleep.
    const waiting = once(campaign, '_isWaiting').then(() => log.push(`${name} waits`));
    await Promise.race([elected, waiting]);
    candidates.push({ name, campaign, elected });
  }
  for (const { name, campaign, elected } of candidates) {
    await elected;
    log.push(`${name} resigns`);
    await campaign.resign();
  }
  return log;
}

// Two clients want one lock. A holder's fencing token is the revision that it reads.
async function lock() {
  const log = [];

  async function acquire(name) {
    const client = new Etcd3({ hosts });
    try {
      const held = await client.lock('job').ttl(TTL).acquire();
      const { header } = await client.get('job').exec();
      log.push(`${name} holds at revision ${header.revision}`);
      return held;
    } catch (error) {
      if (!(error instanceof EtcdLockFailedError)) throw error;
      log.push(`${name} is refused`);
    }
  }

  const first = await acquire('a');
  await acquire('b');
  await first.release();
  await acquire('b');
  return log;
}

// The clients' connections and leases would keep the process alive.
({ election, lock })[scenario]().then(log => {
  process.stdout.write(JSON.stringify(log), () => process.exit(0));
});
