// cluster/engines/real/free-ports.ts: ports on loopback for the members of one cluster.
// A member's ports are free before it starts and while it is down. So each cluster listens on the first port of a block as long as it exists,
// and other clusters, also those of other etcdsim processes, leave the whole block alone.
import {randomInt} from 'node:crypto';
import {createServer, type Server} from 'node:net';
import {assert} from '../../../base/assert.ts';
import {InputError} from '../../../base/input-error.ts';
import {allowedPorts, BLOCK_SIZE, type PortRange} from './port-range.ts';

/** Below the ports that systems give to outgoing connections: one of those could take the port of a member while the member is down. */
const USUAL: PortRange = {first: 10_000, last: 32_767};

/** Ports of 127.0.0.1 that were free a moment ago, and that no other cluster gets. */
export interface ReservedPorts {
  readonly ports: readonly number[];
  release(): void;
}

/** Reserves this number of ports, at most 63. Throws InputError if no block is left. */
export async function reservePorts(count: number): Promise<ReservedPorts> {
  assert(count < BLOCK_SIZE, 'more ports than a block has', {count});
  const range = allowedPorts() ?? USUAL;
  const blockCount = Math.floor((range.last + 1 - range.first) / BLOCK_SIZE);
  const start = randomInt(blockCount);
  for (let tried = 0; tried < blockCount; tried++) {
    const first = range.first + ((start + tried) % blockCount) * BLOCK_SIZE;
    const guard = await listenOn(first);
    if (guard === undefined) continue;
    const ports = await freePortsAfter(first, count);
    if (ports.length === count) return {ports, release: () => void guard.close()};
    guard.close();
  }
  throw new InputError(
    `the ports ${range.first} to ${range.last} are in use: each real cluster needs ${BLOCK_SIZE}; run fewer at once, or give more with --ports`,
  );
}

/** Up to this number of free ports in the block that begins with `first`. */
async function freePortsAfter(first: number, count: number): Promise<number[]> {
  const ports: number[] = [];
  for (let port = first + 1; port < first + BLOCK_SIZE && ports.length < count; port++) {
    const server = await listenOn(port);
    if (server === undefined) continue;
    await new Promise((done) => server.close(done));
    ports.push(port);
  }
  return ports;
}

/** Undefined: the port is in use. The server does not keep the process alive. */
function listenOn(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy());
  return new Promise((done, fail) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? done(undefined) : fail(error),
    );
    server.listen(port, '127.0.0.1', () => done(server.unref()));
  });
}

/** Has a member exited with this message because another program had taken its port? That says nothing about etcd. */
export const isPortTaken = (message: string): boolean => message.includes('address already in use');
