// cluster/evidence/recorder.ts: records the history: calls, responses, and events of members.

import {assert, must} from '../../base/assert.ts';
import type {InputError} from '../../base/input-error.ts';
import type {CallOutcome, LoggedCall} from '../../history/call-log.ts';
import type {Exemptions} from '../../history/exemptions.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {exactSignatureOf} from '../../history/findings/same-failure.ts';
import type {LeaseLog, LeaseRenewal} from '../../history/lease-log.ts';
import type {LeftOutName} from '../../history/left-out.ts';
import {noteOf} from '../../history/notes.ts';
import type {KvRequest, Operation, Outcome} from '../../history/operation.ts';
import type {ProgramLog} from '../../history/program-log.ts';
import type {IntermediaryName} from '../../history/through.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import type {UnexpectedResponse} from '../../history/unexpected-response.ts';
import type {User} from '../../server-core/client/credentials.ts';
import {compareReleases, releaseOf} from '../../server-core/release/release.ts';
import {MemberRoles} from './member-roles.ts';
import {Removals, stateAfter} from './removals.ts';

interface OpenOperation {
  readonly id: number;
  readonly client: number;
  readonly user?: string | undefined;
  request: KvRequest;
  readonly callUs: number;
  returnUs: number | undefined;
  outcome: Outcome;
}

/** Older requests have a response, or will never get one. */
const LOOKED_AT = 50;
const OPEN: Outcome = Object.freeze({kind: 'open'});
const OPEN_CALL: CallOutcome = Object.freeze({kind: 'open'});

const oldestOf = (releases: readonly string[]): string | undefined =>
  releases.toSorted((a, b) => compareReleases(releaseOf(a), releaseOf(b)))[0];

/** A call that can still return. */
type OpenCall = Omit<LoggedCall, 'returnUs' | 'outcome'> & {returnUs?: number; outcome: CallOutcome};

type WritableLease = Omit<LeaseLog, 'lastSentUs'> & {readonly renewals: LeaseRenewal[]; lastSentUs?: number};

export interface RecordedIntermediary {
  readonly program: IntermediaryName;
  /** See `firstCallerThrough` of a record. */
  readonly firstCaller?: number | undefined;
  /** The package of the client that the driver uses. */
  readonly package?: string | undefined;
  /** The member whose response this endpoint has passed on. Empty: it is not known. Undefined: the endpoint is a member. */
  memberBehind(endpoint: string, response: object): string | undefined;
}

export class Recorder {
  /** The current time in microseconds of virtual time. */
  readonly now: () => number;
  private readonly logged: OpenCall[] = [];
  private readonly granted: WritableLease[] = [];
  private readonly grantedById = new Map<string, WritableLease[]>();
  /** Of the members that run. */
  private readonly releases = new Map<string, string>();
  /** Of the members that run; undefined: there is none. */
  oldestRelease: string | undefined;
  /** The user root, once a call has shown its password. With authentication enabled, only root may do what an operator does. */
  root: User | undefined;
  /** The user's program; undefined: none was started. */
  program: ProgramLog | undefined;
  /** Undefined: all callers reach the members directly. */
  through: RecordedIntermediary | undefined;
  /** What the run has skipped. Code that skips something adds it; the record lists it. */
  readonly leftOut = new Set<LeftOutName>();
  /** A problem of the set-up that the run has met. If the run then fails, that is no verdict about etcd. */
  obstacle: InputError | undefined;
  exemptions: Exemptions = true;
  /** When a client last got the result of an operation. */
  lastReturnUs = 0;
  readonly removals = new Removals();
  /** Receives each operation when its result is known. */
  onReturn: ((operation: Operation) => void) | undefined;
  /** For members that are seen from outside. */
  readonly roles = new MemberRoles(
    () => this.now(),
    (event) => this.event(event),
  );
  private readonly unexpectedKinds = new Set<string>();
  private readonly reportedBySignature = new Map<string, Finding>();
  private readonly passwords: string[] = [];
  private made: OpenOperation[] = [];
  private forgottenCount = 0;
  private readonly events: TimelineEvent[] = [];
  private readonly listener: (event: TimelineEvent) => void;

  /** `now` returns virtual time in microseconds; `listener` receives each event. */
  constructor(now: () => number, listener: (event: TimelineEvent) => void = () => undefined) {
    this.now = now;
    this.listener = listener;
  }

  /** False: nothing is omitted or excused because of a known bug of etcd. */
  get hasExemptions(): boolean {
    return this.exemptions !== false;
  }

  /** A client calls, now or at a time that is only known to matter later; returns the id of the operation. */
  call(client: number, request: KvRequest, callUs = this.now(), user?: string): number {
    const id = this.forgottenCount + this.made.length;
    this.made.push({id, client, user, request, callUs, returnUs: undefined, outcome: OPEN});
    return id;
  }

  /** The result of an operation is known. `request`: as the member that responded reads it, if it may read it differently. */
  returned(id: number, outcome: Outcome, request?: KvRequest): void {
    const {made} = this;
    // One that was open when others were forgotten has moved by less.
    const placed = made[id - this.forgottenCount];
    const operation = must(
      placed?.id === id ? placed : made.find((one) => one.id === id),
      'an operation returns that was never called',
      {id},
    );
    if (request !== undefined) operation.request = request;
    this.lastReturnUs = this.now();
    operation.returnUs = this.now();
    operation.outcome = outcome;
    this.onReturn?.(operation);
  }

  /** Removes operations that were checked, and returns them. All that are open must stay. */
  forgetAllBut(kept: ReadonlySet<Operation>): readonly Operation[] {
    const forgotten = this.made.filter((one) => !kept.has(one));
    this.made = this.made.filter((one) => kept.has(one));
    this.forgottenCount += forgotten.length;
    return forgotten;
  }

  /** Distinguishes passwords without recording them. */
  passwordNumber(password: string): number {
    const known = this.passwords.indexOf(password);
    return known < 0 ? this.passwords.push(password) - 1 : known;
  }

  /** The kind or method of the newest request that has no response yet; undefined: there is none. */
  newestOpenCall(): string | undefined {
    const isOpen = ({returnUs}: {readonly returnUs?: number | undefined}): boolean => returnUs === undefined;
    const operation = this.made.slice(-LOOKED_AT).findLast(isOpen);
    const call = this.logged.slice(-LOOKED_AT).findLast(isOpen);
    const isCallNewer = call !== undefined && (operation === undefined || call.callUs > operation.callUs);
    return isCallNewer ? call.method : operation?.request.kind;
  }

  /** A client makes a call that is no operation on keys. Returns what records its result. */
  log(call: Omit<LoggedCall, 'callUs' | 'returnUs' | 'outcome'>): (outcome: CallOutcome) => void {
    const open: OpenCall = {...call, callUs: this.now(), outcome: OPEN_CALL};
    this.logged.push(open);
    const removal = call.method === 'Cluster/MemberRemove' ? this.removals.request(`${call.request['id']}`) : undefined;
    return (outcome) => {
      removal?.(stateAfter(outcome));
      open.returnUs = this.now();
      open.outcome = outcome;
    };
  }

  /** A lease was granted. `isCertain`: false if there was no response, so it may be granted later, or never. */
  lease(lease: Pick<LeaseLog, 'lease' | 'calledUs' | 'ttl'>, isCertain = true): void {
    const atUs = this.now();
    const log = {...lease, ...(isCertain ? {grantedUs: atUs, lastSentUs: atUs} : {}), renewals: []};
    this.granted.push(log);
    this.grantedById.set(log.lease, [...(this.grantedById.get(log.lease) ?? []), log]);
  }

  /** A client sends a keep-alive. */
  renewing(lease: string): void {
    for (const log of this.grantedById.get(lease) ?? []) {
      if (log.lastSentUs !== undefined) log.lastSentUs = this.now();
    }
  }

  /** The response to a keep-alive. */
  renewed(lease: string, renewal: LeaseRenewal): void {
    this.grantedById.get(lease)?.at(-1)?.renewals.push(renewal);
  }

  /**
   * A member has sent a message for which the history has no other place. Only the first of each kind is kept, because a member can
   * repeat it without an end.
   */
  unexpected(host: string, response: Omit<UnexpectedResponse, 'kind'>): void {
    const member = this.through?.memberBehind(host, {}) === undefined ? host : this.through.program;
    const {method, problem, end, watch} = response;
    const kind = [member, method, problem, end, watch === undefined].join();
    if (this.unexpectedKinds.has(kind)) return;
    this.unexpectedKinds.add(kind);
    this.event(noteOf(this.now(), member, {kind: 'unexpected-response', ...response}));
  }

  /** Takes a finding of an independent check at any time, and the run goes on. Only the first of each failure is kept. */
  report(found: Finding): void {
    const {rule} = found;
    assert(isIndependent(found), 'only an independent finding lets its run go on', {rule});
    const signature = exactSignatureOf(found);
    if (!this.reportedBySignature.has(signature)) this.reportedBySignature.set(signature, found);
  }

  get reported(): readonly Finding[] {
    return [...this.reportedBySignature.values()];
  }

  /** The release of a member that runs. */
  releaseOf(member: string): string | undefined {
    return this.releases.get(member);
  }

  event(event: TimelineEvent): void {
    if (event.kind === 'start') this.releases.set(event.member, event.release);
    if (event.kind === 'stop') this.releases.delete(event.member);
    if (event.kind === 'stop') this.roles.ended(event.member);
    if (event.kind === 'start' || event.kind === 'stop') this.oldestRelease = oldestOf([...this.releases.values()]);
    this.events.push(event);
    this.listener(event);
  }

  get operations(): readonly Operation[] {
    return this.made;
  }

  get calls(): readonly LoggedCall[] {
    return this.logged;
  }

  get leases(): readonly LeaseLog[] {
    return this.granted;
  }

  get timeline(): readonly TimelineEvent[] {
    return this.events;
  }
}
