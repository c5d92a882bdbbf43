// Node's HTTP/2 ends the process with a failed assertion if its stream fails or ends while it writes.
import {once} from 'node:events';
import {type AddressInfo, connect, createServer, type Socket} from 'node:net';
import {expect, onTestFinished, test} from 'vitest';
import {Valve} from './valve.ts';

test.each(['end', 'resetAndDestroy'] as const)('after %s of a client, the valve only closes', async (how) => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => undefined);
  const [[socket]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  const valve = new Valve((socket as Socket).on('error', () => undefined));
  const seen: string[] = [];
  for (const event of ['end', 'error']) valve.on(event, () => seen.push(event));
  client.resume()[how]();
  const writer = setInterval(() => valve.write('x'), 0);
  valve.resume().write('x');
  await new Promise((closed) => valve.on('close', closed));
  clearInterval(writer);
  expect(seen).toEqual([]);
});
