// scenarios/liveness.ts: progress after all faults have ended: a leader, a write and a read by every client, and then idle members.
// A cluster without progress is a violation, unless etcd documents the errors that the clients received and had a reason for them, or a
// setting of the plan may keep a correct cluster from making progress. Timeouts, lost leaders and closed connections alone prove neither.

import type {Members} from '../cluster/members/members.ts';
import type {ClusterPort} from '../cluster/port.ts';
import {hasUsers} from '../cluster/traffic/users.ts';
import {LEASE_COUNT} from '../cluster/traffic/workloads/lease-crowd.ts';
import type {Finding} from '../history/findings/finding.ts';
import type {Operation} from '../history/operation.ts';
import {isReadOnly} from '../history/operation.ts';
import {hasFlagNamed} from '../server-core/release/flags.ts';
import {isV2Only} from '../server-core/release/released.ts';
import {DEADLINE_EXCEEDED} from '../server-core/rpctypes/grpc-errors.ts';
import type {DocumentedError} from './documented-errors.ts';
import {documentedError, SPACE_EXCEEDED} from './documented-errors.ts';
import {slowSettings} from './feasibility.ts';
import {type Plan, releasesOf} from './plan.ts';

/** After the last operation, members and clients must become idle within this time. A leader needs 30 s to notice that the receiver of a snapshot has lost power. */
export const IDLE_US_MAX = 45_000_000;

/** The error of a client whose request timed out. */
const CLIENT_TIMEOUT = `${DEADLINE_EXCEEDED.code}: ${DEADLINE_EXCEEDED.message}`;

export interface LivenessOptions {
  readonly plan: Plan;
  readonly port: ClusterPort;
  readonly members: Members;
}

/** What is missing, and the clients that it is missing for. */
interface MissingProgress {
  readonly text: string;
  readonly clients: ReadonlySet<number>;
  /** The requests without a success; `any`: there is no leader. */
  readonly requests: 'writes' | 'reads' | 'any';
}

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
      return {text: 'the cluster had no leader', clients: new Set(clients), requests: 'any'};
    }
    if (members.all.some(({release}) => isV2Only(release))) return this.missingV2Progress();
    const wrote = new Set<number>();
    const read = new Set<number>();
    for (const {client, callUs, request, outcome} of this.operations) {
      if (callUs < this.healedUs || outcome.kind !== 'ok') continue;
      (isReadOnly(request) ? read : wrote).add(client);
    }
    for (const [requests, done] of [
      ['writes', wrote],
      ['reads', read],
    ] as const) {
      const waiting = new Set(clients.filter((client) => !done.has(client)));
      if (waiting.size === 0) continue;
      const text = `${waiting.size} of ${clients.length} clients had no successful ${requests.slice(0, -1)}`;
      return {text, clients: waiting, requests};
    }
    return undefined;
  }

  /** As long as there is a member of 2.x, the only clients are those of the v2 API. */
  private missingV2Progress(): MissingProgress | undefined {
    const {plan, port} = this.options;
    const done = port.recorder.calls.filter(({callUs, outcome}) => callUs >= this.healedUs && outcome.kind === 'ok');
    for (const [requests, method] of [
      ['writes', 'V2/PUT'],
      ['reads', 'V2/GET'],
    ] as const) {
      const clients = new Set(done.flatMap((call) => (call.method === method ? [call.client] : [])));
      if (clients.size >= (plan.traffic.workloads.v2Users ?? 0)) continue;
      const text = `a client of the v2 API had no successful ${requests.slice(0, -1)}`;
      return {text, clients: new Set(), requests};
    }
    return undefined;
  }

  /** The finding for a cluster that made no progress until the deadline. */
  standstill(deadlineUs: number): Finding {
    const seconds = Math.floor((deadlineUs - this.healedUs) / 1_000_000);
    const missing = this.missingProgress();
    if (missing === undefined) return this.tooLate(`progress took more than ${seconds} s`);
    const errors = this.errorsOf(missing);
    const text = `${missing.text} in the ${seconds} s after the last fault ended; ${describeMostFrequent(errors)}`;
    const excuse =
      this.stoppedByPlan() ??
      this.documentedReason(errors) ??
      this.slowReason(missing, errors) ??
      this.options.port.slowness;
    return excuse === undefined ? this.finding('violation', text) : this.finding('unknown', `${text}; ${excuse}`);
  }

  /** Errors of the requests that did not succeed, by client and then by text. */
  private errorsOf({clients, requests}: MissingProgress): ClientErrors {
    const errors = new Map<number, Map<string, Operation[]>>([...clients].map((client) => [client, new Map()]));
    for (const operation of this.operations) {
      const {client, callUs, request, outcome} = operation;
      const own = errors.get(client);
      if (own === undefined || callUs < this.healedUs || outcome.kind !== 'error') continue;
      if (requests !== 'any' && isReadOnly(request) !== (requests === 'reads')) continue;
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
  lostQuorum(): string | undefined {
    const voters = this.options.members.all.filter(({membership}) => membership === 'voter');
    const broken = voters.filter(({brokenBy}) => brokenBy !== undefined);
    if ((voters.length - broken.length) * 2 > voters.length) return undefined;
    return `damaged disks leave no quorum: ${broken.map(({name, brokenBy}) => `${name} exits with "${brokenBy}"`).join(', ')}`;
  }

  /** The steps of the plan have stopped a majority of the voters. */
  private stoppedByPlan(): string | undefined {
    const voters = this.options.members.all.filter(({membership}) => membership === 'voter');
    const running = voters.filter(({isWanted}) => isWanted);
    if (running.length * 2 > voters.length) return undefined;
    return `the steps of the plan leave ${running.length} of ${voters.length} voters running, which is no quorum`;
  }

  /** For every client, etcd documents the most frequent error, and had a reason for it. */
  private documentedReason(errors: ClientErrors): string | undefined {
    let text: string | undefined;
    for (const own of errors.values()) {
      const error = mostFrequent(own);
      const documented = error === undefined ? undefined : documentedError(error);
      if (error === undefined || documented === undefined) return undefined;
      const reason = this.reasonFor(documented);
      if (reason === undefined) return undefined;
      text ??= reason;
    }
    return text;
  }

  /** Undefined if etcd had no reason to reject the requests of this run. */
  private reasonFor(documented: DocumentedError): string | undefined {
    const {members, port, plan} = this.options;
    const reason = documented.reason({
      flags: plan.cluster.flags,
      members: members.everyone
        .filter(({startCount}) => startCount > 0)
        .map(({name, release}) => ({name, release, databaseBytesMax: port.databaseBytesMax(name)})),
      requests: this.operations.flatMap(({request, outcome}) =>
        outcome.kind === 'error' && documentedError(outcome.error) === documented ? [request] : [],
      ),
    });
    return reason === undefined ? undefined : `etcd documents this (${documented.source}): ${reason}`;
  }

  /** A setting of the plan may be too slow for a correct cluster. */
  private slowReason({requests}: MissingProgress, errors: ClientErrors): string | undefined {
    const slow = slowSettings(this.options.plan);
    const texts = [...errors.values()].map((own) => mostFrequent(own) ?? '');
    // A slow cluster has no reason to reject requests.
    if (texts.some((text) => documentedError(text) !== undefined)) return undefined;
    if (requests === 'any' || slow.elections !== undefined) return slow.elections;
    return texts.every((text) => text === CLIENT_TIMEOUT) ? (slow.requests ?? this.slowLogins()) : undefined;
  }

  /** Members also check the passwords of logins that have timed out, so a queue of them may never get shorter. */
  private slowLogins(): string | undefined {
    const {plan, port} = this.options;
    if (port.world !== 'real' || !hasUsers(plan.traffic)) return undefined;
    // Real members get the lowest cost if they have the flag: cluster/real/real-flags.ts.
    const release = releasesOf(plan).find((one) => !hasFlagNamed(one, 'bcrypt-cost'));
    if (release === undefined) return undefined;
    return `etcd ${release} has no --bcrypt-cost, so the logins of this plan may need more CPU time than this computer has`;
  }

  /**
   * The finding of a failed step. Health checks fail while the NOSPACE alarm is active, while earlier steps have stopped a majority, and with
   * settings that are too slow for elections; then the finding is `unknown`.
   */
  explainStep(finding: Finding): Finding {
    if (finding.kind !== 'violation') return finding;
    const {message} = finding;
    const hasWaited = WAITED.test(message);
    // The results of an audit depend on time.
    const excuse =
      (finding.check === 'audit' ? this.options.port.slowness : undefined) ??
      this.spaceReason(message) ??
      (hasWaited
        ? (this.stoppedByPlan() ?? slowSettings(this.options.plan).elections ?? this.options.port.slowness)
        : undefined);
    return excuse === undefined ? finding : {...finding, kind: 'unknown', message: `${message}; ${excuse}`};
  }

  private spaceReason(message: string): string | undefined {
    if (!message.includes('answers /health with') && !message.includes(SPACE_EXCEEDED.message)) return undefined;
    // The message of a real member is all that can be seen of its alarm.
    const {members, port} = this.options;
    const hasAlarm =
      port.machines === undefined || members.all.some(({server}) => server?.applier.alarms.has('nospace') === true);
    return hasAlarm ? this.reasonFor(SPACE_EXCEEDED) : undefined;
  }

  /** Every client has its answers, and every member has applied all committed entries. */
  isIdle(): boolean {
    const {members, port} = this.options;
    if (this.operations.some(({callUs, outcome}) => callUs >= this.healedUs && outcome.kind === 'open')) return false;
    const wanted = members.all.filter(({isWanted, brokenBy}) => isWanted && brokenBy === undefined);
    return port.isCaughtUp(wanted.map(({name}) => name));
  }

  /** The finding for a cluster that did not become idle within this time. */
  notIdle(limitUs: number): Finding {
    const seconds = Math.floor(limitUs / 1_000_000);
    return this.tooLate(`members did not reach the same applied index within ${seconds} s after the last operation`);
  }

  private tooLate(text: string): Finding {
    const {slowness} = this.options.port;
    return slowness === undefined ? this.finding('violation', text) : this.finding('unknown', `${text}; ${slowness}`);
  }

  private finding(kind: 'violation' | 'unknown', message: string): Finding {
    return {check: 'liveness', kind, message, ...this.options.port.place()};
  }
}

/** How the operator words a wait that took too long. */
const WAITED = /: after \d+(\.\d+)? s: /;

/** By client and then by text: the requests that were answered with an error. */
type ClientErrors = ReadonlyMap<number, ReadonlyMap<string, readonly Operation[]>>;

/** The error with the most requests; with equal numbers, the first text. */
function mostFrequent(errors: ReadonlyMap<string, readonly unknown[]>): string | undefined {
  const [first] = [...errors].sort(([a, x], [b, y]) => y.length - x.length || (a < b ? -1 : 1));
  return first?.[0];
}

function describeMostFrequent(errors: ClientErrors): string {
  const all = new Map<string, Operation[]>();
  for (const own of errors.values()) {
    for (const [error, operations] of own) all.set(error, [...(all.get(error) ?? []), ...operations]);
  }
  const error = mostFrequent(all);
  if (error === undefined) return 'these clients received no response';
  const total = [...all.values()].reduce((count, operations) => count + operations.length, 0);
  return `the most frequent error was "${error}" (${all.get(error)?.length} of ${total})`;
}

/**
 * Microseconds for which the expired leases of a crowd can keep requests waiting. Each revocation commits the database, with two fsyncs, and later
 * entries are applied after it. etcd: batchTxBuffered.Unlock, pendingDeleteOperations.
 */
export function revocationsUs({traffic, world}: Pick<Plan, 'traffic' | 'world'>): number {
  return (traffic.workloads.leaseCrowds ?? 0) * LEASE_COUNT * 2 * (world.fsyncUsMin + world.fsyncUsSpread);
}
