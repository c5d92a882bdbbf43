// scenarios/search/constraints.ts: the one table of what a drawn or changed plan must not contain, each with its reason.
// A plan that a user writes is not limited by it.

import {canChange} from '../../base/rpcs.ts';
import {type ApiCall, apiCallsOf, isApiCall, type PlannedCall} from '../../cluster/clients/requests/request-schema.ts';
import {canHaveUsers, hasUsers} from '../../cluster/clients/traffic/users.ts';
import {type AvoidedTraffic, maySend} from '../../cluster/clients/traffic/workloads/known-defects.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {GENERATED_ROOT} from '../../cluster/protocol/generator/auth.ts';
import {type Fields, fieldsOf, textOf} from '../../cluster/protocol/generator/bindings.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import {featuresOf} from '../../cluster/protocol/generator/features.ts';
import type {StepKind} from '../../cluster/setup/steps/steps.ts';
import type {TrafficName} from '../../history/left-out.ts';
import {mvccBehaviours} from '../../server-core/mvcc/behaviours.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../../server-core/release/ledger/membership.ts';
import {oneMinorBelow, targetVersionOf} from '../../server-core/version/decide.ts';
import {type Plan, releasesOf} from '../plan/plan-schema.ts';
import {losesPageCache} from './draw-flags.ts';

/** What the rows ask about a plan. */
interface Facts {
  readonly plan: Plan;
  readonly releases: readonly string[];
  /** The RPCs of its requests. */
  readonly rpcs: ReadonlySet<string>;
}

interface Constraint {
  readonly what: string;
  readonly why: string;
  /** It holds only on releases with this known bug, and not with --no-exemptions. The record then lists it as not sent. */
  readonly bug?: AvoidedTraffic;
  /** The plans for which it holds; absent: all. */
  readonly holds?: (facts: Facts) => boolean;
  /** Returns the call, another one in its place, or undefined to remove it. */
  readonly call?: (call: ApiCall, request: Fields, facts: Facts) => ApiCall | undefined;
  readonly forbidsFault?: (fault: Fault) => boolean;
  readonly forbidsStep?: StepKind;
}

type CallRule = NonNullable<Constraint['call']>;

const without =
  (rpc: RegExp, matches: (request: Fields) => boolean = () => true): CallRule =>
  (call, request) =>
    rpc.test(call.rpc) && matches(request) ? undefined : call;

const hasFlag = ({cluster}: Plan, name: string, value: string): boolean =>
  Object.entries(cluster.flags).some(([key, given]) => key.endsWith(name) && given === value);
const forwardsToken = (release: string): boolean => switchesOf(MEMBERSHIP_CHANGES, release).forwardsPromotionToken;
const hasSteps = ({plan}: Facts): boolean => plan.steps.length > 0;
const enablesAuth = ({plan, rpcs}: Facts): boolean => rpcs.has('Auth/AuthEnable') || hasUsers(plan.traffic);
const lacks =
  (feature: 'learners' | 'refusesEmptyOps' | 'refusesEmptyRole') =>
  ({releases}: Facts): boolean =>
    releases.some((release) => !featuresOf(release, 1, 0)[feature]);

/** Does this message, or one inside it, fit? */
function contains(value: Plain | undefined, fits: (fields: Fields) => boolean): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const fields = fieldsOf(value);
  return (fields !== undefined && fits(fields)) || Object.values(value).some((inner) => contains(inner, fits));
}

const opsOf = (txn: Fields): Fields[] => [txn['success'], txn['failure']].flatMap((ops) => (ops ?? []) as Fields[]);
const writes = (txn: Fields): boolean => opsOf(txn).some((op) => op['request_range'] === undefined);
const isRunning = (id: Plain | undefined): boolean => fieldsOf(id)?.['$'] === 'member';
const isOwnUrl = ({ID, peerURLs}: Fields): boolean =>
  JSON.stringify(peerURLs) === JSON.stringify([{$: 'url', of: fieldsOf(ID)?.['index']}]);
const created = (request: Fields): Fields | undefined => fieldsOf(request['create_request']);

/** #18667 concerns only the ranges at the top of a transaction that writes, so they move into a nested one. */
const nestRanges: CallRule = (call, request) => {
  if (call.rpc !== 'KV/Txn' || !writes(request)) return call;
  const nested = (ops: Plain | undefined): Plain =>
    ((ops ?? []) as Fields[]).map((op) => (op['request_range'] === undefined ? op : {request_txn: {success: [op]}}));
  return {...call, request: {...request, success: nested(request['success']), failure: nested(request['failure'])}};
};

const changeWatch =
  (change: (create: Fields) => Fields): CallRule =>
  (call, request) => {
    const create = created(request);
    return create === undefined ? call : {...call, request: {create_request: change(create)}};
  };

export const CONSTRAINTS: readonly Constraint[] = [
  {
    what: 'another password for root',
    why: 'the operator and the end of the run log in as root',
    call: (call, {name}) => {
      if (name !== 'root' || !/^Auth\/User(Add|ChangePassword)$/.test(call.rpc)) return call;
      return call.rpc === 'Auth/UserAdd' ? {...call, request: {...GENERATED_ROOT}} : undefined;
    },
  },
  {
    what: 'a request that removes a running member, or gives it another URL',
    why: 'only the steps of the operator also end its process, or make the URL lead to it',
    call: (call, request) =>
      /^Cluster\/Member(Remove|Update)$/.test(call.rpc) && isRunning(request['ID']) && !isOwnUrl(request)
        ? undefined
        : call,
  },
  {
    what: 'a voter that never starts, unless etcd itself checks that a quorum remains',
    why: 'the cluster would lose its quorum for good',
    holds: ({plan}) => plan.cluster.memberCount < 3 || hasFlag(plan, 'strict-reconfig-check', 'false'),
    call: (call, request, facts) => {
      if (call.rpc !== 'Cluster/MemberAdd') return call;
      return lacks('learners')(facts) ? undefined : {...call, request: {...request, isLearner: true}};
    },
  },
  {
    what: 'a request that enables a downgrade to a version that etcd accepts',
    why: 'the members would have to get the older release; rolling-downgrade does that',
    call: (call, {action, version}, {releases}) => {
      if (call.rpc !== 'Maintenance/Downgrade' || action !== 'ENABLE') return call;
      const target = targetVersionOf(textOf(version ?? ''));
      return releases.some((release) => target === oneMinorBelow(release)) ? undefined : call;
    },
  },
  {
    what: 'changes of members, alarms and downgrades by requests, during steps',
    why: 'the operator expects the members that it has added itself, and waits until they are healthy',
    holds: hasSteps,
    call: (call, {action}) =>
      canChange(call.rpc, 'members', 'alarms', 'version') && action !== 'GET' && action !== 'VALIDATE'
        ? undefined
        : call,
  },
  {
    what: 'changes of users by requests, next to the workload `users`',
    why: 'its clients must know their passwords and permissions to make progress',
    holds: ({plan}) => hasUsers(plan.traffic),
    call: without(/^Auth\//),
  },
  {
    what: 'authentication on releases whose members differ in it, or lose it while a learner is promoted',
    why: '#11651, #11943, #20792',
    holds: ({plan, releases}) =>
      plan.exemptions !== false &&
      (!canHaveUsers(releases) || (plan.steps.some(({kind}) => kind === 'promote') && !releases.every(forwardsToken))),
    call: without(/^Auth\/AuthEnable$/),
  },
  {
    what: 'a loss of the page cache with --unsafe-no-fsync',
    why: 'etcd promises no durability then',
    holds: ({plan}) => hasFlag(plan, 'unsafe-no-fsync', 'true'),
    forbidsFault: losesPageCache,
  },
  {
    what: 'a role without a name, up to 3.3',
    why: 'the member panics: "cannot put key into bucket"',
    holds: lacks('refusesEmptyRole'),
    call: without(/^Auth\/RoleAdd$/, ({name = ''}) => name === ''),
  },
  {
    what: 'a sort target without a name, on releases that do not check it',
    why: 'the member panics, because it has no sorter for it',
    holds: ({releases}) => releases.some((release) => !mvccBehaviours(release).refusesUnknownSort),
    call: without(/^KV\//, (request) => contains(request, ({sort_target}) => typeof sort_target === 'number')),
  },
  {
    what: 'requests for progress',
    why: 'the notification can overtake events',
    bug: 'progress-requests',
    call: without(/^Watch\//, (request) => request['progress_request'] !== undefined),
  },
  {
    what: 'progress notifications for a watch from a revision',
    why: 'they can name a revision before its start',
    bug: 'progress-from-revision',
    call: changeWatch(({progress_notify, ...others}) =>
      others['start_revision'] === undefined && progress_notify === true ? {...others, progress_notify} : others,
    ),
  },
  {
    what: 'deletions in transactions',
    why: 'one that deletes nothing announces a revision that does not exist',
    bug: 'deletes-in-txns',
    call: without(/^KV\/Txn$/, (request) => contains(request, (op) => op['request_delete_range'] !== undefined)),
  },
  {
    what: 'ranges at the top of a transaction that writes',
    why: 'only the member that has received it checks their revisions and permissions',
    bug: 'past-reads-in-txns',
    call: nestRanges,
  },
  {
    what: 'negative ids of leases',
    why: 'a member forgets them when it restarts',
    bug: 'negative-lease-ids',
    call: without(/^Lease\/LeaseGrant$/, ({ID}) => Number(ID) < 0),
  },
  {
    what: 'nested transactions with a small quota',
    why: 'their puts are not counted against it',
    bug: 'nested-puts-at-quota',
    holds: ({plan}) => plan.traffic.workloads.quotaFillers !== undefined,
    call: without(/^KV\/Txn$/, (request) =>
      contains(
        request,
        (op) => op['request_txn'] !== undefined && contains(op, (inner) => inner['request_put'] !== undefined),
      ),
    ),
  },
  {
    what: 'watches for deletions, with compactions',
    why: 'a compaction removes the deletion at its own revision',
    bug: 'compacted-deletions',
    holds: ({rpcs}) => rpcs.has('KV/Compact'),
    call: changeWatch((create) => ({...create, filters: ['NODELETE']})),
  },
  {
    what: 'the Lock and Election services',
    why: 'a call succeeds although its session has ended',
    bug: 'locks-of-ended-sessions',
    call: without(/^(Lock|Election)\//),
  },
  {
    what: 'alarms with authentication',
    why: 'an alarm ends the check of permissions',
    bug: 'users-without-space',
    holds: enablesAuth,
    call: without(/Alarm$/, ({action}) => action === 'ACTIVATE'),
    forbidsStep: 'raise-alarm',
  },
  {
    what: 'requests of users other than root, except for single reads and writes',
    why: 'members do not check all permissions that they need',
    bug: 'forbidden-requests',
    holds: enablesAuth,
    call: ({as, ...call}, {lease}) =>
      as === undefined || !/^(KV\/(Range|Put|DeleteRange)|Auth\/.*)$/.test(call.rpc) || lease !== undefined
        ? call
        : {...call, as},
  },
  {
    what: 'permissions that are taken away',
    why: 'a member that receives a snapshot keeps the old ones',
    bug: 'changed-permissions',
    holds: enablesAuth,
    call: without(/^Auth\/(\w+Revoke\w+|RoleDelete|UserDelete)$/),
  },
];

const factsOf = (plan: Plan): Facts => ({
  plan,
  releases: releasesOf(plan),
  rpcs: new Set(apiCallsOf(plan.requests).map(({rpc}) => rpc)),
});

function constraintsOf(facts: Facts): Constraint[] {
  const exemptions = {hasExemptions: facts.plan.exemptions !== false};
  return CONSTRAINTS.filter(
    ({bug, holds}) => holds?.(facts) !== false && (bug === undefined || !maySend(bug, facts.releases, exemptions)),
  );
}

/** Returns the call, another one in its place, or undefined. `rpcs`: all that the run sends. */
export function callFilter(plan: Plan, rpcs: ReadonlySet<string>): (call: PlannedCall) => PlannedCall | undefined {
  const facts = {...factsOf(plan), rpcs};
  const rows = constraintsOf(facts);
  return (call) =>
    isApiCall(call)
      ? rows.reduce<ApiCall | undefined>(
          (one, row) => (one && row.call ? row.call(one, one.request ?? {}, facts) : one),
          call,
        )
      : call;
}

/** The plan without what the table forbids. */
export function constrained(plan: Plan): Plan {
  const facts = factsOf(plan);
  const rows = constraintsOf(facts);
  const allowed = callFilter(plan, facts.rpcs);
  const groups = (plan.requests ?? []).map((group) => ({
    ...group,
    calls: group.calls.flatMap((call) => allowed(call) ?? []),
  }));
  return {
    ...plan,
    // Other moves may wait for the label of a step.
    steps: plan.steps.map((step) =>
      rows.some(({forbidsStep}) => forbidsStep === step.kind)
        ? {kind: 'wait', us: 1, ...(step.label && {label: step.label})}
        : step,
    ),
    faults: plan.faults.filter((fault) => !rows.some(({forbidsFault}) => forbidsFault?.(fault))),
    ...(plan.requests && {requests: groups.filter(({calls}) => calls.length > 0)}),
  };
}

/** What the drawn requests of this plan avoid because of known bugs. */
export const avoidedTraffic = (plan: Plan): TrafficName[] =>
  plan.requests === undefined ? [] : constraintsOf(factsOf(plan)).flatMap(({bug}) => bug ?? []);
