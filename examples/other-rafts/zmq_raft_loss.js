/* zmq-raft 0.5.0 loses a committed command: b and c are real nodes over ZeroMQ; this script plays a, their first leader.

   npm install zmq-raft@0.5.0 debug
   node zmq_raft_loss.js                                   (Node.js 12, 14 or 15: the package's ZeroMQ has no build for later ones) */
const fs = require('fs')
const os = require('os')
const path = require('path')
const { api, common: { LogEntry }, protocol, server } = require('zmq-raft')

const PEERS = ['a', 'b', 'c'].map((name, i) => [name, `tcp://127.0.0.1:${18471 + i}`])
const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'zmq-raft-'))
const sleep = ms => new Promise(resolve => setTimeout(resolve, ms))

class Commands extends api.StateMachineBase {
  constructor () {
    super()
    this[Symbol.for('setReady')]()
  }
}

async function start (name) {
  const at = path.join(folder, name)
  fs.mkdirSync(at)
  const log = new server.FileLog(path.join(at, 'log'), path.join(at, 'snapshot'))
  const state = new server.RaftPersistence(path.join(at, 'state'), PEERS)
  const node = new server.ZmqRaft(name, state, log, new Commands(), { electionTimeoutMin: 1500, electionTimeoutMax: 2500 })
  await node.ready()
  return { name, node, log }
}

function connect () {
  const socket = new server.ZmqRpcSocket(PEERS[1][1], { timeout: 1000 })
  const request = protocol.createFramesProtocol('AppendEntries').createRequestFunctionFor(socket)
  return async (prevLogIndex, prevLogTerm, ...entries) => {
    const [term, success] = await request(['+', '', 'a', 1, prevLogIndex, prevLogTerm, 0, ...entries])
    return `term ${term}, success ${success}`
  }
}

async function show (text, nodes) {
  console.log(text)
  for (const { name, log } of nodes) {
    const entries = log.lastIndex ? await log.getEntries(1, log.lastIndex) : []
    console.log(`  log of ${name}: [${entries.map(entry => LogEntry.readers.readDataOf(entry))}]`)
  }
}

async function main () {
  const nodes = [await start('b'), await start('c')]
  const entry = LogEntry.build(Buffer.alloc(12, 1), 0, 1, Buffer.from('x'))
  const oldConnection = connect()
  const newConnection = connect()
  console.log('b answers to x:', await newConnection(0, 0, entry))
  await show('a and b have x, so it is committed:', nodes)
  await oldConnection(0, 0)
  await show('An old heartbeat arrives, which a sent before x:', nodes)
  while (!nodes.some(({ node }) => node.isLeader)) await sleep(10)
  await sleep(500)
  await show('a is lost, and b or c leads:', nodes)
  fs.rmSync(folder, { recursive: true })
  process.exit()
}

main()
