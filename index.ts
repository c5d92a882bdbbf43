// index.ts: what the package exports: the library of cases, and serve(). Its declarations are published.
import type {ServedCluster, ServeOptions} from './commands/serve/api.ts';

export type * from './commands/serve/api.ts';
export * from './library/index.ts';

/**
 * Starts a simulated cluster that real clients can use, in real time: `await using cluster = await serve({release: '3.6'})`. Throws InputError for
 * options that cannot be used, and for a port in use.
 */
export async function serve(options: ServeOptions = {}): Promise<ServedCluster> {
  return (await import('./commands/serve/session/served-cluster.ts')).startServing(options);
}
