// tools/docs/examples/local-mirror.ts: lets the examples download real etcd without the internet.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import {startMirror} from '../../../deployment/binaries/testing/mirror.ts';

/** The release that the examples with `--binary` name. */
const RELEASE = '3.3.25';

export interface LocalMirror {
  /** False if that release is not installed, and need not be. */
  readonly hasBinary: boolean;
  close(): void;
}

/** Starts a mirror on loopback, and makes all processes that this one starts use it. */
export async function useLocalMirror(): Promise<LocalMirror> {
  const mirror = await startMirror();
  const folder = findRealBinaries().get(RELEASE);
  if (folder !== undefined) await mirror.publish(RELEASE, {etcd: readFileSync(join(folder, 'etcd'))});
  process.env['ETCDSIM_MIRROR'] = mirror.url;
  process.env['no_proxy'] = [process.env['no_proxy'] ?? process.env['NO_PROXY'], '127.0.0.1'].filter(Boolean).join(',');
  return {hasBinary: folder !== undefined, close: mirror.close};
}
