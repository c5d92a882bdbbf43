// runs/jobs/pairs.ts: the pairs of situations in a run: one member was in the first, and soon after that
// in the second. Most defects that survive simple runs need such a pair, as in "received a snapshot, then became the
// leader". Others need two features to meet: a setting, an option of a request, a state of the cluster or a recovery.
// Both are read from the record, so counting them does not change a run.
import {SECOND_US} from '../../base/time-units.ts';
import type {OperatorStepKind} from '../../history/operator-step.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {findStates} from './cluster-states.ts';
import {settingsOf} from './plan-settings.ts';
import {findOptions} from './request-options.ts';

/** After this time, other situations have usually replaced what the first one left. */
const SOON_US = 5 * SECOND_US;
/** A request has met a recovery if it was open this long before or after it, or nearer. */
const NEAR_US = SECOND_US;

type Seen = Pick<
  RunRecord,
  'members' | 'timeline' | 'operations' | 'watches' | 'calls' | 'compactions' | 'authEntries' | 'alarmChanges'
> & {readonly statistics: Pick<RunRecord['statistics'], 'marks'>};

interface Moment {
  readonly situation: string;
  readonly atUs: number;
  /** Undefined: all members. */
  readonly member?: string | undefined;
}

/** Pairs that last too short for a record, by the mark of their place in the model. */
const MARKED_PAIRS: Readonly<Record<string, string>> = {
  'watch: stream full, compaction not reported yet': 'full watch stream, then compaction',
  'lease: TTL requested for a lease without expiry': 'lost the leadership, then request for a TTL',
  'watch: synced watchers read a new snapshot': 'open watch, then received a snapshot',
  'lease: revoked lease renewed': 'lease revoked, then renewed',
};

/** Steps that concern their member. */
const OWN_STEPS: Readonly<Partial<Record<OperatorStepKind, string>>> = {
  defragment: 'defragmented',
  'force-new-cluster': 'forced a new cluster',
  restore: 'restored',
  'snapshot-save': 'saved a backup',
};

/** Steps that concern all members. */
const COMMON_STEPS: Readonly<Partial<Record<OperatorStepKind, string>>> = {
  add: 'member added',
  promote: 'learner promoted',
  remove: 'member removed',
  'replace-member': 'member removed',
  'update-peer-url': 'peer URL changed',
  downgrade: 'downgrade job changed',
  'snapshot-restore': 'restored',
};

const CALLS: Readonly<Record<string, string>> = {
  'Maintenance/Defragment': 'defragmented',
  'Maintenance/Snapshot': 'saved a backup',
  'Lease/LeaseTimeToLive': 'answered for a lease',
};

/** The situations in which a member rebuilds a part of its state, with their names as recoveries. */
const RECOVERY_NAMES: Readonly<Record<string, string>> = {
  restarted: 'a restart',
  'changed its release': 'a change of release',
  'received a snapshot': 'a received snapshot',
  'became the leader': 'a new leader',
  defragmented: 'a defragmentation',
  restored: 'a restore',
  'forced a new cluster': 'a forced new cluster',
  'member added': 'a new member',
};
const POWER_CUT = 'a power cut';

export const RECOVERIES: readonly string[] = [...Object.values(RECOVERY_NAMES), POWER_CUT];

/** Each feature that has occurred, with features of other kinds that it has met. A pair is listed at one of its two. */
export type Met = Readonly<Record<string, readonly string[]>>;

interface Span {
  readonly fromUs: number;
  readonly untilUs: number;
}

type Found = (feature: string, fromUs: number, untilUs: number) => void;

/** `received a snapshot, then became the leader`; sorted. */
export function pairsOf(run: Seen): string[] {
  const moments = [...momentsOfTimeline(run.timeline), ...momentsOfClients(run), ...momentsOfLog(run)];
  const byMember = Map.groupBy(moments, ({member}) => member);
  const pairs = new Set(Object.keys(run.statistics.marks).flatMap((mark) => MARKED_PAIRS[mark] ?? []));
  for (const member of run.members) {
    const own = byMember.get(member) ?? [];
    // A machine takes part in changes of the cluster from its first start on.
    const sinceUs = run.timeline.find((event) => event.kind === 'start' && event.member === member)?.atUs ?? 0;
    const common = (byMember.get(undefined) ?? []).filter(({atUs}) => atUs >= sinceUs);
    const lastUs = new Map<string, number>();
    for (const {situation, atUs} of [...own, ...common].sort((a, b) => a.atUs - b.atUs)) {
      for (const [earlier, us] of lastUs)
        if (earlier !== situation && atUs - us <= SOON_US) pairs.add(`${earlier}, then ${situation}`);
      lastUs.set(situation, atUs);
    }
  }
  return [...pairs].sort();
}

/** A setting meets all that occurs in its run. Other features meet at the same time, on any member. */
export function metIn(run: Seen & Pick<RunRecord, 'plan' | 'releases' | 'overrides' | 'leases'>): Met {
  const options = spansOf((found) => findOptions(run, found));
  const states = spansOf((found) => findStates(run, found));
  const recoveries = spansOf((found) => findRecoveries(run, found));
  const during = (own: readonly Span[], others: typeof options, marginUs = 0): string[] =>
    others.filter(([, spans]) => overlap(own, spans, marginUs)).map(([name]) => name);
  const all = [...options, ...states, ...recoveries].map(([name]) => name);
  return Object.fromEntries([
    ...settingsOf(run).map((name) => [name, all]),
    ...options.map(([name, spans]) => [name, [...during(spans, states), ...during(spans, recoveries, NEAR_US)]]),
    ...states.map(([name, spans]) => [name, during(spans, recoveries)]),
    ...recoveries.map(([name]) => [name, []]),
  ]);
}

/** What campaigns have seen meet. */
export class MetSoFar extends Map<string, Set<string>> {
  add(met: Met = {}): void {
    for (const [name, others] of Object.entries(met)) this.set(name, new Set([...(this.get(name) ?? []), ...others]));
  }

  /** Undefined: nothing is new. */
  newIn(met: Met = {}): Met | undefined {
    const entries = Object.entries(met)
      .map(([name, others]) => [name, others.filter((other) => this.get(name)?.has(other) !== true)] as const)
      .filter(([name, others]) => others.length > 0 || !this.has(name));
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  }
}

/** By feature, in the order of their beginnings. */
function spansOf(find: (found: Found) => void): [string, Span[]][] {
  const byFeature = new Map<string, Span[]>();
  find((feature, fromUs, untilUs) => {
    const spans = byFeature.get(feature);
    if (spans === undefined) byFeature.set(feature, [{fromUs, untilUs}]);
    else spans.push({fromUs, untilUs});
  });
  for (const spans of byFeature.values()) spans.sort((a, b) => a.fromUs - b.fromUs);
  return [...byFeature];
}

function overlap(own: readonly Span[], others: readonly Span[], marginUs: number): boolean {
  let at = 0;
  for (const {fromUs, untilUs} of own) {
    let other = others[at];
    while (other !== undefined && other.untilUs + marginUs < fromUs) other = others[++at];
    if (other === undefined) return false;
    if (other.fromUs - marginUs <= untilUs) return true;
  }
  return false;
}

function findRecoveries(run: Seen, found: Found): void {
  const moments = [...momentsOfTimeline(run.timeline), ...momentsOfClients(run)];
  const firstElection = moments.find(({situation}) => situation === 'became the leader');
  for (const moment of moments) {
    const recovery = RECOVERY_NAMES[moment.situation];
    if (recovery !== undefined && moment !== firstElection) found(recovery, moment.atUs, moment.atUs);
  }
  for (const event of run.timeline)
    if (event.kind === 'stop' && event.how === 'power-off') found(POWER_CUT, event.atUs, event.atUs);
}

function* momentsOfTimeline(timeline: readonly TimelineEvent[]): Generator<Moment> {
  const releases = new Map<string, string>();
  const leaders = new Set<string>();
  let newestLeader: string | undefined;
  for (const event of timeline) {
    if (event.kind === 'phase') continue;
    const {atUs} = event;
    if (event.kind === 'fault') {
      for (const member of event.members) yield {situation: `fault ${event.fault}`, atUs, member};
      continue;
    }
    const {member} = event;
    if (event.kind === 'start') {
      const before = releases.get(member);
      releases.set(member, event.release);
      leaders.delete(member);
      if (before !== undefined)
        yield {situation: before === event.release ? 'restarted' : 'changed its release', atUs, member};
    } else if (event.kind === 'role' && event.role === 'leader') {
      leaders.add(member);
      newestLeader = member;
      yield {situation: 'became the leader', atUs, member};
    } else if (event.kind === 'role' && leaders.delete(member)) yield {situation: 'lost the leadership', atUs, member};
    else if (event.kind === 'note' && event.about?.kind === 'snapshot-installed') {
      yield {situation: 'received a snapshot', atUs, member};
      if (newestLeader !== undefined) yield {situation: 'sent a snapshot', atUs, member: newestLeader};
    } else if (event.kind === 'note' && event.about?.kind === 'step') {
      const own = OWN_STEPS[event.about.step.kind];
      const common = COMMON_STEPS[event.about.step.kind];
      if (own !== undefined) yield {situation: own, atUs, member};
      if (common !== undefined) yield {situation: common, atUs};
    }
  }
}

function* momentsOfClients({operations, watches = [], calls = []}: Seen): Generator<Moment> {
  for (const {request, outcome, callUs} of operations) {
    if (request.kind === 'range' && (request.revision ?? 0) > 0 && outcome.kind === 'ok')
      yield {situation: 'read of an old revision', atUs: callUs, member: outcome.response.member};
  }
  for (const {request, endpoint, openedUs} of watches) {
    if ((request.startRevision ?? 0) > 0 && endpoint !== undefined)
      yield {situation: 'watch of an old revision', atUs: openedUs, member: endpoint};
  }
  for (const {method, outcome, callUs} of calls) {
    const situation = CALLS[method];
    if (situation !== undefined && outcome.kind === 'ok' && outcome.member !== undefined)
      yield {situation, atUs: callUs, member: outcome.member};
  }
}

function* momentsOfLog({compactions = [], authEntries = [], alarmChanges = []}: Seen): Generator<Moment> {
  for (const {atUs} of compactions) yield {situation: 'compaction', atUs};
  for (const {atUs} of authEntries) yield {situation: 'users changed', atUs};
  for (const {atUs, isRaised} of alarmChanges) yield {situation: isRaised ? 'alarm raised' : 'alarm disarmed', atUs};
}
