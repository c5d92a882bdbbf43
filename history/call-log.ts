// history/call-log.ts: the calls of clients that are no operation on keys: users and roles, leases, locks, elections, compactions, alarms,
// members and maintenance. Operations on keys are in history/operation.ts. Times are whole microseconds of virtual time.
import {z} from 'zod';
import type {Operation} from './operation.ts';

/** The fields of a message, with the names of rpc.proto in camel case. Passwords and tokens are not recorded; `passwordNumber` distinguishes the passwords of a run. */
export type LoggedFields = Readonly<Record<string, unknown>>;

/** The user of a client that was given a token instead of a name. */
export const TOKEN_OWNER = '(token)';

export type CallOutcome =
  /** `member`: the one that answered; absent: not recorded. */
  | {readonly kind: 'ok'; readonly response: LoggedFields; readonly member?: string | undefined}
  | {readonly kind: 'error'; readonly error: string; readonly effect: 'none' | 'unknown'}
  | {readonly kind: 'open'};

/** One call. */
export interface LoggedCall {
  readonly client: number;
  /** Name of the client's user; absent: it has none. */
  readonly user?: string | undefined;
  /** Service and method: `Auth/RoleAdd`. */
  readonly method: string;
  readonly request: LoggedFields;
  readonly callUs: number;
  /** Absent: there was no response. */
  readonly returnUs?: number | undefined;
  readonly outcome: CallOutcome;
}

const timeUs = z.int().min(0);
const fields = z.record(z.string(), z.unknown());

/** The schema of one call in a run record. */
export const loggedCallSchema = z.strictObject({
  client: z.int().min(0),
  user: z.string().optional(),
  method: z.string(),
  request: fields,
  callUs: timeUs,
  returnUs: timeUs.optional(),
  outcome: z.discriminatedUnion('kind', [
    z.strictObject({kind: z.literal('ok'), response: fields, member: z.string().optional()}),
    z.strictObject({kind: z.literal('error'), error: z.string(), effect: z.enum(['none', 'unknown'])}),
    z.strictObject({kind: z.literal('open')}),
  ]),
});

/** The requests for keys of both APIs, as the statistics of a run count them. Long polls are watches, and are not counted. */
export function operationCounts(operations: readonly Operation[], calls: readonly LoggedCall[] = []) {
  const ofV2 = calls.filter(({method, request}) => method.startsWith('V2/') && request['wait'] === undefined);
  const outcomes = [...operations.map(({outcome}) => outcome), ...ofV2.map(({outcome}) => v2Outcome(outcome))];
  return {
    operationCount: outcomes.length,
    operationOkCount: outcomes.filter(({kind}) => kind === 'ok').length,
    operationUnknownCount: outcomes.filter(
      (one) => one.kind === 'open' || (one.kind === 'error' && one.effect === 'unknown'),
    ).length,
  };
}

/** A missing key and a failed condition are results, as in the v3 API. */
const V2_RESULTS: readonly number[] = [200, 201, 404, 412];

/** The v2 API reports its errors as responses. After an error of the server, a write may still take effect. */
function v2Outcome(outcome: CallOutcome): CallOutcome {
  if (outcome.kind !== 'ok') return outcome;
  const status = Number(outcome.response['status']);
  return V2_RESULTS.includes(status)
    ? outcome
    : {kind: 'error', error: `${status}`, effect: status >= 500 ? 'unknown' : 'none'};
}
