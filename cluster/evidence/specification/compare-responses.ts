// cluster/evidence/specification/compare-responses.ts: compares responses with the model while it executes the log. Nothing outside
// shows at which entry a member has answered, so a response differs only if no state in its part of the log gives it.

import type {ByteString} from '../../../base/byte-string.ts';
import {withEachField} from '../../../base/nested-fields.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {masked} from '../../../history/findings/masked.ts';
import {show} from '../../../history/findings/rules/audit.ts';
import {certificateToken} from '../../../server-core/auth/certificate-token.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {ResponseHeader} from '../../../server-core/etcdserverpb/types.ts';
import type {GrpcCode} from '../../../server-core/rpctypes/code.ts';
import type {Answer, RpcError} from '../../../server-core/rpctypes/error.ts';
import * as errors from '../../../server-core/rpctypes/errors.ts';
import {ruleBrokenBy} from './documented.ts';
import {EXPECTATIONS, type Expectation, keyOfProposal, keysOfEntry} from './expectations.ts';
import {firstDifference, kindOfField, type Mismatch, mismatch} from './first-difference.ts';
import {contradictedFlag} from './flag-promises.ts';
import type {Executed, ModelState} from './model-state.ts';
import type {Progress, SeenCall} from './seen-calls.ts';

/** Errors with other codes come from faults, timers, sizes and tokens. */
const DECIDED_CODES: ReadonlySet<GrpcCode> = new Set([
  'InvalidArgument',
  'OutOfRange',
  'NotFound',
  'FailedPrecondition',
  'PermissionDenied',
  'DataLoss',
]);

/** The kind of a difference in the revision. Which call shows it first is chance. */
export const OTHER_REVISION = 'header.revision';

/** These have such a code, but the log does not decide them either. */
const UNDECIDED: readonly string[] = [
  errors.ERR_REQUEST_TOO_LARGE.message,
  errors.ERR_AUTH_OLD_REVISION.message,
  errors.ERR_NOT_ENOUGH_STARTED.message,
  errors.ERR_NOT_LEADER.message,
  'etcdserver: not capable',
  'etcdserver: rpc not supported for learner',
];

function isDecided({code, message}: RpcError, {config}: ModelState): boolean {
  // A member also rejects a request because of the size of its own file, which only a small quota lets it reach.
  if (message === errors.ERR_NO_SPACE.message) return config.quotaBackendBytes === 0;
  return DECIDED_CODES.has(code) && !UNDECIDED.includes(message);
}

/** With the model's answer. */
type Difference = Mismatch & {readonly due: Answer<object>};

interface Pending {
  readonly member: string;
  readonly call: SeenCall;
  readonly expectation: Expectation;
  readonly key: string | undefined;
  /** The earliest state that can have admitted it. */
  readonly from: Progress;
  isAdmitted: boolean;
  isExplained: boolean;
  /** The model's reason to reject it. */
  refusal?: RpcError | undefined;
  /** How the model's answer differs, at the entry or state that fits best. */
  closest?: Difference | undefined;
}

const revisionIn = (response: object): number | undefined =>
  (response as {readonly header?: ResponseHeader}).header?.revision;

const outcomeOf = (answer: Answer<object>): string =>
  answer.kind === 'ok' ? 'success' : `${answer.code}: ${answer.message}`;

const shortMethod = (method: string): string => method.replace(/^.*\./, '');

const withoutHeader = ({header: _header, ...rest}: {readonly header?: unknown}): object => rest;

/** The field of a difference in which a side has an error. */
const RESULT = 'the result';

function mismatchOf({call, expectation}: Pending, expected: Answer<object>): Mismatch | undefined {
  const {answer} = call;
  if (answer.kind === 'error' || expected.kind === 'error')
    return firstDifference(outcomeOf(answer), outcomeOf(expected), RESULT);
  const {view = withoutHeader, hasRevision} = expectation;
  return (
    firstDifference(view(answer.response as never), view(expected.response as never)) ??
    (hasRevision === true
      ? firstDifference(revisionIn(answer.response), revisionIn(expected.response), 'header.revision')
      : undefined)
  );
}

function differenceOf(pending: Pending, due: Answer<object>): Difference | undefined {
  const found = mismatchOf(pending, due);
  return found && {...found, due};
}

export class ResponseComparison {
  /** One that breaks a documented guarantee is followed by a violation. */
  readonly differences: Finding[] = [];
  private readonly state: ModelState;
  private readonly owners: ReadonlyMap<string, ByteString>;
  /** Those whose part of the log has not begun; the next one is last. */
  private readonly waiting: Pending[] = [];
  private active: Pending[] = [];

  constructor(
    state: ModelState,
    owners: ReadonlyMap<string, ByteString>,
    calls: readonly (readonly [member: string, call: SeenCall])[],
  ) {
    this.state = state;
    this.owners = owners;
    for (const [member, call] of calls) this.add(member, call);
    this.waiting.sort((a, b) => b.from.index - a.from.index);
  }

  private add(member: string, call: SeenCall): void {
    const {method, token, answer, atUs} = call;
    const contradicted = contradictedFlag(call, this.state.config);
    if (contradicted !== undefined) {
      const facts = {member, rpc: shortMethod(method), got: outcomeOf(answer), atUs};
      this.differences.push(finding('answer-against-flag', {...facts, ...contradicted}));
    }
    const expect = EXPECTATIONS[method];
    const user = token === undefined ? undefined : this.owners.get(token);
    if (expect === undefined || (token !== undefined && user === undefined)) return;
    if (answer.kind === 'error' && !isDecided(answer, this.state)) return;
    // As the member has read it.
    const codec = RPCS[method].request;
    const request = method === '/etcdserverpb.Watch/Watch' ? call.request : codec.decode(codec.encode(call.request));
    const expectation = expect(request as never, this.state, user === undefined ? undefined : certificateToken(user));
    if (answer.kind === 'error' && expectation.failsFreely === true) return;
    const key = expectation.proposal && keyOfProposal(expectation.proposal);
    const from = expectation.from === 'leader' ? call.slowest : call.progress;
    this.waiting.push({member, call, expectation, key, from, isAdmitted: false, isExplained: false});
  }

  /** The model has executed the entry of this index. */
  reached(index: number, executed: Executed | undefined): void {
    const {waiting, state} = this;
    if (executed !== undefined) this.answerBy(index, executed);
    while ((waiting.at(-1)?.from.index ?? Number.POSITIVE_INFINITY) <= index)
      this.active.push(waiting.pop() as Pending);
    this.active = this.active.filter((pending) => {
      const isLast = index >= pending.call.writtenIndex;
      if (!pending.isExplained && (isLast || state.applier.store.currentRevision >= pending.from.revision))
        this.tryState(index, pending, isLast);
      if (isLast && !pending.isExplained) this.report(index, pending);
      return !isLast && !pending.isExplained;
    });
  }

  /** An entry has one client, but nothing shows which of several equal requests it is. */
  private answerBy(index: number, {proposal, answer}: Executed): void {
    const keys = keysOfEntry(proposal);
    const candidates = this.active
      .filter(({key, call, isAdmitted}) => key !== undefined && keys.includes(key) && isAdmitted && call.commit < index)
      .sort((a, b) => a.call.writtenIndex - b.call.writtenIndex);
    for (const pending of candidates) {
      const found = differenceOf(pending, answer);
      const got = pending.call.answer;
      if (found === undefined) pending.isExplained = true;
      // An error may also have come from the checks before the log, so it does not use the entry up.
      if (found === undefined && got.kind === 'ok') return;
      const isOwn =
        got.kind === 'ok' && answer.kind === 'ok' && revisionIn(got.response) === revisionIn(answer.response);
      if (isOwn || pending.closest === undefined) pending.closest = found;
    }
  }

  private tryState(index: number, pending: Pending, isLast: boolean): void {
    const {call, expectation} = pending;
    const {answer} = call;
    if (!pending.isAdmitted || answer.kind === 'error') {
      const refusal = expectation.refusal?.();
      pending.refusal ??= refusal;
      pending.isAdmitted ||= refusal === undefined;
      pending.isExplained = refusal !== undefined && differenceOf(pending, refusal) === undefined;
    }
    if (pending.isExplained || !pending.isAdmitted || expectation.read === undefined) return;
    if (expectation.from === 'committed' && index < call.commit) return;
    const mayFit =
      answer.kind === 'error' ||
      expectation.hasRevision !== true ||
      revisionIn(answer.response) === this.state.applier.store.currentRevision;
    if (!mayFit && !(isLast && pending.closest === undefined)) return;
    const expected = expectation.read();
    pending.closest = expected && differenceOf(pending, expected);
    pending.isExplained = pending.closest === undefined;
  }

  private report(appliedIndex: number, pending: Pending): void {
    const {member, call, closest, refusal} = pending;
    const {answer, atUs, request} = call;
    const found = closest ?? (refusal && differenceOf(pending, refusal));
    const {field, got, expected} = found ?? {
      ...mismatch('the result', outcomeOf(answer), undefined),
      expected: 'no entry of this request, and no reason to reject it',
    };
    const method = shortMethod(call.method);
    const user = this.owners.get(call.token ?? '');
    const shown = show('password' in request ? {...request, password: undefined} : withoutDefaults(request));
    const reason = reasonOf(method, found);
    const facts = {
      member,
      release: this.state.config.release,
      call: `${method} ${shown}${user === undefined ? '' : ` of the user ${user}`}`,
      error: answer.kind === 'error' ? answer.message : undefined,
      ...{field, got, expected, atUs, user, appliedIndex},
    };
    this.differences.push(
      finding('response-differs', {
        ...facts,
        expectation: field.endsWith(OTHER_REVISION) ? OTHER_REVISION : `${method} ${kindOfField(field)}`,
        detail: field === RESULT ? masked(outcomeOf(call.answer)) : undefined,
        reason,
      }),
    );
    const broken = found && ruleBrokenBy({...call, due: found.due, kindOfField: kindOfField(field)});
    if (broken === undefined) return;
    const error = found?.due.kind === 'error' ? found.due.message : facts.error;
    this.differences.push(
      finding(broken, {...facts, rpc: method, error, detail: field === RESULT ? undefined : reason}),
    );
  }
}

const DEFAULTS: readonly unknown[] = ['', 0, false, 'none', '0000000000000000'];

/** A request for a message. */
export const withoutDefaults = (request: object): unknown =>
  withEachField(request, (_name, value) => (DEFAULTS.includes(value) ? undefined : value));

/** `found` undefined: the model has no response to compare. */
function reasonOf(method: string, found: Mismatch | undefined): string {
  if (found === undefined) return 'no entry in the log';
  const {field, got, expected} = found;
  if (field === RESULT) return masked(`${got} instead of ${expected}`).replaceAll('"', '');
  if (field.endsWith(OTHER_REVISION)) return OTHER_REVISION;
  // A transaction contains the responses of other requests. Another service means something else by the same field.
  return `${kindOfField(field).replace(/^responses\./, '')} of ${method.replace(/\/.*/, '')}`;
}
