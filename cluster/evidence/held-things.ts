// cluster/evidence/held-things.ts: the keys, leases, users, roles, tokens, alarms and members that a member holds: as data for the picture of a failure, and
// one by one in words, so that a story can say which of them an entry has changed, and which differs from what other members hold. Reading changes
// nothing in the member. The checks compare whole parts: replicated-parts.ts.
import {describeBytes} from '../../base/byte-string.ts';
import type {LeaseId} from '../../base/ids.ts';
import {SimpleTokens} from '../../server-core/auth/simple-token.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';
import {firstKeysIn} from './final-state.ts';

export interface HeldLease {
  readonly id: string;
  /** Seconds, as granted. */
  readonly ttl: number;
  readonly keys: readonly string[];
  /** Only on a member that lets leases expire: one that leads, or still assumes so. */
  readonly expiresUs: number | undefined;
}

/** What a member held from that time on. Times are microseconds of virtual time. */
export interface HeldParts {
  readonly atUs: number;
  readonly member: string;
  /** Undefined: more than a reader can use. */
  readonly leases: readonly HeldLease[] | undefined;
  readonly isAuthEnabled: boolean;
  readonly authRevision: number;
  readonly users: readonly {readonly name: string; readonly roles: readonly string[]}[];
  readonly roles: readonly {readonly name: string; readonly permissions: readonly HeldPermission[]}[];
  /** Undefined: its tokens are of a kind that members do not store. */
  readonly tokens: readonly {readonly user: string; readonly expiresUs: number}[] | undefined;
  readonly alarms: readonly {readonly alarm: string; readonly memberId: string}[];
  /** -1 before the first compaction. */
  readonly compactRevision: number;
  readonly clusterVersion: string | undefined;
  /** Undefined: there is no downgrade job. */
  readonly downgradeTo: string | undefined;
}

interface HeldPermission {
  readonly type: string;
  readonly key: string;
  readonly rangeEnd: string;
}

export type HeldPart =
  'key' | 'store' | 'compaction' | 'lease' | 'auth' | 'user' | 'role' | 'alarm' | 'member' | 'downgrade';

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

type Timeless = Omit<HeldParts, 'atUs' | 'member'>;
type Auth = Pick<HeldParts, 'isAuthEnabled' | 'authRevision' | 'users' | 'roles'>;
type Lease = Omit<HeldLease, 'expiresUs'>;

const THINGS_MAX = 200;
const NAMES_MAX = 3;
const VALUE_SIZE_MAX = 40;
/** Ends are rounded to this, so that a clock with a drift does not move them at each look. */
const PRECISION_US = 10_000;

/** One part of the state, as data and in words. */
interface Read<Data> {
  readonly data: Data;
  readonly held: Held;
}

/** Reads a part again only if its version is another one. */
class KeptPart<Data> {
  private kept: (Read<Data> & {readonly version: string}) | undefined;
  private readonly versionOf: (server: EtcdServer) => readonly unknown[];
  private readonly read: (server: EtcdServer) => Read<Data>;

  constructor(versionOf: (server: EtcdServer) => readonly unknown[], read: (server: EtcdServer) => Read<Data>) {
    [this.versionOf, this.read] = [versionOf, read];
  }

  of(server: EtcdServer): Read<Data> {
    const version = this.versionOf(server).join();
    if (this.kept?.version !== version) this.kept = {...this.read(server), version};
    return this.kept;
  }
}

const keptParts = () => ({
  store: new KeptPart(({applier: {store}}) => [store.currentRevision, store.compactRevision], storeOf),
  leases: new KeptPart(({parts}) => [parts.lessor.digest.changeCount], leasesOf),
  auth: new KeptPart(({parts: {auth}}) => [auth.state.records.changeCount, auth.enabled, auth.revision], authOf),
  alarms: new KeptPart(({applier}) => [applier.alarms.changeCount], alarmsOf),
  cluster: new KeptPart(({cluster}) => [cluster.changeCount], clusterOf),
});

/** Reads what one process holds. */
export class HeldThings {
  private kept = keptParts();
  private last: readonly unknown[] = [];

  /** `isReplaced`: a snapshot has taken the place of everything. */
  inWords(server: EtcdServer, isReplaced: boolean): Held {
    if (isReplaced) this.kept = keptParts();
    return Object.assign({}, ...Object.values(this.kept).map((part) => part.of(server).held));
  }

  /** `aheadUs`: what the monotonic clock of its machine shows more than virtual time. Undefined: nothing has changed since the last call. */
  changedParts(server: EtcdServer, aheadUs: number): Timeless | undefined {
    const {parts, cluster, applier} = server;
    const [leases, auth, alarms] = [
      this.kept.leases.of(server).data,
      this.kept.auth.of(server).data,
      this.kept.alarms.of(server).data,
    ];
    const virtual = (monotonicUs: number) => Math.round((monotonicUs - aheadUs) / PRECISION_US) * PRECISION_US;
    // The timers of leases and tokens change without an entry.
    const ends = leases?.map(({id}) => {
      const lease = parts.lessor.lookup(id as LeaseId);
      return lease === undefined || lease.isDemoted ? undefined : virtual(lease.expiryUs);
    });
    const {tokens} = parts.auth.state;
    const rest = {
      tokens:
        tokens instanceof SimpleTokens
          ? tokens.held().map(({username, endUs}) => ({user: username, expiresUs: virtual(endUs)}))
          : undefined,
      compactRevision: applier.store.compactRevision,
      clusterVersion: cluster.version ?? undefined,
      downgradeTo: cluster.downgrade.enabled ? cluster.downgrade.targetVersion : undefined,
    };
    const now = [leases, auth, alarms, JSON.stringify([ends, rest])];
    if (now.every((one, at) => one === this.last[at])) return undefined;
    this.last = now;
    return {...rest, ...auth, alarms, leases: leases?.map((lease, at) => ({...lease, expiresUs: ends?.[at]}))};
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

function storeOf({applier: {store}}: EtcdServer): Read<undefined> {
  const {kvs, more} = firstKeysIn(store, THINGS_MAX);
  const keys = kvs.map(({key, value, modRevision, createRevision, version, lease}): [string, Aspects] => [
    key,
    [
      `the value ${describeBytes(value.slice(0, VALUE_SIZE_MAX)) || '""'}`,
      `mod revision ${modRevision}`,
      `version ${version}`,
      `create revision ${createRevision}`,
      lease === undefined ? 'no lease' : `lease ${lease}`,
    ],
  ]);
  const held = {
    key: more ? undefined : new Map(keys),
    store: only(`revision ${store.currentRevision}`),
    compaction: only(store.compactRevision < 0 ? 'no compaction' : `a compaction at revision ${store.compactRevision}`),
  };
  return {data: undefined, held};
}

function leasesOf({parts: {lessor}}: EtcdServer): Read<readonly Lease[] | undefined> {
  if (lessor.leaseCount > THINGS_MAX) return {data: undefined, held: {}};
  const leases = lessor.list().map((lease) => ({id: lease.id, ttl: lease.ttl, keys: lease.keys()}));
  return {
    data: leases.map((one) => (one.keys.length > THINGS_MAX ? {...one, keys: []} : one)),
    held: {lease: new Map(leases.map(({id, ttl, keys}) => [id, [`a TTL of ${ttl} s`, named('key', keys)]]))},
  };
}

function authOf({parts: {auth}}: EtcdServer): Read<Auth> {
  const {records, enabled, revision} = auth.state;
  const users = records.allUsers().map(({name, roles}) => ({name, roles: [...roles]}));
  const roles = records.allRoles().map(({name, keyPermission}) => ({
    name,
    permissions: keyPermission.map(({type, key, rangeEnd}) => ({type: String(type), key, rangeEnd})),
  }));
  const words = ({type, key, rangeEnd}: HeldPermission) => `${type} ${key}${rangeEnd && ` to ${rangeEnd}`}`;
  return {
    data: {isAuthEnabled: enabled, authRevision: revision, users, roles},
    held: {
      auth: only(`authentication ${enabled ? 'enabled' : 'disabled'}`, `auth revision ${revision}`),
      user: new Map(users.map((user) => [user.name, [named('role', user.roles)]])),
      role: new Map(roles.map((role) => [role.name, [named('permission', role.permissions.map(words).sort())]])),
    },
  };
}

/** An alarm without a type has no effect; up to 3.4 it is stored (#13084). */
function alarmsOf({applier: {alarms}}: EtcdServer): Read<HeldParts['alarms']> {
  const raised = alarms.list('none').filter(({alarm}) => alarm !== 'none');
  const data = raised.map(({alarm, memberId}) => ({alarm: String(alarm), memberId}));
  return {data, held: {alarm: new Map(data.map(({alarm, memberId}) => [`${alarm.toUpperCase()} of ${memberId}`, []]))}};
}

function clusterOf({cluster}: EtcdServer): Read<undefined> {
  const {enabled, targetVersion} = cluster.downgrade;
  const members = cluster
    .members()
    .map(({id, peerUrls, isLearner}): [string, Aspects] => [
      id,
      [isLearner ? 'the role of a learner' : 'the role of a voter', named('peer URL', peerUrls)],
    ]);
  const downgrade = only(enabled ? `a downgrade to ${targetVersion}` : 'no downgrade');
  return {data: undefined, held: {member: new Map(members), downgrade}};
}
