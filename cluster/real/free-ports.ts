// cluster/real/free-ports.ts: ports on loopback that were free a moment ago.
import {randomInt} from 'node:crypto';
import {createServer, type Server} from 'node:net';

/** Below the ports that systems give to outgoing connections: one of those could take the port of a member while the member is down. */
const FIRST_PORT = 10_000;
const END_PORT = 32_768;

/** This number of different free ports of 127.0.0.1. They are allocated together, so none is returned twice. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = new Map<number, Server>();
  try {
    while (servers.size < count) {
      const [port, server] = [randomInt(FIRST_PORT, END_PORT), createServer()];
      if (await listens(server, port)) servers.set(port, server);
    }
    return [...servers.keys()];
  } finally {
    await Promise.all([...servers.values()].map((server) => new Promise((done) => server.close(done))));
  }
}

/** False: the port is in use. */
function listens(server: Server, port: number): Promise<boolean> {
  return new Promise((done, fail) => {
    server.once('error', (error: NodeJS.ErrnoException) => (error.code === 'EADDRINUSE' ? done(false) : fail(error)));
    server.listen(port, '127.0.0.1', () => done(true));
  });
}

/** Has a member exited with this message because another program had taken its port? That says nothing about etcd. */
export const isPortTaken = (message: string): boolean => message.includes('address already in use');
