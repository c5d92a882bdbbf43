// cluster/probes/experiments/reset.ts: empties the cluster between two experiments. That costs a tenth of a new one, and so each
// experiment can use the same names, and meets nothing of the earlier ones.
import type {Env} from '../../../base/env/env.ts';
import {after, type Fiber, sleepUs, until} from '../../../base/env/fiber.ts';
import {listIn} from '../../clients/requests/known-values.ts';
import type {Requester} from '../../clients/requests/requester.ts';
import type {Members} from '../../control/members/members.ts';
import type {Transcript} from '../../control/members/transcript.ts';
import type {ClusterPort} from '../../port.ts';
import {reference} from '../../protocol/generator/arbitraries.ts';
import {type Fields, fieldsOf, textOf} from '../../protocol/generator/bindings.ts';

/** The store keeps this key, whose put is the oldest revision of each experiment. */
const FIRST_KEY = 'z';
const ALL_KEYS = {key: '\0', range_end: '\0'} as const;
/** Enough for several elections. Members that are started again find each other within it, too. */
const RECOVERY_US = 15_000_000;
const READ_US = 300_000;
const RETRY_US = 50_000;

export interface Site {
  readonly port: ClusterPort;
  readonly env: Env;
  readonly requester: Requester;
  readonly members: Members;
  readonly transcript: Transcript | undefined;
}

/** For requests that only look or tidy up, which a reader need not repeat. */
export const aside = <T>({env, transcript}: Site, fiber: Fiber<T>): Fiber<T> =>
  transcript?.during(env.network.host, 'aside', fiber) ?? fiber;

export const votersOf = ({all}: Members): string[] =>
  all.filter(({isWanted, isForClients}) => isWanted && isForClients).map(({name}) => name);

function* ask(
  {requester, members}: Site,
  rpc: string,
  request: Fields = {},
  member = votersOf(members)[0] ?? 'm1',
): Fiber<Fields | undefined> {
  return (yield* requester.ask({op: 'call', rpc, request}, member))?.();
}

/** Returns the voters that serve no linearizable read in time. */
export function* awaitVoters({env, requester, members}: Site, limitUs = RECOVERY_US): Fiber<string[]> {
  const deadline = after(env.clock, limitUs);
  const read = {op: 'call', rpc: 'KV/Range', request: {key: FIRST_KEY, count_only: true}, timeoutUs: READ_US} as const;
  const late: string[] = [];
  for (const member of votersOf(members)) {
    while ((yield* requester.ask(read, member)) === undefined) {
      if (deadline.ready()) {
        late.push(member);
        break;
      }
      yield* sleepUs(env.clock, RETRY_US);
    }
  }
  requester.closeStale();
  return late;
}

/** Makes m1 the leader. */
function* lead(site: Site): Fiber<boolean> {
  const {memberIds} = site.requester.known;
  if (memberIds.length === 1) return true;
  const index = memberIds.indexOf(textOf((yield* ask(site, 'Maintenance/Status'))?.['leader']));
  if (index <= 0) return index === 0;
  const targetID = reference({$: 'member', index: 0});
  const hasMoved = (yield* ask(site, 'Maintenance/MoveLeader', {targetID}, `m${index + 1}`)) !== undefined;
  return hasMoved && (yield* awaitVoters(site)).length === 0;
}

interface Leftover {
  /** The RPCs that can leave it. */
  readonly after: RegExp;
  readonly list: readonly [rpc: string, field: string];
  /** Undefined: it stays. */
  readonly removal: (item: Fields & string, site: Site) => readonly [rpc: string, request: Fields] | undefined;
}

const ALARMS: Leftover = {
  after: /Alarm|step/,
  list: ['Maintenance/Alarm', 'alarms'],
  removal: ({memberID = 0, alarm = 0}) => ['Maintenance/Alarm', {action: 'DEACTIVATE', memberID, alarm}],
};

const LEFTOVERS: readonly Leftover[] = [
  {
    after: /MemberAdd/,
    list: ['Cluster/MemberList', 'members'],
    removal: ({ID = ''}, {requester}) =>
      requester.known.memberIds.includes(textOf(ID)) ? undefined : ['Cluster/MemberRemove', {ID}],
  },
  {
    after: /LeaseGrant|Lock\/|Election\//,
    list: ['Lease/LeaseLeases', 'leases'],
    removal: ({ID = 0}) => ['Lease/LeaseRevoke', {ID}],
  },
  {
    after: /UserAdd/,
    list: ['Auth/UserList', 'users'],
    removal: (name) => (name === 'root' ? undefined : ['Auth/UserDelete', {name}]),
  },
  {
    after: /RoleAdd/,
    list: ['Auth/RoleList', 'roles'],
    removal: (role) => (role === 'root' ? undefined : ['Auth/RoleDelete', {role}]),
  },
];

function* remove(site: Site, {list: [rpc, field], removal}: Leftover): Fiber<boolean> {
  const listed = yield* ask(site, rpc);
  const removals = listIn(listed, field).flatMap((item) => {
    const call = removal(item as Fields & string, site);
    return call === undefined ? [] : [call];
  });
  // raft drops a change of members while another is under way.
  const sent = removals.map((call) => (field === 'members' ? ask(site, ...call) : joined(site, ask(site, ...call))));
  let isDone = listed !== undefined;
  for (const one of sent) isDone = (yield* one) !== undefined && isDone;
  return isDone;
}

/** Starts the fiber now. The result waits for it. */
function joined<T>({env}: Site, fiber: Fiber<T>): Fiber<T | undefined> {
  const {ended} = env.spawn('reset', fiber);
  return (function* () {
    const end = yield* until(ended);
    return end.kind === 'returned' ? end.value : undefined;
  })();
}

/** `used`: the RPCs of the last experiment. Returns the oldest revision of the next; undefined: the cluster is of no use. */
export function* reset(site: Site, used: string): Fiber<number | undefined> {
  return (yield* aside(site, lead(site))) ? yield* empty(site, used) : undefined;
}

/** The same, whichever member leads. */
export function* empty(site: Site, used: string): Fiber<number | undefined> {
  // An alarm can forbid the other changes. Without their keys, leases end sooner.
  if (ALARMS.after.test(used) && !(yield* remove(site, ALARMS))) return undefined;
  if ((yield* aside(site, ask(site, 'KV/DeleteRange', ALL_KEYS))) === undefined) return undefined;
  for (const leftover of LEFTOVERS) if (leftover.after.test(used) && !(yield* remove(site, leftover))) return undefined;
  const put = yield* ask(site, 'KV/Put', {key: FIRST_KEY, value: 'first'});
  const revision = Number(fieldsOf(put?.['header'])?.['revision']);
  return put && (yield* ask(site, 'KV/Compact', {revision, physical: true})) && revision;
}

/** Undoes what would keep the clients of the plan from showing progress at the end of the run. */
export function* handOver(site: Site, used: string): Fiber<void> {
  if (used.includes('AuthEnable')) yield* ask(site, 'Auth/AuthDisable');
  yield* remove(site, ALARMS);
  // What would block the next reset must also show when an experiment is alone. etcd takes the same locks before it rejects this
  // revision, so the history stays for the last checks. etcd: store.Compact.
  yield* ask(site, 'KV/Compact', {revision: 1});
}
