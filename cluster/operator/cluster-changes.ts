// cluster/operator/cluster-changes.ts: the operator's calls that change something: members, leadership, downgrade jobs,
// compaction. Each is repeated until it succeeds or times out, and first checks whether it already took effect: a lost
// response is not an error. A call that is expected to fail is made once, and its error is compared with the expected
// message.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import {formatId} from '../../base/ids.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import {isServed} from '../../server-core/api/methods.ts';
import type {CallError, Success} from '../../server-core/client/client.ts';
import type {User} from '../../server-core/client/credentials.ts';
import type {MemberMessage} from '../../server-core/etcdserverpb/cluster-messages.ts';
import {
  memberAddRequest,
  memberPromoteRequest,
  memberRemoveRequest,
  memberUpdateRequest,
} from '../../server-core/etcdserverpb/cluster-messages.ts';
import {compactionRequestMessage} from '../../server-core/etcdserverpb/kv-messages.ts';
import type {StatusResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {
  defragmentRequest,
  downgradeRequest,
  moveLeaderRequest,
  statusRequest,
} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {RangeResponse} from '../../server-core/etcdserverpb/types.ts';
import {rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../../server-core/release/ledger/membership.ts';
import {minorOf, numbersOf, parseRelease} from '../../server-core/release/release.ts';
import {
  ERR_COMPACTED,
  ERR_DOWNGRADE_IN_PROCESS,
  ERR_LEADER_CHANGED,
  ERR_NO_INFLIGHT_DOWNGRADE,
  ERR_NO_LEADER,
  ERR_PROPOSAL_DROPPED,
  ERR_TIMEOUT,
  ERR_TIMEOUT_CONNECTION_LOST,
  ERR_TIMEOUT_LEADER_FAIL,
  ERR_UNHEALTHY,
} from '../../server-core/rpctypes/errors.ts';
import {DEADLINE_EXCEEDED} from '../../server-core/rpctypes/grpc-errors.ts';
import {versionsOf} from '../control/members/expectations.ts';
import type {Removals} from '../evidence/removals.ts';
import {command, listMembers, rejection} from '../protocol/etcdctl/commands.ts';
import type {V2Outcome} from '../protocol/etcdctl/v2-commands.ts';
import {changeV2Members, leadsV2, listV2Members} from '../protocol/etcdctl/v2-commands.ts';
import type {StepOf} from '../setup/steps/steps.ts';

/** Pause of the operator before it repeats a call. */
const AGAIN_US = 500_000;
/** A change of the leader can drop a proposal. The operator then waits for a timeout, and two of these are longer than a step may take. */
const ATTEMPTS_MIN = 4;
/** One look at a member. */
const STATUS_TIMEOUT_US = 2_000_000;

const MOVE_LEADER: Method = '/etcdserverpb.Maintenance/MoveLeader';

const NOT_LISTED: StepFailure = {kind: 'added-member-unlisted'};

type Outcome = StepFailure | undefined;

export interface ClusterChangesOptions {
  /** Names of the members that etcdctl gets as endpoints. */
  readonly endpoints: () => readonly string[];
  /** Whose calls these are once authentication is enabled. */
  readonly user: () => User | undefined;
  /** There is a member of 2.x, so only the v2 API works. */
  readonly speaksV2: () => boolean;
  /** Of all members. Their lists are compared with the changes that have succeeded. Absent: they are not. */
  readonly releases?: () => readonly string[];
  /** Learns of each removal before it is requested. */
  readonly removals: Removals;
  /** How long a change may take. */
  readonly stepUsMax: number;
}

/** A change of the member list. The member is known by its peer URL: it has no id before it is added. */
export interface MemberChange {
  readonly kind: 'add' | 'add-learner' | 'promote' | 'remove' | 'update';
  readonly peerUrl: string;
  /** What `update` replaces it by. */
  readonly newPeerUrl?: string | undefined;
  /** The member that gets the request; undefined: any. */
  readonly through?: string | undefined;
  /** The expected error. */
  readonly refused?: string | undefined;
}

export type DowngradeRequest = Pick<StepOf<'downgrade'>, 'action' | 'to' | 'refused'>;

/** The error for an action that has taken effect before: the response to an earlier attempt was lost. */
const DOWNGRADE_ERRORS_WHEN_DONE: Readonly<Record<StepOf<'downgrade'>['action'], string | undefined>> = {
  validate: undefined,
  enable: ERR_DOWNGRADE_IN_PROCESS.message,
  cancel: ERR_NO_INFLIGHT_DOWNGRADE.message,
};

type ListedMember = Pick<MemberMessage, 'id' | 'isLearner'>;

/** The call, and whether the list shows that an earlier attempt, whose response was lost, has succeeded. */
const MEMBER_CHANGES: Readonly<
  Record<
    MemberChange['kind'],
    {
      readonly method: Method;
      readonly request: (change: MemberChange, listed: ListedMember | undefined) => object;
      readonly isDone: (listed: ListedMember | undefined) => boolean;
    }
  >
> = {
  add: {
    method: '/etcdserverpb.Cluster/MemberAdd',
    request: ({peerUrl}) => memberAddRequest.make({peerUrls: [peerUrl]}),
    isDone: (listed) => listed !== undefined,
  },
  'add-learner': {
    method: '/etcdserverpb.Cluster/MemberAdd',
    request: ({peerUrl}) => memberAddRequest.make({peerUrls: [peerUrl], isLearner: true}),
    isDone: (listed) => listed !== undefined,
  },
  promote: {
    method: '/etcdserverpb.Cluster/MemberPromote',
    request: (_, listed) => memberPromoteRequest.make(listed && {id: listed.id}),
    isDone: (listed) => listed?.isLearner === false,
  },
  remove: {
    method: '/etcdserverpb.Cluster/MemberRemove',
    request: (_, listed) => memberRemoveRequest.make(listed && {id: listed.id}),
    isDone: (listed) => listed === undefined,
  },
  update: {
    method: '/etcdserverpb.Cluster/MemberUpdate',
    request: ({newPeerUrl = ''}, listed) =>
      memberUpdateRequest.make({...(listed && {id: listed.id}), peerUrls: [newPeerUrl]}),
    isDone: (listed) => listed === undefined,
  },
};

export class ClusterChanges {
  /** The target of the enabled downgrade job, `3.5`; undefined: none, or it has ended. */
  job: string | undefined;
  /** A list that lacked a change which had succeeded before; undefined: there was none. */
  outdatedList: StepFailure | undefined;
  private readonly options: ClusterChangesOptions;
  /** By peer URL: is the member in the cluster, according to the changes that have succeeded? */
  private readonly changed = new Map<string, boolean>();

  constructor(options: ClusterChangesOptions) {
    this.options = options;
  }

  /** Adds, promotes, updates or removes a member. `begins` is called before each request. */
  *member(env: Env, change: MemberChange, begins: () => void = () => undefined): Fiber<Outcome> {
    const {kind, peerUrl, through, refused} = change;
    const {method, request, isDone} = MEMBER_CHANGES[kind];
    const {user, speaksV2} = this.options;
    const {list, changed} = this;
    let hasTried = false;
    const {removals} = this.options;
    if (kind === 'add' || kind === 'add-learner') removals.forget(peerUrl);
    const removal = kind === 'remove' ? removals.request(peerUrl) : undefined;
    const failure = yield* this.again(
      env,
      function* (endpoints) {
        const members = yield* list(env, endpoints);
        if ('kind' in members) return members;
        const listed = members.find(({peerUrls}) => peerUrls[0] === peerUrl);
        // A mistake is made again until it gets its error: a member that is added twice was listed all along.
        if (refused === undefined && hasTried && isDone(listed)) {
          env.trace.mark(`operator: ${kind} took effect without a response`);
          return undefined;
        }
        // Up to 3.4, a member lists what it has applied, and that can lack the last change.
        if (listed === undefined && changed.get(peerUrl) === true) return NOT_LISTED;
        hasTried = true;
        begins();
        // If the response is lost, lists with and without the change are right.
        if (refused === undefined && kind !== 'promote') {
          for (const url of [peerUrl, change.newPeerUrl ?? peerUrl]) changed.delete(url);
        }
        const asked = through === undefined ? endpoints : [through];
        if (speaksV2()) {
          const id = listed === undefined || kind === 'add' ? undefined : formatId(listed.id);
          const url = kind === 'remove' ? undefined : (change.newPeerUrl ?? peerUrl);
          return refusalOr(yield* changeV2Members(env, asked, {id, peerUrl: url}), refused);
        }
        return refusalOr(yield* command(env, asked, method, request(change, listed), undefined, user()), refused);
      },
      refused !== undefined,
    );
    removal?.(failure !== undefined ? 'unknown' : refused === undefined ? 'done' : undefined);
    if (failure === undefined && refused === undefined) yield* this.confirm(env, change);
    return failure;
  }

  /** Every member lists the change from now on. */
  private *confirm(env: Env, {kind, peerUrl, newPeerUrl}: MemberChange): Fiber<void> {
    this.changed.set(peerUrl, kind !== 'remove' && kind !== 'update');
    if (newPeerUrl !== undefined) this.changed.set(newPeerUrl, true);
    if (!this.comparesLists) return;
    for (const name of this.options.endpoints()) if ('kind' in (yield* this.list(env, [name]))) return;
  }

  /** Does every member answer with the list of that time, and not with what it has applied? */
  private get comparesLists(): boolean {
    const {speaksV2, releases} = this.options;
    if (releases === undefined || speaksV2()) return false;
    return releases().every((release) => switchesOf(MEMBERSHIP_CHANGES, release).listsLinearizably);
  }

  /** Another cluster begins, without this member. */
  forget(peerUrl: string): void {
    this.changed.delete(peerUrl);
  }

  /** The only member gets its address: --force-new-cluster lists a member of a backup as http://localhost:2380. */
  *giveAddress(env: Env, peerUrl: string): Fiber<Outcome> {
    const {list} = this;
    let listed = '';
    const failure = yield* this.again(env, function* (endpoints) {
      const members = yield* list(env, endpoints);
      if ('kind' in members) return members;
      listed = members[0]?.peerUrls[0] ?? '';
      return members.length === 1 ? undefined : {kind: 'not-the-only-member', count: members.length};
    });
    if (failure !== undefined || listed === peerUrl) return failure;
    return yield* this.member(env, {kind: 'update', peerUrl: listed, newPeerUrl: peerUrl});
  }

  /** `releaseOf`: of a member, by name. `refused`: the expected error. */
  *moveLeader(
    env: Env,
    to: {readonly name: string; readonly peerUrl: string},
    releaseOf: (name: string) => string,
    refused?: string,
  ): Fiber<Outcome> {
    const operator = this;
    const {user} = this.options;
    const {list} = this;
    const move = function* (endpoints: readonly string[]): Fiber<Outcome> {
      const leader = yield* operator.leaderName(env);
      if (leader === to.name) return undefined;
      if (leader === undefined) return {kind: 'no-leader-to-move'};
      // Before 3.3 leadership cannot be moved by a command: the step is skipped, and a stop transfers it.
      if (!isServed(releaseOf(leader), MOVE_LEADER)) return undefined;
      const listed = yield* list(env, endpoints);
      // A member that has not started yet is listed without a name.
      const isTarget = ({name, peerUrls}: MemberMessage) => name === to.name || peerUrls[0] === to.peerUrl;
      const target = 'kind' in listed ? undefined : listed.find(isTarget);
      if (target === undefined) return NOT_LISTED;
      const request = moveLeaderRequest.make({targetId: target.id});
      return refusalOr(yield* command(env, [leader], MOVE_LEADER, request, undefined, user()), refused);
    };
    return yield* this.again(env, move, refused !== undefined);
  }

  *defragment(env: Env, name: string): Fiber<Outcome> {
    const {user} = this.options;
    const method = '/etcdserverpb.Maintenance/Defragment';
    return yield* this.again(env, function* () {
      return refusalOr(yield* command(env, [name], method, defragmentRequest.make(), undefined, user()));
    });
  }

  *compact(env: Env, physical: boolean): Fiber<Outcome> {
    const {user} = this.options;
    return yield* this.again(env, function* (endpoints) {
      const ask = (method: Method, asked: object) => command(env, endpoints, method, asked, undefined, user());
      const read = yield* ask('/etcdserverpb.KV/Range', rangeRequest('k'));
      if (read.kind === 'error') return refusalOr(read);
      const {revision} = (read.response as RangeResponse).header;
      const answer = yield* ask('/etcdserverpb.KV/Compact', compactionRequestMessage.make({revision, physical}));
      // The response to an earlier attempt was lost.
      if (answer.kind === 'error' && answer.message === ERR_COMPACTED.message) return undefined;
      return refusalOr(answer);
    });
  }

  *downgrade(env: Env, {action, to, refused}: DowngradeRequest): Fiber<Outcome> {
    const request = downgradeRequest.make({action, version: action === 'cancel' ? '' : to});
    const target = parseRelease(numbersOf(to)) === undefined ? to : minorOf(to);
    const {user} = this.options;
    const method = '/etcdserverpb.Maintenance/Downgrade';
    const whenDone = DOWNGRADE_ERRORS_WHEN_DONE[action];
    /** The response to an earlier attempt was lost. */
    let isOpen = false;
    const failure = yield* this.again(
      env,
      function* (endpoints) {
        const answer = yield* command(env, endpoints, method, request, undefined, user());
        if (refused !== undefined || answer.kind === 'ok') return refusalOr(answer, refused);
        if (answer.message === whenDone) return undefined;
        // The version of the cluster follows a job within seconds, and no second job can lead to it then.
        const isEnabled = action === 'enable' && isOpen;
        if (isEnabled && (yield* versionsOf(env, endpoints[0] ?? ''))?.cluster === `${target}.0`) return undefined;
        isOpen ||= answer.effect === 'unknown';
        return refusalOr(answer);
      },
      refused !== undefined,
    );
    if (failure !== undefined || refused !== undefined) return failure;
    if (action === 'enable') this.job = target;
    if (action === 'cancel') this.job = undefined;
    return undefined;
  }

  /** The member list as these members return it. */
  readonly list = function* (
    this: ClusterChanges,
    env: Env,
    members: readonly string[],
  ): Fiber<readonly MemberMessage[] | StepFailure> {
    const {speaksV2, user} = this.options;
    if (speaksV2()) return yield* listV2Members(env, members);
    const listed = yield* listMembers(env, members, user());
    if ('kind' in listed || !this.comparesLists) return listed;
    const urls = new Set(listed.flatMap(({peerUrls}) => peerUrls));
    for (const [url, isMember] of this.changed) {
      if (urls.has(url) === isMember) continue;
      this.outdatedList ??= {kind: 'list-outdated', asked: members, peerUrl: url, lacks: isMember};
    }
    return listed;
  }.bind(this);

  /** The leader according to the members; undefined if there is none. */
  *leaderName(env: Env): Fiber<string | undefined> {
    for (const name of this.options.endpoints()) {
      if (this.options.speaksV2()) {
        if (yield* leadsV2(env, name)) return name;
        continue;
      }
      const status = yield* command<StatusResponse>(
        env,
        [name],
        '/etcdserverpb.Maintenance/Status',
        statusRequest.make(),
        STATUS_TIMEOUT_US,
        this.options.user(),
      );
      if (status.kind === 'error') continue;
      if (status.response.leader === status.response.header?.memberId) return name;
    }
    return undefined;
  }

  private *again(env: Env, act: (endpoints: readonly string[]) => Fiber<Outcome>, isOnce = false): Fiber<Outcome> {
    const endUs = env.clock.monotonicUs() + this.options.stepUsMax;
    for (let attempt = 1; ; attempt++) {
      const endpoints = this.options.endpoints();
      const failure: Outcome = endpoints.length === 0 ? {kind: 'no-member-runs'} : yield* act(endpoints);
      if (failure === undefined) return undefined;
      // The member list that comes before a mistake can time out, too.
      const cause = undecidedBy(failure);
      const isLate = attempt >= ATTEMPTS_MIN && env.clock.monotonicUs() >= endUs;
      if ((isOnce && cause === undefined) || isLate) return failure;
      if (cause !== undefined) env.trace.mark(`operator: ${isOnce ? 'mistake' : 'request'} repeated after ${cause}`);
      yield* sleepUs(env.clock, AGAIN_US);
    }
  }
}

/**
 * Errors that say nothing about the change itself. For 5 s after any connection between members was lost, etcd rejects changes before it looks
 * at them. A leader drops them during a transfer: it says so to its own clients, and those of other members wait until a timeout.
 */
const UNDECIDED = [
  ERR_UNHEALTHY,
  ERR_PROPOSAL_DROPPED,
  ERR_LEADER_CHANGED,
  ERR_NO_LEADER,
  ERR_TIMEOUT,
  ERR_TIMEOUT_LEADER_FAIL,
  ERR_TIMEOUT_CONNECTION_LOST,
  DEADLINE_EXCEEDED,
].map(({message}) => message);

/** Why a failure says nothing about the change itself, for the name of a mark; undefined: it does. */
function undecidedBy(failure: StepFailure): string | undefined {
  if (failure.kind === 'added-member-unlisted') return 'a member that was added is not listed';
  return 'error' in failure ? UNDECIDED.find((text) => failure.error.includes(text)) : undefined;
}

/** Returns nothing if the call had the expected result. */
function refusalOr(answer: Success<object> | CallError | V2Outcome, refused?: string): Outcome {
  if (refused === undefined) return answer.kind === 'ok' ? undefined : rejection(answer);
  return refusalOf(answer.kind === 'ok' ? undefined : answer.message, refused);
}

/** Returns nothing if there is an error, and it is the expected one. */
export function refusalOf(error: string | undefined, expected: string): Outcome {
  if (error === undefined) return {kind: 'step-not-rejected', expected};
  return error.includes(expected) ? undefined : {kind: 'step-rejected-otherwise', error, expected};
}
