// server-core/server/request-lines.ts: what a member logs about a request that it has applied: alarms, requests that were slow, and those that failed.
// etcd: applierV3backend.Apply and Alarm, warnOfExpensiveRequest, warnOfFailedRequest, InternalRaftStringer.
// Not modelled: the sizes in the field `response`.
import {formatId} from '../../base/ids.ts';
import type {InternalRaftRequest, RaftRequestBody} from '../etcdserverpb/raft-request.ts';
import {requestIdOf} from '../etcdserverpb/raft-request.ts';
import type {Compare, RequestOp} from '../etcdserverpb/types.ts';
import {isSince} from '../release/release.ts';
import type {Answer} from '../rpctypes/error.ts';
import {isRpcError} from '../rpctypes/error.ts';
import {ERR_COMPACTED, ownText} from '../rpctypes/errors.ts';
import type {ServerConfig} from './config.ts';
import {compactsIndex, tookText} from './log-lines.ts';
import type {LogLine} from './member-log.ts';

/** First releases that log slow requests, and failed ones. */
const SLOW_SINCE = ['3.2.23', '3.3.1', '3.4.0'] as const;
const FAILED_SINCE = ['3.3.21', '3.4.8', '3.5.0'] as const;

/** The lines about one applied request; `tookUs` includes the wait for the lock of the database. */
export function* requestLines(
  {release, slowApplyUs}: ServerConfig,
  request: InternalRaftRequest,
  answer: Answer<object>,
  tookUs: number,
): Generator<LogLine> {
  const {body} = request;
  if (body.kind === 'alarm' && !isRpcError(answer)) yield* alarmLines(release, body.request, answer.response);
  if (body.kind === 'compaction' && !isRpcError(answer)) yield compactsIndex(body.request.revision);
  const failed = isRpcError(answer) ? ownText(answer) : undefined;
  const [text, took] = [requestText(release, request), tookText(tookUs)];
  const caller = isSince(release, '3.6.0') ? 'txn/util.go' : 'etcdserver/util.go';
  const fields = {took, request: text, response: ''};
  const error = failed === undefined ? {} : {error: failed};
  if (tookUs > slowApplyUs && isSince(release, ...SLOW_SINCE)) {
    const result = failed === undefined ? '' : `error:${failed}`;
    yield {
      level: 'warn',
      caller,
      message: 'apply request took too long',
      fields: {took, 'expected-duration': tookText(slowApplyUs), prefix: '', request: text, response: '', ...error},
      plain: `W | etcdserver: request ${JSON.stringify(text)} with result ${JSON.stringify(result)} took too long (${took}) to execute`,
    };
  }
  if (failed === undefined || !isSince(release, ...FAILED_SINCE) || answer === ERR_COMPACTED) return;
  const plain = isSince(release, '3.4.0')
    ? `failed to apply request ${JSON.stringify(text)} with response "" took (${took}) to execute, err is ${failed}`
    : `failed to apply request,took ${took},request ${text},resp ,err is ${failed}`;
  yield {
    level: 'warn',
    caller,
    message: 'failed to apply request',
    fields: {...fields, ...error},
    plain: `W | etcdserver: ${plain}`,
  };
}

/** A unary call has taken long. Not modelled: its start, client, sizes and content. etcd: logExpensiveRequestStats. */
export function slowCall({release, slowCallUs}: ServerConfig, method: string, tookUs: number): LogLine | undefined {
  if (tookUs <= slowCallUs || !isSince(release, '3.5.0')) return undefined;
  const fields = {'time spent': tookText(tookUs), 'response type': method};
  return {level: 'warn', caller: 'v3rpc/interceptor.go', message: 'request stats', fields};
}

type AlarmBody = Extract<RaftRequestBody, {kind: 'alarm'}>['request'];

/** Nothing is logged about an alarm that was not there, and from 3.6 on about none. */
function* alarmLines(
  release: string,
  {action, alarm, memberId}: AlarmBody,
  response: {readonly alarms?: readonly unknown[]},
): Generator<LogLine> {
  if (action === 'get' || response.alarms?.length !== 1 || isSince(release, '3.6.0')) return;
  const [name, from] = [String(alarm).toUpperCase(), formatId(memberId)];
  const isRaised = action === 'activate';
  const member = from === '0' ? '' : `memberID:${decimal(from)} `;
  const plain = isRaised
    ? `W | etcdserver: alarm ${name} raised by peer ${from}`
    : `I | etcdserver: alarm disarmed action:DEACTIVATE ${member}alarm:${name} `;
  const message = isRaised ? 'alarm raised' : 'alarm disarmed';
  yield {level: 'warn', caller: 'etcdserver/apply.go', message, fields: {alarm: name, from}, plain};
}

/** The request as protobuf prints it, with sizes in place of values. */
function requestText(release: string, request: InternalRaftRequest): string {
  const is37 = isSince(release, '3.7.0');
  const {body} = request;
  const name = body.kind.replaceAll('-', '_');
  const header = `ID:${decimal(requestIdOf(request))}${is37 ? '' : ' '}`;
  switch (body.kind) {
    case 'lease-grant':
      return `header:<${header}> ${name}:<ttl:${body.request.ttl}-second id:${body.request.id}>`;
    case 'lease-revoke':
      return `header:<${header}> ${name}:<id:${body.request.id}>`;
    case 'auth-user-add':
    case 'auth-user-change-password':
      return `header:<${header}> ${name}:<name:${body.request.name}>`;
    case 'authenticate':
      return `header:<${header}> ${name}:<name:${body.request.name} simple_token:${body.request.simpleToken}>`;
    case 'put':
    case 'txn':
      return `header:<${header}> ${operationText(body)}`;
    case 'none':
      return `header:<${header}> `;
    default: {
      const fields = fieldsText(body.request);
      return is37 ? `header:{${header}} ${name}:{${fields.trim()}}` : `header:<${header}> ${name}:<${fields}> `;
    }
  }
}

/** etcd: requestOpStringer, txnRequestStringer. */
function operationText(op: RequestOp): string {
  if (op.kind === 'none') return '';
  const name = op.kind.replaceAll('-', '_');
  if (op.kind !== 'txn') return `${name}:<${fieldsText(op.request)}>`;
  const list = (ops: readonly RequestOp[]) => ops.map((one) => `request_${operationText(one)}`).join(' ');
  const compare = op.request.compare.map(compareText).join(' ');
  return `txn:<compare:<${compare}> success:<${list(op.request.success)}> failure:<${list(op.request.failure)}>>`;
}

const TEXTS: ReadonlySet<string> = new Set(['key', 'range_end', 'name', 'role', 'user', 'version', 'ver']);

/** etcd: loggableValueCompare. */
function compareText({operand, ...fields}: Compare): string {
  if (operand === undefined) return fieldsText(fields);
  const {kind, ...rest} = operand;
  const [value] = Object.values(rest);
  const name = kind === 'create' || kind === 'mod' ? `${kind}Revision` : kind;
  return fieldsText({...fields, [name]: value});
}

/** Fields that have their zero value are absent, also those with the first value of an enum. */
function fieldsText(fields: object): string {
  return Object.entries(fields)
    .map(([field, value]) => {
      const name = field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
      if (!value || /^0+$/.test(String(value))) return '';
      if (name === 'value') return `value_size:${String(value).length} `;
      if (name === 'lease') return `lease:${decimal(String(value))} `;
      if (typeof value === 'object') return `${name}:<${fieldsText(value)}> `;
      if (typeof value !== 'string') return `${name}:${value} `;
      if (TEXTS.has(name)) return `${name}:${JSON.stringify(value)} `;
      return /^(none|get|equal|version|key)$/.test(value) ? '' : `${name}:${value.toUpperCase().replaceAll('-', '_')} `;
    })
    .join('');
}

const decimal = (id: string): string => BigInt(`0x${id}`).toString();
