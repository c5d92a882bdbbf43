// cluster/engines/real/key-file.ts: the keys that members sign tokens with, as files for real members.
import {mkdtempDisposableSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {KEY_FILES} from '../../setup/token-key.ts';
import {temporaryRoot} from './temporary-root.ts';

/** Does something with a folder that contains the keys, and removes it. */
export async function withKeyFile<T>(act: (directory: string) => Promise<T>): Promise<T> {
  using temporary = mkdtempDisposableSync(join(temporaryRoot(), 'etcdsim-key-'));
  const directory = temporary.path;
  for (const [path, key] of KEY_FILES) writeFileSync(join(directory, path), key);
  return await act(directory);
}
