/* @markwylde/liferaft 1.4.0 loses a committed command: three nodes, one of them behind, and a leader that crashes.

   npm install @markwylde/liferaft@1.4.0 memdown@6
   node liferaft_loss.js */
const Raft = require('@markwylde/liferaft')
const Log = require('@markwylde/liferaft/log')
const memdown = require('memdown')

const nodes = {}
const cutOff = new Set()
const sleep = ms => new Promise(resolve => setTimeout(resolve, ms))

function start (name, timeout) {
  const node = new Raft(name, { Log, adapter: () => memdown(), 'election min': timeout, 'election max': timeout + 50, heartbeat: 50 })
  node.on('error', () => {}) // messages of earlier terms
  node.on('commit', command => console.log(`  ${name} commits ${command}`))
  for (const peer of ['a', 'b', 'c']) {
    if (peer !== name) node.join(peer, (packet, reply) => send(name, peer, packet, reply))
  }
  nodes[name] = node
}

async function send (from, to, packet, reply) {
  await sleep(1)
  if (cutOff.has(from) || cutOff.has(to)) return
  nodes[to].emit('data', packet, async answer => reply(undefined, await answer))
}

async function main () {
  start('a', 300)
  start('b', 3000)
  start('c', 1000)
  cutOff.add('c')
  await sleep(600)
  console.log('a leads, and c is cut off:')
  await nodes.a.command('x')
  await sleep(200)
  cutOff.clear()
  cutOff.add('a')
  await sleep(1500)
  console.log(`a is lost. c, with an empty log, ${nodes.c.state === Raft.LEADER ? 'leads' : 'does not lead'}:`)
  await nodes.c.command('y')
  await sleep(300)
  for (const name of ['b', 'c']) {
    const entries = await nodes[name].log.getEntriesAfter(0)
    console.log(`  log of ${name}: [${entries.map(entry => entry.command)}]`)
  }
  process.exit()
}

main()
