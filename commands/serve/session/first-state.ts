// commands/serve/session/first-state.ts: how a served cluster begins: empty, from a snapshot file, or on data directories. The data goes into the journal.
import {createHash} from 'node:crypto';
import {must} from '../../../base/assert.ts';
import {bytesOf, type FileData} from '../../../base/env/file-image.ts';
import {InputError} from '../../../base/input-error.ts';
import {LIMITS, limitText} from '../../../base/limits.ts';
import type {MemberData} from '../../../cluster/engines/model/simulated-options.ts';
import type {Cluster} from '../../../library/run/cluster.ts';
import {toBase64} from '../../../library/run/text.ts';
import type {ServeOptions} from '../api.ts';

/** A history begins with all keys, and its record has them several times. */
const CHECKED_BYTES_MAX = 32 << 20;

export interface FirstState {
  /** A usual release for the data. */
  readonly release?: string | undefined;
  /** Of m1, m2, …, if they begin on data directories. */
  readonly data: readonly MemberData[];
  /** False: it has something that the checks of histories would have to know from its beginning. */
  readonly hasHistory: boolean;
  readonly notes: readonly string[];
  /** Resolves when the initial members serve clients. */
  start(cluster: Cluster): Promise<void>;
}

/** Throws InputError. The readers of data are loaded only if there is some. */
export async function firstStateOf(options: ServeOptions): Promise<FirstState> {
  const {snapshot, dataDirs = []} = options;
  if (snapshot !== undefined && dataDirs.length > 0)
    throw new InputError('--snapshot and --data-dir cannot be combined: a cluster has one first state');
  if (snapshot !== undefined) return ofSnapshot(snapshot);
  if (dataDirs.length > 0) return ofDirectories(dataDirs, options);
  return {data: [], hasHistory: true, notes: [], start: (cluster) => cluster.bootstrap()};
}

async function ofSnapshot(path: string): Promise<FirstState> {
  const {readSnapshotFile} = await import('../../../deployment/files/snapshot-file.ts');
  const {database, release, content, revision} = await readSnapshotFile(path);
  requireSize(database, path);
  // The checks omit users if a store begins with keys. They take an empty one for that of a new cluster.
  const hidesUsers = revision <= 1 && content.auth.users.length + content.auth.roles.length > 0;
  return {
    release,
    data: [],
    hasHistory: !hidesUsers && content.alarms.length === 0 && database.length <= CHECKED_BYTES_MAX,
    notes: [],
    async start(cluster) {
      const bytes = bytesOf(database);
      const base64 = toBase64(Buffer.concat([bytes, createHash('sha256').update(bytes).digest()]));
      const id = cluster.driver.perform({do: 'load-snapshot', base64});
      await cluster.restore({id}, {members: cluster.members.map(({name}) => name)});
    },
  };
}

async function ofDirectories(dataDirs: readonly string[], options: ServeOptions): Promise<FirstState> {
  const [{readUserInputs}, {startNewestFirst}] = await Promise.all([
    import('../../../deployment/data/user-inputs.ts'),
    import('../../../deployment/steps/start-order.ts'),
  ]);
  const from = typeof options.release === 'string' ? options.release : undefined;
  const {members: data, release, notes} = must(await readUserInputs({dataDirs}, from, []), 'there are directories');
  if (options.members !== undefined && options.members !== data.length)
    throw new InputError(
      `--members ${options.members}: the cluster of ${dataDirs[0]} has ${data.length}; omit the option`,
    );
  for (const {name, files} of data) for (const [path, file] of files) requireSize(file, `${name}: ${path}`);
  return {
    release,
    data,
    hasHistory: false,
    notes,
    async start(cluster) {
      cluster.load(data, {isInJournal: true});
      await startNewestFirst(cluster, data, (member) => member.launch());
    },
  };
}

function requireSize({length}: FileData, place: string): void {
  if (length > LIMITS.servedFile.value)
    throw new InputError(
      `${place}: larger than the limit of ${limitText('servedFile')}; compact and defragment a copy`,
    );
}
