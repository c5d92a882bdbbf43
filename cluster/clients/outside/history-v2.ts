// cluster/clients/outside/history-v2.ts: requests of real clients and cases for keys of the v2 API. Those for plain keys are recorded as traffic records its own, for
// checkers/v2. Other writes are recorded for the check of migrations, and end the checks of the keys that they can change.
import {fromUtf8Text} from '../../../base/byte-string.ts';
import type {LoggedFields} from '../../../history/call-log.ts';
import type {HttpHead} from '../../../server-core/api/payloads.ts';
import {EscapeError, HttpForm, type HttpRequest} from '../../../server-core/v2api/http.ts';
import {type Caller, callOutcomeOf, logCall} from '../../evidence/record-call.ts';
import {recordV2Write} from '../../evidence/v2-writes.ts';
import {jsonOf} from '../../protocol/etcdctl/v2-commands.ts';
import {GIVEN_UP} from './history-calls.ts';

/** Names that JSON and URLs leave as they are. Watchers of a directory get no events of those that begin with `_`. */
const PLAIN_KEY = /^\/v2\/keys((?:\/[a-z\d][\w.:@-]*)+)(?:\?|$)/i;
/** Options that change what a request does, or what its response shows. */
const OTHER_OPTIONS = ['dir', 'refresh', 'stream', 'noValueOnSuccess'];

/** Returns what records the whole response, or that there was none. */
export function recordV2(caller: Caller, member: string, request: HttpRequest): (answer: HttpHead | undefined) => void {
  const {recorder} = caller;
  const plain = plainRequest(request);
  if (plain === undefined) {
    recorder.leftOut.add('v2-directories');
    return recordV2Write(recorder, member, request);
  }
  const logged = logCall(caller, `V2/${request.method}`, plain);
  return (answer) => {
    const shown = jsonOf(answer) as {readonly node?: Shown; readonly prevNode?: Shown} | undefined;
    if (answer === undefined || answer.status >= 500 || (answer.status < 300 && shown === undefined))
      return logged(callOutcomeOf(GIVEN_UP));
    const isDirectory = shown?.node?.dir === true || shown?.prevNode?.dir === true;
    if (isDirectory) recorder.leftOut.add('v2-directories');
    const {status, headers} = answer;
    const body = isDirectory ? {} : {...shown, node: inBytes(shown?.node), prevNode: inBytes(shown?.prevNode)};
    logged({kind: 'ok', response: {...body, status, index: Number(headers['x-etcd-index'] ?? 0)}, member});
  };
}

interface Shown {
  readonly dir?: boolean;
  readonly value?: string;
}

/** JSON has text; the history has bytes. */
const inBytes = (node: Shown | undefined): Shown | undefined =>
  node?.value === undefined ? node : {...node, value: fromUtf8Text(node.value)};

/** The fields that the checks read; undefined: they do not follow such a request. etcd: parseKeyRequest, EtcdServer.Do. */
function plainRequest(request: HttpRequest): LoggedFields | undefined {
  const key = PLAIN_KEY.exec(request.target)?.[1];
  const form = formOf(request);
  if (key === undefined || form === undefined || OTHER_OPTIONS.some((name) => form.truth(name) !== false))
    return undefined;
  const given = (...names: string[]) =>
    Object.fromEntries(names.flatMap((name) => (['', '0'].includes(form.text(name)) ? [] : [[name, form.text(name)]])));
  const flags = (...names: string[]) =>
    Object.fromEntries(names.flatMap((name) => (form.truth(name) === true ? [[name, 'true']] : [])));
  if (request.method === 'GET')
    return form.truth('wait') === true
      ? {key, ...flags('wait', 'recursive'), ...given('waitIndex')}
      : {key, ...flags('quorum')};
  const prevValue = form.text('prevValue');
  if (form.truth('recursive') !== false || /[^ -~]/.test(prevValue)) return undefined;
  const conditions = {...given('prevIndex'), ...(prevValue === '' ? {} : {prevValue})};
  if (request.method === 'DELETE') return {key, ...conditions};
  if (request.method !== 'PUT') return undefined;
  const ttl = form.text('ttl');
  const isCreation = form.has('prevExist') && form.truth('prevExist') === false;
  return {
    key,
    value: form.text('value'),
    ...(ttl === '' ? {} : {ttl}),
    ...(isCreation ? {prevExist: 'false'} : conditions),
  };
}

function formOf(request: HttpRequest): HttpForm | undefined {
  try {
    return new HttpForm(request);
  } catch (error) {
    if (error instanceof EscapeError) return undefined;
    throw error;
  }
}
