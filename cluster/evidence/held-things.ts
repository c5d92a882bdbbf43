// cluster/evidence/held-things.ts: the keys, leases, users, roles, alarms and members that a member holds, one by one, so that a story can say which
// of them an entry has changed, and which of them differs from what other members hold. The checks compare whole parts: replicated-parts.ts.
import {describeBytes} from '../../base/byte-string.ts';
import {rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';
import {keyValueOf} from './translate.ts';

export type HeldPart =
  | 'key'
  | 'store'
  | 'compaction'
  | 'lease'
  | 'auth'
  | 'user'
  | 'role'
  | 'alarm'
  | 'member'
  | 'downgrade';

/** The properties of one thing in words, always the same ones in the same order: 'a TTL of 2 s', 'no keys'. */
export type Aspects = readonly string[];

/** By name; a part that exists only once has the name ''. */
type Things = ReadonlyMap<string, Aspects>;

/** A part that is too large to be listed after every entry is absent. A part that has not changed is the same object. */
export type Held = Readonly<Partial<Record<HeldPart, Things | undefined>>>;

/** One thing in two states. Undefined: that state does not have it. */
export interface Unequal {
  readonly part: HeldPart;
  readonly name: string;
  readonly own: Aspects | undefined;
  readonly other: Aspects | undefined;
}

const THINGS_MAX = 200;
const NAMES_MAX = 3;
const VALUE_SIZE_MAX = 40;

/** Reads what one process holds. */
export class HeldThings {
  private readonly kept = new Map<string, {readonly version: string; readonly held: Held}>();

  /** `isReplaced`: a snapshot has taken the place of everything. */
  read(server: EtcdServer, isReplaced: boolean): Held {
    if (isReplaced) this.kept.clear();
    const {parts, applier, cluster} = server;
    const {currentRevision, compactRevision} = applier.store;
    const {state} = parts.auth;
    return {
      ...this.at('store', `${currentRevision} ${compactRevision}`, () => storeOf(server)),
      ...this.at('leases', `${parts.lessor.digest.changeCount}`, () => leasesOf(server)),
      ...this.at('auth', `${state.records.changeCount} ${state.enabled} ${state.revision}`, () => authOf(server)),
      ...this.at('alarms', `${applier.alarms.changeCount}`, () => alarmsOf(server)),
      ...this.at('cluster', `${cluster.changeCount}`, () => clusterOf(server)),
    };
  }

  private at(name: string, version: string, read: () => Held): Held {
    const before = this.kept.get(name);
    const held = before?.version === version ? before.held : read();
    this.kept.set(name, {version, held});
    return held;
  }
}

/** What differs, of the parts that both states list. */
export function unequalThings(own: Held, other: Held): Unequal[] {
  return (Object.keys(own) as HeldPart[]).flatMap((part) => {
    const [ours, theirs] = [own[part], other[part]];
    if (ours === undefined || theirs === undefined || ours === theirs) return [];
    return [...new Set([...ours.keys(), ...theirs.keys()])]
      .map((name) => ({part, name, own: ours.get(name), other: theirs.get(name)}))
      .filter((one) => one.own?.join() !== one.other?.join());
  });
}

const only = (...aspects: Aspects): Things => new Map([['', aspects]]);

/** 'no keys', 'the key a', 'the keys a, b, c and 2 more' */
function named(noun: string, names: readonly string[]): string {
  if (names.length === 0) return `no ${noun}s`;
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
  return `the ${noun}${names.length === 1 ? '' : 's'} ${names.slice(0, NAMES_MAX).map(describeBytes).join(', ')}${more}`;
}

function storeOf({applier: {store}}: EtcdServer): Held {
  const response = store.inspect(rangeRequest('\0', {rangeEnd: '\0', limit: THINGS_MAX}));
  const kvs = 'kvs' in response && !response.more ? response.kvs.map(keyValueOf) : undefined;
  const keys = kvs?.map(({key, value, modRevision, createRevision, version, lease}): [string, Aspects] => [
    key,
    [
      `the value ${describeBytes(value.slice(0, VALUE_SIZE_MAX)) || '""'}`,
      `mod revision ${modRevision}`,
      `version ${version}`,
      `create revision ${createRevision}`,
      lease === undefined ? 'no lease' : `lease ${lease}`,
    ],
  ]);
  return {
    key: keys && new Map(keys),
    store: only(`revision ${store.currentRevision}`),
    compaction: only(store.compactRevision < 0 ? 'no compaction' : `a compaction at revision ${store.compactRevision}`),
  };
}

function leasesOf({parts: {lessor}}: EtcdServer): Held {
  if (lessor.leaseCount > THINGS_MAX) return {};
  return {lease: new Map(lessor.list().map((one) => [one.id, [`a TTL of ${one.ttl} s`, named('key', one.keys())]]))};
}

function authOf({parts: {auth}}: EtcdServer): Held {
  const {records, enabled, revision} = auth.state;
  const roles = records.allRoles().map(({name, keyPermission}): [string, Aspects] => {
    const granted = keyPermission.map(({type, key, rangeEnd}) => `${type} ${key}${rangeEnd && ` to ${rangeEnd}`}`);
    return [name, [named('permission', granted.sort())]];
  });
  return {
    auth: only(`authentication ${enabled ? 'enabled' : 'disabled'}`, `auth revision ${revision}`),
    user: new Map(records.allUsers().map((user) => [user.name, [named('role', user.roles)]])),
    role: new Map(roles),
  };
}

function alarmsOf({applier: {alarms}}: EtcdServer): Held {
  const raised = alarms.list('none').filter(({alarm}) => alarm !== 'none');
  return {alarm: new Map(raised.map(({alarm, memberId}) => [`${String(alarm).toUpperCase()} of ${memberId}`, []]))};
}

function clusterOf({cluster}: EtcdServer): Held {
  const {enabled, targetVersion} = cluster.downgrade;
  const members = cluster
    .members()
    .map(({id, peerUrls, isLearner}): [string, Aspects] => [
      id,
      [isLearner ? 'the role of a learner' : 'the role of a voter', named('peer URL', peerUrls)],
    ]);
  return {member: new Map(members), downgrade: only(enabled ? `a downgrade to ${targetVersion}` : 'no downgrade')};
}
