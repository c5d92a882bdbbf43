// The relays between members and from clients to them, without etcd: an echo server is member m1.
import {type ChildProcess, spawn} from 'node:child_process';
import {once} from 'node:events';
import {connect, createServer, type Server, Socket} from 'node:net';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {afterEach, beforeEach, expect, test} from 'vitest';
import {Random} from '../../../base/random.ts';
import type {Direction} from '../../../sim/network.ts';
import {type ReservedPorts, reservePorts} from './free-ports.ts';
import {MemberNetwork} from './member-network.ts';

const BOTH: readonly Direction[] = [
  ['c1', 'm1'],
  ['m1', 'c1'],
];

let network: MemberNetwork;
let reserved: ReservedPorts;
let server: Server;
let url: string;
let peerUrl: string;
const sockets = new Set<Socket>();

beforeEach(async () => {
  reserved = await reservePorts(1);
  const {ports} = reserved;
  const [port = 0] = ports;
  network = await MemberNetwork.open(ports, Random.fromSeed(1));
  peerUrl = network.addMember('m1', port);
  server = createServer({allowHalfOpen: true}, (socket) => {
    socket.on('error', () => undefined);
    socket.pipe(socket);
  });
  server.listen(port, '127.0.0.1');
  await once(server, 'listening');
  url = `http://127.0.0.1:${port}`;
});

afterEach(() => {
  for (const socket of sockets) socket.destroy();
  sockets.clear();
  network.close();
  reserved.release();
  server.close();
});

/** A connection to m1 that collects what the server sends back. */
async function dial(client: string) {
  const {hostname, port} = new URL(`http://${await network.relayAddress(client, 'm1', url)}`);
  const socket = connect({host: hostname, port: Number(port)});
  sockets.add(socket);
  const seen = {socket, text: '', ending: ''};
  socket.on('data', (bytes) => {
    seen.text += String(bytes);
  });
  socket.on('end', () => {
    seen.ending ||= 'closed';
  });
  socket.on('error', ({code = ''}: NodeJS.ErrnoException) => {
    seen.ending = code;
  });
  return seen;
}

const soon = {interval: 5};

test('bytes and the end of a connection pass in both directions', async () => {
  const big = 'x'.repeat(5_000_000);
  const one = await dial('c1');
  one.socket.end(big);
  await expect.poll(() => one.ending, soon).toBe('closed');
  expect(one.text.length).toBe(big.length);
});

test('a partition holds data back, for its hosts only, and sends it again when the last one has ended', async () => {
  const [cut, other] = [await dial('c1'), await dial('c2')];
  cut.socket.write('a');
  await expect.poll(() => cut.text, soon).toBe('a');
  const faults = [network.cut(BOTH), network.cut([['m1', 'c1']])];
  cut.socket.write('b');
  other.socket.write('b');
  await expect.poll(() => other.text, soon).toBe('b');
  faults[0]?.lift();
  faults[0]?.lift();
  await sleepMs(300);
  expect(cut.text).toBe('a');
  faults[1]?.lift();
  cut.socket.write('c');
  await expect.poll(() => cut.text, soon).toBe('abc');
});

test('a connection that is opened during a partition waits, and is reset if the partition lasts', async () => {
  const fault = network.cut(BOTH);
  const first = await dial('c1');
  first.socket.write('a');
  await expect.poll(() => first.ending, soon).toBe('ECONNRESET');
  const second = await dial('c1');
  second.socket.write('b');
  await sleepMs(50);
  expect(second.text).toBe('');
  fault.lift();
  await expect.poll(() => second.text, soon).toBe('b');
});

test('a degraded link is slower, in its direction only, until the fault has ended', async () => {
  const one = await dial('c1');
  const roundTripMs = async (): Promise<number> => {
    const [fromMs, length] = [performance.now(), one.text.length];
    one.socket.write('x');
    await expect.poll(() => one.text.length, soon).toBe(length + 1);
    return performance.now() - fromMs;
  };
  await roundTripMs();
  const slow = network.degrade([['m1', 'c1']], {latencyUs: 400_000, lossOneIn: 0});
  expect(await roundTripMs()).toBeGreaterThanOrEqual(399);
  slow.lift();
  const lossy = network.degrade([['c1', 'm1']], {latencyUs: 0, lossOneIn: 1});
  one.socket.write('lost at first');
  await sleepMs(300);
  expect(one.text).toBe('xx');
  lossy.lift();
});

test('a reset ends the connections of a host, and no others', async () => {
  const [one, other] = [await dial('c1'), await dial('c2')];
  for (const {socket} of [one, other]) socket.write('a');
  await expect.poll(() => one.text + other.text, soon).toBe('aa');
  network.resetAll('c1');
  await expect.poll(() => one.ending, soon).toBe('ECONNRESET');
  other.socket.write('b');
  await expect.poll(() => other.text, soon).toBe('ab');
});

test('connections between members belong to the process that opened them', async () => {
  const {port, hostname} = new URL(peerUrl);
  const script = `const socket = require('node:net').connect(${port}, '${hostname}');
    socket.on('data', (bytes) => process.stdout.write(bytes));
    process.stdin.pipe(socket);`;
  const members = ['m2', 'm3'].map((name) => {
    const child: ChildProcess = spawn(process.execPath, ['-e', script], {stdio: ['pipe', 'pipe', 'inherit']});
    const seen = {child, text: ''};
    child.stdout?.on('data', (bytes) => {
      seen.text += String(bytes);
    });
    network.processIs(name, child.pid);
    return seen;
  });
  try {
    const send = (text: string): void => {
      for (const {child} of members) child.stdin?.write(text);
    };
    const texts = () => members.map(({text}) => text);
    send('a');
    await expect.poll(texts, soon).toEqual(['a', 'a']);
    const fault = network.cut([['m2', 'm1']]);
    send('b');
    await expect.poll(texts, soon).toEqual(['a', 'ab']);
    await sleepMs(100);
    expect(texts()).toEqual(['a', 'ab']);
    fault.lift();
    await expect.poll(texts, soon).toEqual(['ab', 'ab']);
  } finally {
    for (const {child} of members) child.kill('SIGKILL');
  }
});

test('nothing stays open after the end', async () => {
  // Other files of tests in this process can have left sockets.
  const all = () => process._getActiveHandles().filter((handle) => handle instanceof Socket);
  const before = new Set(all());
  const ours = () => all().flatMap((socket) => (before.has(socket) ? [] : [socket.localPort]));
  const one = await dial('c1');
  one.socket.write('a');
  await expect.poll(() => one.text, soon).toBe('a');
  expect(ours()).not.toEqual([]);
  network.cut(BOTH);
  one.socket.write('b');
  network.close();
  await expect.poll(() => one.ending, soon).toBe('ECONNRESET');
  await expect.poll(ours, soon).toEqual([]);
  const late = await dial('c1');
  await expect.poll(() => late.ending, soon).toBe('ECONNREFUSED');
});
