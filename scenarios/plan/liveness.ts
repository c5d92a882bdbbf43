// scenarios/plan/liveness.ts: progress after all faults have ended: a leader, a write and a read by every client, and then idle members.
// A cluster without progress is a violation, unless etcd documents the errors that the clients received and had a reason for them, or a
// setting of the plan may keep a correct cluster from making progress. Timeouts, lost leaders and closed connections alone prove neither.

import {hasUsers} from '../../cluster/clients/traffic/users.ts';
import {LEASE_COUNT} from '../../cluster/clients/traffic/workloads/lease-crowd.ts';
import type {DocumentedError} from '../../cluster/control/end/documented-errors.ts';
import {documentedError, SPACE_EXCEEDED} from '../../cluster/control/end/documented-errors.ts';
import {busyComputer, wholeSeconds} from '../../cluster/control/end/run-end.ts';
import type {Members} from '../../cluster/control/members/members.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import {type Excuse, excused} from '../../history/findings/excuse.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {FrequentError, RequestKind} from '../../history/findings/rules/end-of-run.ts';
import {isWait} from '../../history/findings/rules/operator.ts';
import type {Operation} from '../../history/operation.ts';
import {isReadOnly} from '../../history/operation.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {DEADLINE_EXCEEDED} from '../../server-core/rpctypes/grpc-errors.ts';
import {slowSettings} from './feasibility.ts';
import {type Plan, releasesOf} from './plan.ts';

/** The error of a client whose request timed out. */
const CLIENT_TIMEOUT = `${DEADLINE_EXCEEDED.code}: ${DEADLINE_EXCEEDED.message}`;

export interface LivenessOptions {
  readonly plan: Plan;
  readonly port: ClusterPort;
  readonly members: Members;
}

/** What is missing, and the clients that it is missing for. */
type MissingProgress = {readonly clients: ReadonlySet<number>} & (
  | {readonly rule: 'no-leader'; readonly request?: undefined}
  | {readonly rule: 'clients-without-progress' | 'v2-client-without-progress'; readonly request: RequestKind}
);

/** Judges the liveness phase of one run. */
export class Liveness {
  /** When the last fault ended; 0 before that. */
  healedUs = 0;
  private earlierCount = 0;
  private readonly options: LivenessOptions;

  constructor(options: LivenessOptions) {
    this.options = options;
  }

  /** All faults end now. */
  heal(): void {
    const {port} = this.options;
    this.healedUs = port.nowUs();
    this.earlierCount = port.recorder.operations.length;
  }

  /** Those that were called since then, and perhaps some others. */
  private get operations(): readonly Operation[] {
    return this.options.port.recorder.operations.slice(this.earlierCount);
  }

  /** Has the cluster made progress since all faults ended? */
  hasProgress(): boolean {
    return this.missingProgress() === undefined;
  }

  private missingProgress(): MissingProgress | undefined {
    const {members, plan} = this.options;
    const clients = Array.from({length: plan.traffic.clientCount}, (_, client) => client);
    if (members.leader() === undefined) {
      return {rule: 'no-leader', clients: new Set(clients)};
    }
    if (members.all.some(({release}) => isV2Only(release))) return this.missingV2Progress();
    const wrote = new Set<number>();
    const read = new Set<number>();
    for (const {client, callUs, request, outcome} of this.operations) {
      if (callUs < this.healedUs || outcome.kind !== 'ok') continue;
      (isReadOnly(request) ? read : wrote).add(client);
    }
    for (const [request, done] of [
      ['write', wrote],
      ['read', read],
    ] as const) {
      const waiting = new Set(clients.filter((client) => !done.has(client)));
      if (waiting.size > 0) return {rule: 'clients-without-progress', clients: waiting, request};
    }
    return undefined;
  }

  /** As long as there is a member of 2.x, the only clients are those of the v2 API. */
  private missingV2Progress(): MissingProgress | undefined {
    const {plan, port} = this.options;
    const done = port.recorder.calls.filter(({callUs, outcome}) => callUs >= this.healedUs && outcome.kind === 'ok');
    for (const [request, method] of [
      ['write', 'V2/PUT'],
      ['read', 'V2/GET'],
    ] as const) {
      const clients = new Set(done.flatMap((call) => (call.method === method ? [call.client] : [])));
      if (clients.size >= (plan.traffic.workloads.v2Users ?? 0)) continue;
      return {rule: 'v2-client-without-progress', clients: new Set(), request};
    }
    return undefined;
  }

  /** The finding for a cluster that made no progress until the deadline; undefined: etcd has reported that it has no quorum. */
  missed(deadlineUs: number): Finding | undefined {
    const {port, members} = this.options;
    const text = this.lostQuorum();
    if (text === undefined) return this.standstill(deadlineUs);
    port.recorder.event({kind: 'note', atUs: port.nowUs(), member: members.everyone[0]?.name ?? '', text});
    return undefined;
  }

  standstill(deadlineUs: number): Finding {
    const {port, plan} = this.options;
    const when = {seconds: wholeSeconds(deadlineUs - this.healedUs), ...port.place()};
    const missing = this.missingProgress();
    if (missing === undefined) return excused(finding('progress-too-late', when), busyComputer(port));
    const errors = this.errorsOf(missing);
    const facts = {...when, ...frequentError(errors), waiting: missing.clients.size, clients: plan.traffic.clientCount};
    return excused(
      missing.rule === 'no-leader'
        ? finding(missing.rule, facts)
        : finding(missing.rule, {...facts, request: missing.request}),
      this.stoppedByPlan() ?? this.documentedReason(errors) ?? this.slowReason(missing, errors) ?? busyComputer(port),
    );
  }

  /** Errors of the requests that did not succeed, by client and then by text. */
  private errorsOf({clients, request: kind}: MissingProgress): ClientErrors {
    const errors = new Map<number, Map<string, Operation[]>>([...clients].map((client) => [client, new Map()]));
    for (const operation of this.operations) {
      const {client, callUs, request, outcome} = operation;
      const own = errors.get(client);
      if (own === undefined || callUs < this.healedUs || outcome.kind !== 'error') continue;
      if (kind !== undefined && isReadOnly(request) !== (kind === 'read')) continue;
      const same = own.get(outcome.error);
      if (same === undefined) own.set(outcome.error, [operation]);
      else same.push(operation);
    }
    return errors;
  }

  /**
   * Damaged disks leave no quorum, and etcd says so: members exit with an error, and the others accept no writes. Nothing else is expected
   * then, until an operator restores a snapshot (https://etcd.io/docs/latest/op-guide/recovery/). Undefined: there is a quorum.
   */
  private lostQuorum(): string | undefined {
    const voters = this.options.members.all.filter(({membership}) => membership === 'voter');
    const broken = voters.filter(({brokenBy}) => brokenBy !== undefined);
    if ((voters.length - broken.length) * 2 > voters.length) return undefined;
    return `damaged disks leave no quorum: ${broken.map(({name, brokenBy}) => `${name} exits with "${brokenBy}"`).join(', ')}`;
  }

  /** The steps of the plan have stopped a majority of the voters. */
  private stoppedByPlan(): Excuse | undefined {
    const voters = this.options.members.all.filter(({membership}) => membership === 'voter');
    const running = voters.filter(({isWanted}) => isWanted);
    if (running.length * 2 > voters.length) return undefined;
    return {name: 'quorum-stopped', running: running.length, voters: voters.length};
  }

  /** For every client, etcd documents the most frequent error, and had a reason for it. */
  private documentedReason(errors: ClientErrors): Excuse | undefined {
    let first: Excuse | undefined;
    for (const own of errors.values()) {
      const error = mostFrequent(own);
      const documented = error === undefined ? undefined : documentedError(error);
      if (error === undefined || documented === undefined) return undefined;
      const reason = this.reasonFor(documented);
      if (reason === undefined) return undefined;
      first ??= reason;
    }
    return first;
  }

  /** Undefined if etcd had no reason to reject the requests of this run. */
  private reasonFor(documented: DocumentedError): Excuse | undefined {
    const {members, port, plan} = this.options;
    const reason = documented.reason({
      members: members.everyone
        .filter(({startCount}) => startCount > 0)
        .map(({name, release}) => ({
          name,
          release,
          flags: plan.cluster.flags,
          databaseBytesMax: port.databaseBytesMax(name),
        })),
      requests: this.operations.flatMap(({request, outcome}) =>
        outcome.kind === 'error' && documentedError(outcome.error) === documented ? [request] : [],
      ),
    });
    return reason === undefined
      ? undefined
      : {name: 'documented-error', source: documented.source, description: reason};
  }

  /** A setting of the plan may be too slow for a correct cluster. */
  private slowReason({rule}: MissingProgress, errors: ClientErrors): Excuse | undefined {
    const slow = slowSettings(this.options.plan);
    const texts = [...errors.values()].map((own) => mostFrequent(own) ?? '');
    // A slow cluster has no reason to reject requests.
    if (texts.some((text) => documentedError(text) !== undefined)) return undefined;
    if (rule === 'no-leader' || slow.elections !== undefined) return slowSetting(slow.elections);
    return texts.every((text) => text === CLIENT_TIMEOUT)
      ? (slowSetting(slow.requests) ?? this.slowLogins())
      : undefined;
  }

  /** Members also check the passwords of logins that have timed out, so a queue of them may never get shorter. */
  private slowLogins(): Excuse | undefined {
    const {plan, port} = this.options;
    if (port.engine.clock !== 'real' || !hasUsers(plan.traffic)) return undefined;
    // Real members get the lowest cost if they have the flag: cluster/engines/binary/real-flags.ts.
    const release = releasesOf(plan).find((one) => !hasFlagNamed(one, 'bcrypt-cost'));
    return release === undefined ? undefined : {name: 'slow-logins', release};
  }

  /**
   * The finding of a failed step. Health checks fail while the NOSPACE alarm is active, while earlier steps have stopped a majority, and with
   * settings that are too slow for elections; then the finding is `unknown`.
   */
  explainStep(finding: Finding): Finding {
    if (finding.kind !== 'violation') return finding;
    const hasWaited = isWait(finding.rule);
    // The results of an audit depend on time.
    const excuse =
      (finding.check === 'audit' ? busyComputer(this.options.port) : undefined) ??
      this.spaceReason(finding) ??
      (hasWaited
        ? (this.stoppedByPlan() ??
          slowSetting(slowSettings(this.options.plan).elections) ??
          busyComputer(this.options.port))
        : undefined);
    return excused(finding, excuse);
  }

  private spaceReason({rule, error}: Finding): Excuse | undefined {
    if (rule !== 'unhealthy-too-long' && error?.includes(SPACE_EXCEEDED.message) !== true) return undefined;
    // From outside, the message of a member is all that can be seen of its alarm.
    const {members, port} = this.options;
    const hasAlarm =
      port.inside === undefined || members.all.some(({server}) => server?.applier.alarms.has('nospace') === true);
    return hasAlarm ? this.reasonFor(SPACE_EXCEEDED) : undefined;
  }

  /** Every client has its answers, and every member has applied all committed entries. */
  isIdle(): boolean {
    const {members, port} = this.options;
    if (this.operations.some(({callUs, outcome}) => callUs >= this.healedUs && outcome.kind === 'open')) return false;
    const wanted = members.all.filter(({isWanted, brokenBy}) => isWanted && brokenBy === undefined);
    return port.isCaughtUp(wanted.map(({name}) => name));
  }
}

const slowSetting = (description: string | undefined): Excuse | undefined =>
  description === undefined ? undefined : {name: 'slow-setting', description};

/** By client and then by text: the requests that were answered with an error. */
type ClientErrors = ReadonlyMap<number, ReadonlyMap<string, readonly Operation[]>>;

/** The error with the most requests; with equal numbers, the first text. */
function mostFrequent(errors: ReadonlyMap<string, readonly unknown[]>): string | undefined {
  const [first] = [...errors].sort(([a, x], [b, y]) => y.length - x.length || (a < b ? -1 : 1));
  return first?.[0];
}

function frequentError(errors: ClientErrors): FrequentError {
  const all = new Map<string, Operation[]>();
  for (const own of errors.values()) {
    for (const [error, operations] of own) all.set(error, [...(all.get(error) ?? []), ...operations]);
  }
  const error = mostFrequent(all);
  const errorTotal = [...all.values()].reduce((count, operations) => count + operations.length, 0);
  return {error, errorCount: all.get(error ?? '')?.length ?? 0, errorTotal};
}

/**
 * Microseconds for which the expired leases of a crowd can keep requests waiting. Each revocation commits the database, with two fsyncs, and later
 * entries are applied after it. etcd: batchTxBuffered.Unlock, pendingDeleteOperations.
 */
export function revocationsUs({traffic, world}: Pick<Plan, 'traffic' | 'world'>): number {
  return (traffic.workloads.leaseCrowds ?? 0) * LEASE_COUNT * 2 * (world.fsyncUsMin + world.fsyncUsSpread);
}
