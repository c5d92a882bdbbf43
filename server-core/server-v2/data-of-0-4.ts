// server-core/server-v2/data-of-0-4.ts: a member of etcd 2.0 or 2.1 that starts on the data directory of etcd 0.4 converts it first. The old files stay.
// etcd 2.0.13: version.DetectDataDir, etcdserver/storage.go: upgradeDataDir, migrate/. Its defects are here too, as switches of release/ledger/era.ts.
// Not modelled: times to live that a binary of 2015 added, because Go of that time did not recognize the zero time in JSON.
import type {ReportAct} from '../../base/act.ts';
import {must} from '../../base/assert.ts';
import type {ByteString} from '../../base/byte-string.ts';
import type {Disk} from '../../base/env/disk.ts';
import {readWholeFile} from '../../base/env/disk.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {Id64, MemberId} from '../../base/ids.ts';
import {formatId, toId64} from '../../base/ids.ts';
import type {V2Request} from '../etcdserverpb/v2-request.ts';
import {encodeV2Request, v2Request} from '../etcdserverpb/v2-request.ts';
import {memberIdOf} from '../membership/identity.ts';
import {encodeAttributes, encodeMember, encodeRaftAttributes, jsonBytes, jsonValue} from '../membership/member.ts';
import {ServerEnded} from '../membership/process-end.ts';
import {confChangeProposal, makeConfChange} from '../raftpb/conf-change.ts';
import type {ConfState, Entry, Snapshot} from '../raftpb/types.ts';
import type {Switches} from '../release/ledger/change.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {ERA_CHANGES} from '../release/ledger/era.ts';
import type {ServerConfig} from '../server/config.ts';
import {encodeMetadata} from '../server/raft-start.ts';
import {CommandFields} from '../server-v0/commands.ts';
import type {LogEntry} from '../server-v0/goraft/entry.ts';
import {decodeRecords} from '../server-v0/goraft/entry.ts';
import type {Conf} from '../server-v0/goraft/files.ts';
import {parseConf} from '../server-v0/goraft/files.ts';
import type {GoraftSnapshot} from '../server-v0/goraft/snapshot.ts';
import {decodeSnapshot} from '../server-v0/goraft/snapshot.ts';
import {urlsIn} from '../server-v0/registry.ts';
import {storeOptionsOf0} from '../server-v0/store-options.ts';
import {Snapshotter} from '../snap/snapshotter.ts';
import {V2Node} from '../v2store/node.ts';
import {nodeJson, recoverV2Store} from '../v2store/save.ts';
import {cleanPath, V2Store} from '../v2store/store.ts';
import {walBehaviours} from '../wal/behaviours.ts';
import {NO_SNAPSHOT} from '../wal/record.ts';
import {Wal} from '../wal/wal.ts';

/** Every converted cluster has this id. */
const CLUSTER_ID = toId64(0x04add5);
/** The token from which ids of converted members are made. */
const TOKEN = 'etcd-cluster';
/** A term of zero has a meaning of its own in 2.0. */
const TERM_OFFSET = 1;

/** Makes WAL and snapshot from the files of 0.4, if there are no newer ones. Throws ServerEnded if etcd would not start. */
export function* convertOldData(env: Env, config: ServerConfig): Fiber<void> {
  const {disk} = env;
  const {dataDir} = config;
  const names = (yield* disk.stat(dataDir)) === undefined ? [] : yield* disk.list(dataDir);
  if (names.includes('member')) return;
  const isHalfDone = names.includes('wal') && (yield* disk.list(`${dataDir}/wal`)).length > 0;
  if (!isHalfDone) {
    const isOld = ['snapshot', 'conf', 'log'].every((name) => names.includes(name)) || names.includes('standby_info');
    if (!isOld) return;
    yield* convert(env, config);
  }
  // The layout from 2.0.2 on. What an interrupted conversion has left is taken as it is.
  yield* disk.makeDirectory(`${dataDir}/member`);
  for (const name of ['snap', 'wal']) yield* disk.rename(`${dataDir}/${name}`, `${dataDir}/member/${name}`);
}

function* convert(env: Env, config: ServerConfig): Fiber<void> {
  const {dataDir, release} = config;
  const {disk} = env;
  yield* disk.makeDirectory(`${dataDir}/snap`);
  const snapshot = yield* newestSnapshot(disk, `${dataDir}/snapshot`);
  const conf = parseConf(yield* readOld(disk, `${dataDir}/conf`));
  const log = decodeRecords(yield* readOld(disk, `${dataDir}/log`));
  if (log.isBroken) throw failed('failed decoding next log entry: unexpected EOF');
  const id = ownId(log.entries, snapshot, conf, config.name);
  const options = {
    directory: `${dataDir}/wal`,
    segmentBytes: config.walSegmentBytes,
    behaviours: walBehaviours(release),
    skipsSync: false,
  };
  const wal = yield* Wal.create(env, options, encodeMetadata(id, CLUSTER_ID));
  const converted = snapshot && convertedSnapshot(snapshot);
  const entries = convertedEntries(log.entries, {...switchesOf(ERA_CHANGES, release), act: env.trace.act});
  // etcd reads the first entry even if there is none.
  const last = entries.at(-1) ?? failNow('runtime error: index out of range [0] with length 0');
  const commit = Math.max(conf.commitIndex, converted?.metadata.index ?? 0);
  yield* wal.save({term: last.term, vote: NOBODY, commit}, entries);
  if (converted !== undefined) yield* new Snapshotter(env, `${dataDir}/snap`, options.behaviours).save(converted);
  yield* wal.saveSnapshot(converted?.metadata ?? NO_SNAPSHOT);
  yield* wal.close();
  env.trace.mark('bootstrap: data of 0.4 converted');
}

const NOBODY = toId64(0) as MemberId;

const failed = (text: string): ServerEnded => new ServerEnded(`etcdserver: failed migrating data-dir: ${text}`);

function failNow(text: string): never {
  throw failed(text);
}

/** A standby has none of these files, or old ones. */
function* readOld(disk: Disk, path: string): Fiber<Uint8Array> {
  if ((yield* disk.stat(path)) === undefined) throw failed(`open ${path}: no such file or directory`);
  return yield* readWholeFile(disk, path);
}

/** By numbers, unlike 0.4 itself. */
function* newestSnapshot(disk: Disk, directory: string): Fiber<GoraftSnapshot | undefined> {
  if ((yield* disk.stat(directory)) === undefined) return undefined;
  const named = (yield* disk.list(directory)).map((name) => {
    const [, term, index] = /^(\d+)_(\d+)\.ss$/.exec(name) ?? [];
    if (index === undefined) throw failed(`unrecognized file name format "${name}"`);
    return {name, term: Number(term), index: Number(index)};
  });
  const newest = named.sort((a, b) => a.term - b.term || a.index - b.index).at(-1);
  if (newest === undefined) return undefined;
  return decodeSnapshot(yield* readWholeFile(disk, `${directory}/${newest.name}`)) ?? failNow('bad checksum');
}

const idOf = (peerUrl: ByteString): MemberId => memberIdOf([peerUrl], TOKEN);

/** The member whose data this is. etcd: GuessNodeID. */
function ownId(entries: readonly LogEntry[], snapshot: GoraftSnapshot | undefined, conf: Conf, name: string): MemberId {
  const inLog = joinedIn(entries);
  const inSnapshot = new Map<ByteString, MemberId>(
    snapshot && membersIn(storeOf(snapshot)).map((one) => [one.name, one.id]),
  );
  const named = inLog.get(name) ?? inSnapshot.get(name);
  if (named !== undefined) return named;
  // Without a known name, it is the one that is no peer of itself.
  for (const peer of conf.peers) inSnapshot.delete(peer.name);
  // etcd returns one of the log here, whichever comes first.
  const [first] = inLog.values();
  if (inSnapshot.size === 1 && first !== undefined) return first;
  for (const peer of conf.peers) inLog.delete(peer.name);
  const [only] = inLog.values();
  if (inLog.size === 1 && only !== undefined) return only;
  return failNow("Couldn't figure out the node ID from the log or flags, cannot convert");
}

/** Members that have joined and were not removed, by name. */
function joinedIn(entries: readonly LogEntry[]): Map<ByteString, MemberId> {
  const ids = new Map<ByteString, MemberId>();
  for (const {command, content} of entries) {
    const fields = new CommandFields(content);
    if (command === 'etcd:join') ids.set(fields.text('name'), idOf(fields.text('raftURL')));
    if (command === 'etcd:remove') ids.delete(fields.text('name'));
  }
  return ids;
}

/** What the conversion does wrong. */
type Mistakes = Pick<
  Switches<typeof ERA_CHANGES>,
  'updatesCreatedKeys' | 'rejectsQuorumReads' | 'convertsTtlWrongly'
> & {readonly act: ReportAct};

/** etcd: Entries4To2. Members that a command removes must have joined in the same log. */
function convertedEntries(entries: readonly LogEntry[], mistakes: Mistakes): Entry[] {
  const ids = new Map<ByteString, MemberId>();
  const first = entries[0]?.index ?? 0;
  return entries.map((entry, at) => {
    if (entry.index !== first + at) throw failed(`skipped log index ${first + at}`);
    const reject: Reject = (text) => {
      throw new ServerEnded(`Error converting entry ${at}, ${text}`);
    };
    const proposal = convertedEntry(entry, ids, mistakes, reject);
    return {...proposal, term: entry.term + TERM_OFFSET, index: entry.index};
  });
}

/** Reports an entry that etcd does not convert. */
type Reject = (text: string) => never;

function convertedEntry(
  {command, content}: LogEntry,
  ids: Map<ByteString, MemberId>,
  mistakes: Mistakes,
  reject: Reject,
): Pick<Entry, 'type' | 'data'> {
  const fields = new CommandFields(content);
  const name = fields.text('name');
  if (command === 'etcd:join') {
    const member = {
      id: idOf(fields.text('raftURL')),
      peerUrls: [fields.text('raftURL')],
      isLearner: false,
      name,
      clientUrls: [fields.text('etcdURL')],
    };
    ids.set(name, member.id);
    const {type, data} = confChangeProposal(
      makeConfChange('ConfChangeAddNode', member.id, jsonBytes(encodeMember(member))),
    );
    return {type, data};
  }
  if (command === 'etcd:remove') {
    const id = ids.get(name) ?? reject(`removing a node named ${name} before it joined`);
    ids.delete(name);
    const {type, data} = confChangeProposal(makeConfChange('ConfChangeRemoveNode', id));
    return {type, data};
  }
  const request = requestOf(command, fields, mistakes, reject);
  return {type: 'EntryNormal', data: request && encodeV2Request(v2Request(request))};
}

/** Undefined: an entry without effect. */
function requestOf(
  command: ByteString,
  fields: CommandFields,
  {updatesCreatedKeys, rejectsQuorumReads, convertsTtlWrongly, act}: Mistakes,
  reject: Reject,
): Partial<V2Request> | undefined {
  const path = cleanPath(`/1/${fields.text('key')}`);
  const val = fields.text('value');
  const dir = fields.truth('dir');
  const expirationNs = expiryOf(fields, convertsTtlWrongly);
  const about = {key: cleanPath(fields.text('key'))};
  if (convertsTtlWrongly && expirationNs !== expiryOf(fields, false)) act('ttl-on-0.4', about);
  const condition = () => ({prevValue: fields.text('prevValue'), prevIndex: fields.whole('prevIndex')});
  switch (command) {
    case 'raft:nop':
    case 'etcd:setClusterConfig':
      return undefined;
    case 'etcd:sync':
      return {method: 'SYNC', timeNs: int64(fields.time('time') ?? 0n)};
    case 'etcd:set':
      return {method: 'PUT', path, dir, val, expirationNs};
    case 'etcd:create': {
      const how = fields.truth('unique') ? {method: 'POST'} : {method: 'PUT', prevExist: updatesCreatedKeys};
      if (how.prevExist === true) act('created-on-0.4', about);
      return {...how, path, dir, val, expirationNs};
    }
    case 'etcd:update':
      return {method: 'PUT', path, val, prevExist: true, expirationNs};
    case 'etcd:compareAndSwap':
      return {method: 'PUT', path, val, ...condition(), expirationNs};
    case 'etcd:delete':
      return {method: 'DELETE', path, dir, recursive: fields.truth('recursive')};
    case 'etcd:compareAndDelete':
      return {method: 'DELETE', path, ...condition()};
    default:
      if (command === 'etcd:get' && !rejectsQuorumReads) return undefined;
      if (command === 'etcd:get') act('quorum-read-on-0.4', about);
      return reject(`unregistered command type ${command}`);
  }
}

/** `isWrong`: in seconds, where 2.0 reads nanoseconds: 1970. */
const expiryOf = (fields: CommandFields, isWrong: boolean): Id64 =>
  int64((fields.time('expireTime') ?? 0n) / (isWrong ? 1_000_000_000n : 1n));

const int64 = (value: bigint): Id64 => toId64(BigInt.asUintN(64, value).toString(16));

interface OldMember {
  readonly name: ByteString;
  readonly id: MemberId;
  readonly peerUrl: ByteString;
  readonly node: V2Node;
  readonly clientUrl: ByteString;
}

function storeOf({state}: GoraftSnapshot): V2Store {
  const store = new V2Store([], () => 0n, storeOptionsOf0());
  recoverV2Store(store, state);
  return store;
}

const machinesOf = ({root}: V2Store): V2Node | undefined => root.children?.get('_etcd')?.children?.get('machines');

const membersIn = (store: V2Store): OldMember[] =>
  (machinesOf(store)?.sortedChildren() ?? []).map((node) => {
    const urls = urlsIn(node.value);
    return {name: node.name, id: idOf(urls.peerUrl), node, ...urls};
  });

/** The same keys below /1, and the members below /0, where 2.0 has them. Events and statistics are not taken along. */
function convertedSnapshot(old: GoraftSnapshot): Snapshot {
  const store = storeOf(old);
  const members = membersIn(store);
  const root = directoryLike(store.root, '/', undefined);
  root.children?.set('1', movedTo(store.root, '/1', root));
  root.children?.set('0', memberDirectory(store, members, root));
  const json = `{"Root":${nodeJson(root, STORE_IN_2_0)},"CurrentIndex":${store.currentIndex},"CurrentVersion":${store.currentVersion}}`;
  const confState: ConfState = {
    voters: members.map(({id}) => id),
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  return {
    data: new TextEncoder().encode(json),
    metadata: {index: old.lastIndex, term: old.lastTerm + TERM_OFFSET, confState},
  };
}

const STORE_IN_2_0 = {...storeOptionsOf0(), losesModifiedIndexes: false};

/** An empty directory with the indexes of another node. */
function directoryLike(
  {createdIndex, modifiedIndex, expireNs}: V2Node,
  path: ByteString,
  parent: V2Node | undefined,
): V2Node {
  const node = new V2Node({path, createdIndex, parent, expireNs, isDirectory: true});
  node.modifiedIndex = modifiedIndex;
  return node;
}

function fileLike(
  {createdIndex, modifiedIndex, expireNs}: V2Node,
  path: ByteString,
  parent: V2Node,
  value: ByteString,
): V2Node {
  const node = new V2Node({path, createdIndex, parent, expireNs, value, isDirectory: false});
  node.modifiedIndex = modifiedIndex;
  return node;
}

function movedTo(node: V2Node, path: ByteString, parent: V2Node): V2Node {
  if (node.children === undefined) return fileLike(node, path, parent, node.value);
  const moved = directoryLike(node, path, parent);
  for (const [name, child] of node.children) moved.children?.set(name, movedTo(child, `${path}/${name}`, moved));
  return moved;
}

function memberDirectory(store: V2Store, members: readonly OldMember[], root: V2Node): V2Node {
  const old = must(store.root.children?.get('_etcd'), 'a cluster of 0.4 stores its members');
  const zero = directoryLike(old, '/0', root);
  const machines = machinesOf(store);
  if (machines === undefined) return zero;
  const directory = directoryLike(machines, '/0/members', zero);
  zero.children?.set('members', directory);
  for (const {name, id, node, peerUrl, clientUrl} of members) {
    const path = `/0/members/${formatId(id)}`;
    const member = directoryLike(node, path, directory);
    const own = jsonValue(encodeAttributes({name, clientUrls: [clientUrl]}));
    const ofRaft = jsonValue(encodeRaftAttributes({peerUrls: [peerUrl], isLearner: false}));
    member.children?.set('attributes', fileLike(node, `${path}/attributes`, member, own));
    member.children?.set('raftAttributes', fileLike(node, `${path}/raftAttributes`, member, ofRaft));
    directory.children?.set(formatId(id), member);
  }
  return zero;
}
