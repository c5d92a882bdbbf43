// scenarios/audit/auditor-after-run.ts: the auditor of a cluster that has been through a random history. That can have left users, alarms,
// a full database, several releases or a leader that is about to change, so a request no longer has one right result.

import type {Fiber} from '../../base/env/fiber.ts';
import {type Choices, voterNamed} from '../../cluster/probes/processes/choices.ts';
import type {Examining} from '../../cluster/probes/processes/process-checks.ts';
import type {ProcessSite} from '../../cluster/probes/processes/site.ts';
import {isWithoutAnswer} from '../../cluster/probes/processes/unanswered.ts';
import {clientAddress} from '../../cluster/protocol/etcdctl/commands.ts';
import {NEEDS_TOKEN} from '../../cluster/protocol/generator/bindings.ts';
import {type RawResult, rawCall} from '../../cluster/protocol/wire/raw-call.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {LeftOutName} from '../../history/left-out.ts';
import type {Call, CallResult, Client} from '../../server-core/client/client.ts';
import type {AuthenticateResponse} from '../../server-core/etcdserverpb/auth-messages.ts';
import {type AuditedCluster, Auditor, RETRY_US} from './auditor.ts';
import {callTo, type Route} from './calls.ts';
import {type Expected, expectResult, isExpected, WrongResult} from './expect.ts';
import {Parts} from './parts.ts';

const NEW_ROOT = {name: 'root', password: 'root-Tn5cR8'} as const;
const AFTER_THE_STEPS = {index: 0, line: 'audit after the run'} as const;

/** The state of the cluster does not allow a part. That says nothing about etcd, and the record lists it as left out. */
export class Untestable extends Error {}

/** Logs in as root if it must, and repeats each call until it is answered. A call that is rejected throws Untestable. */
export class AuditorAfterRun extends Auditor {
  /** The processes and their machines. */
  readonly site: ProcessSite;
  readonly choices: Choices;
  /** The voter that gets SIGTERM. */
  readonly stopped: string;
  /** They count only when their stage has ended. */
  readonly findings: Finding[] = [];
  readonly begin: Examining['begin'];
  /** How the record names a part that is untestable now. */
  leftOutAs: 'services' | 'duties' | 'last-test' = 'services';
  private readonly leftOut: LeftOutName[];
  private token: string | undefined;

  constructor({site, choices, result, begin}: Examining, cluster: AuditedCluster) {
    super(site.env, new Parts(site.env.random.stream('audit after the run'), undefined, undefined), cluster);
    this.site = site;
    this.choices = choices;
    this.leftOut = result.leftOut;
    this.begin = begin;
    this.stopped = voterNamed(choices.stopped, cluster.running());
  }

  override memberFor(role: 'member' | 'alone'): string {
    const fitting = this.cluster.running().filter((name) => role === 'member' || name !== this.stopped);
    return voterNamed(this.choices[role], fitting);
  }

  /** A build can break such a rule in every run, so the part goes on. */
  override report(found: Finding): void {
    this.findings.push(found);
  }

  /** A wrong result also ends only these requests. */
  override *ifPossible(requests: Fiber<unknown>): Fiber<void> {
    try {
      yield* requests;
    } catch (error) {
      if (error instanceof Untestable) this.leftOut.push(this.leftOutAs);
      else if (error instanceof WrongResult) this.report(error.findingAt(AFTER_THE_STEPS));
      else throw error;
    }
  }

  override end(): void {
    super.end();
    this.site.requester.disconnect();
  }

  /** Pauses these members and all learners for good, so nothing can follow. */
  override *without(absent: readonly string[], requests: () => Fiber<void>): Fiber<void> {
    const {members} = this.site;
    const left = this.cluster.running().filter((name) => !absent.includes(name));
    for (const {name, isUp} of members.everyone) if (isUp && !left.includes(name)) members.pause(name);
    yield* requests();
  }

  /** With the root of the run, or else with a new one. */
  *enableAuth(): Fiber<void> {
    const route = {member: this.stopped};
    if (this.cluster.recorder.root === undefined) yield* this.answer(callTo('Auth/UserAdd', NEW_ROOT), route);
    yield* this.answer(callTo('Auth/UserGrantRole', {user: 'root', role: 'root'}), route);
    yield* this.ask('Auth/AuthEnable', {}, route);
  }

  /** One call at the member that gets SIGTERM, which no recorder sees. */
  *sendBytes(path: string, message: Uint8Array, timeoutUs = this.cluster.waits.patienceUs): Fiber<RawResult> {
    // That renews the token.
    yield* this.ask('KV/Range', {key: 'etcdsim/'}, {member: this.stopped});
    return yield* rawCall(this.env, {
      address: clientAddress(this.stopped),
      path,
      message,
      token: this.token,
      timeoutUs,
    });
  }

  /** Returns a response, or the error with which the service has decided. */
  *answer(call: Call, route: Route): Fiber<CallResult> {
    const result = yield* this.repeat(call, route);
    const {root} = this.cluster.recorder;
    const needsLogin = result.kind === 'error' && NEEDS_TOKEN.test(result.message) && route.token === undefined;
    if (!needsLogin || root === undefined) return result;
    // Some releases reject a login that comes with an invalid token.
    const login = yield* this.repeat(callTo('Auth/Authenticate', root), {...route, token: undefined});
    if (login.kind === 'error') return result;
    this.token = (login.response as AuthenticateResponse).token;
    return yield* this.repeat(call, route);
  }

  protected override *send(id: string, what: string, call: Call, expected: Expected, route: Route): Fiber<CallResult> {
    const result = yield* this.answer(call, route);
    const error = result.kind === 'ok' ? undefined : result.message;
    if (error !== undefined && !isExpected(error, expected)) throw new Untestable(error);
    expectResult(id, what, error, expected);
    return result;
  }

  protected override memberOfCall(): undefined {
    return undefined;
  }

  protected override clientOf(route: Route): Client {
    return super.clientOf({token: this.token, ...route});
  }

  private *repeat(call: Call, route: Route): Fiber<CallResult> {
    // A call must still be open when the patience ends, so that its goroutine can be seen.
    const timeoutUs = 2 * this.cluster.waits.patienceUs;
    for (; ; yield* this.sleep(RETRY_US)) {
      const result = yield* this.attempt({...call, timeoutUs}, route);
      if (result.kind === 'ok' || NEEDS_TOKEN.test(result.message) || !isWithoutAnswer(result)) return result;
    }
  }
}
