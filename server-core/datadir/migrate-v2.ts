// server-core/datadir/migrate-v2.ts: `ETCDCTL_API=3 etcdctl migrate`: copies the keys of the v2 API to the v3 store of a member that is down. The
// keys stay in the v2 store, too. Source: etcdctl/ctlv3/command/migrate_command.go (3.0 to 3.4), mvcc/util.go.
// Not modelled: a transformer of the user, and percent signs that 3.0 read as a width from an argument.
import {fromBytes, fromUtf8Text} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {panic} from '../../base/env/program-panic.ts';
import type {ClusterId, Id64} from '../../base/ids.ts';
import {NO_MEMBER} from '../../base/ids.ts';
import type {BoltFile} from '../backend/bolt/bolt-file.ts';
import {encodeKeyValue} from '../etcdserverpb/kv-codec.ts';
import {NO_LEASE} from '../etcdserverpb/types.ts';
import {decodeEntryRequest} from '../etcdserverpb/v2-request.ts';
import {membershipBehaviours} from '../membership/behaviours.ts';
import {Cluster} from '../membership/cluster.ts';
import {applyClusterRequest, clusterRequestOfV2} from '../membership/cluster-requests.ts';
import {contextOf} from '../membership/conf-change-check.ts';
import {decodeMember} from '../membership/member.ts';
import {ServerEnded} from '../membership/process-end.ts';
import {revisionKey} from '../mvcc/revision.ts';
import {decodeConfChange} from '../raftpb/conf-change-codec.ts';
import type {Entry} from '../raftpb/types.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {V2_TOOL_CHANGES} from '../release/ledger/v2-tools.ts';
import {storedNumber} from '../schema/meta.ts';
import {applyToV2Store} from '../v2store/apply.ts';
import {v2StoreOptionsOf} from '../v2store/by-release.ts';
import {isV2Error} from '../v2store/errors.ts';
import {goJsonString} from '../v2store/go-json.ts';
import type {ShownNode} from '../v2store/node.ts';
import {recoverV2Store} from '../v2store/save.ts';
import {V2Store} from '../v2store/store.ts';
import type {WalEnv} from '../wal/wal.ts';
import {readOfflineLog, snapFolder} from './offline-log.ts';
import {openForTool} from './tool-db.ts';

export interface MigrateOptions {
  /** Of the tool: 3.0 to 3.4. */
  readonly release: string;
  readonly dataDir: string;
  /** --no-ttl: omits keys with a time to live. Without it, they become permanent. */
  readonly noTtl?: boolean;
}

/** Where the keys of the v2 API lie in the v2 store. */
const KEYS = '/1';
/** How many records the backend collects before it commits. */
const BATCH_SIZE = 10_000;

interface RebuiltStore {
  readonly store: V2Store;
  /** Of the last entry in the log; undefined: the release takes the newest index of a key. */
  readonly index: number | undefined;
}

/** The tool as a program on the machine of the member. Throws what it reports: a ProgramPanic, or a DiskFault of the disk. */
export function migrateProgram(options: MigrateOptions): (env: WalEnv & Pick<Env, 'clock'>) => Fiber<void> {
  return function* (env) {
    const {release, dataDir, noTtl = false} = options;
    const {hasMigrate, migratesWithMembers, migrateFormatsKeys} = switchesOf(V2_TOOL_CHANGES, release);
    if (!hasMigrate) panic('unknown command "migrate" for "etcdctl"');
    if (noTtl && !migratesWithMembers) panic('unknown flag: --no-ttl');
    const {store, index} = yield* rebuildStore(env, options);
    const db = yield* openForTool(env.disk, `${snapFolder(dataDir)}/db`, release);
    const all = store.get(KEYS, true);
    if (isV2Error(all)) return db.close(); // 'no v2 keys to migrate' is no failure
    const nodes = allNodes(all.node);
    yield* writeKeys(db, noTtl ? nodes.filter(({ttl}) => ttl === 0) : nodes, migrateFormatsKeys);
    raiseIndex(db, index ?? nodes.reduce((newest, {modifiedIndex}) => Math.max(newest, modifiedIndex), 0));
    yield* db.commit();
    db.close();
  };
}

/** The v2 store with everything that the log has, committed or not. etcd: rebuildStoreV2. */
function* rebuildStore(env: WalEnv & Pick<Env, 'clock'>, {release, dataDir}: MigrateOptions): Fiber<RebuiltStore> {
  const {snapshot, log} = yield* readOfflineLog(env, dataDir, release);
  if (!log.isSnapshotFound) throw new ServerEnded('wal: snapshot not found');
  const nowNs = () => BigInt(env.clock.wallUs()) * 1000n;
  const store = new V2Store([], nowNs, v2StoreOptionsOf(release));
  if (snapshot?.data !== undefined) recoverV2Store(store, snapshot.data);
  const {migratesWithMembers} = switchesOf(V2_TOOL_CHANGES, release);
  const cluster = migratesWithMembers ? clusterIn(store, release) : undefined;
  let index = snapshot?.metadata.index ?? 0;
  for (const entry of log.entries) {
    if (entry.type !== 'EntryNormal') {
      if (cluster !== undefined) applyConfChange(cluster, entry);
      continue;
    }
    applyRequest(store, cluster, entry);
    index = Math.max(index, entry.index);
  }
  return {store, index: migratesWithMembers ? index : undefined};
}

function clusterIn(store: V2Store, release: string): Cluster {
  const behaviours = membershipBehaviours(release);
  const parts = {
    id: NO_MEMBER as Id64 as ClusterId,
    localId: NO_MEMBER,
    release,
    behaviours,
    batch: undefined,
    v2Store: undefined,
  };
  const cluster = new Cluster(parts);
  cluster.recover(undefined, store, 'at-start');
  return cluster;
}

/** Learners are not in it. etcd: applyConf. */
function applyConfChange(cluster: Cluster, {data = new Uint8Array(0)}: Entry): void {
  const change = decodeConfChange(data);
  if (cluster.confChangeError(change, true) !== undefined) return;
  if (change.type === 'ConfChangeAddNode') cluster.addMember(decodeMember(contextOf(change)));
  else if (change.type === 'ConfChangeRemoveNode') cluster.removeMember(change.nodeId);
  else if (change.type === 'ConfChangeUpdateNode') {
    const member = decodeMember(contextOf(change));
    cluster.updateRaftAttributes(member.id, member);
  }
}

function applyRequest(store: V2Store, cluster: Cluster | undefined, {data}: Entry): void {
  if (data === undefined || data.length === 0) return;
  const entry = decodeEntryRequest(data, {takesV2: true});
  if (entry.kind !== 'v2') return;
  const asked = clusterRequestOfV2(entry.request);
  if (asked === undefined) applyToV2Store(store, entry.request);
  else if (cluster !== undefined) applyClusterRequest(cluster, asked, true);
}

/** A node with everything below it; hidden ones are not listed. */
const allNodes = (node: ShownNode): ShownNode[] => [node, ...(node.nodes ?? []).flatMap(allNodes)];

/** Writes each file at the revision that is its index. etcd: readKeys, mvcc.WriteKV. */
function* writeKeys(db: BoltFile, nodes: readonly ShownNode[], formats: boolean): Fiber<void> {
  const bucket = db.createBucket('key');
  db.createBucket('meta');
  for (const [count, node] of nodes.entries()) {
    const text = passedOn(node, formats);
    if (text === undefined) panic('failed to transform keys');
    if (node.dir) continue;
    const {modifiedIndex, createdIndex} = node;
    const kv = {...text, createRevision: createdIndex, modRevision: modifiedIndex, version: 1, lease: NO_LEASE};
    bucket.put(revisionKey(modifiedIndex, 0), encodeKeyValue(kv));
    if (count % BATCH_SIZE === BATCH_SIZE - 1) yield* db.commit();
  }
}

/** Key and value after the way to the transformer: as JSON, which holds no bytes that are not UTF-8. Undefined: the JSON is none any more. */
function passedOn(
  {key, value = ''}: ShownNode,
  formats: boolean,
): {readonly key: string; readonly value: string} | undefined {
  const json = `{"key":${goJsonString(key.slice(KEYS.length))},"value":${goJsonString(value)}}`;
  try {
    const read = JSON.parse(formats ? formatted(json) : json) as {readonly key: string; readonly value: string};
    return {key: fromUtf8Text(read.key), value: fromUtf8Text(read.value)};
  } catch {
    return undefined;
  }
}

/** The result of Go's Printf without arguments. */
const formatted = (text: string): string =>
  text.replace(/%[-+# 0]*\d*(?:\.\d*)?(.?)/gsu, (_, verb: string) =>
    verb === '%' ? '%' : verb === '' ? '%!(NOVERB)' : `%!${verb}(MISSING)`,
  );

/** A member that starts does not apply entries up to there to the database. etcd: mvcc.UpdateConsistentIndex. */
function raiseIndex(db: BoltFile, index: number): void {
  const meta = db.createBucket('meta');
  const before = meta.get('consistent_index');
  const bytes = storedNumber(index);
  if (before === undefined || fromBytes(before) < fromBytes(bytes)) meta.put('consistent_index', bytes);
}
