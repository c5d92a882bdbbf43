// commands/fidelity/compare/v2.ts: requests of the v2 API in both clusters: whole responses with their headers, and watches, whose responses stay
// open. What may differ: see V2_UNEQUAL.

import {
  type Bindings,
  type Fields,
  fieldsOf,
  nameId,
  resolve,
  textOf,
} from '../../../cluster/protocol/generator/bindings.ts';
import type {SingleOp, V2Op} from '../../../cluster/protocol/generator/call-sequence.ts';
import type {Plain} from '../../../cluster/protocol/generator/codec.ts';
import type {HttpExchange} from '../../../cluster/protocol/wire/http-exchange.ts';
import {addDifference, compareSides} from './answers.ts';
import {firstMismatch, rename} from './comparison-rules.ts';
import {bothSides, type Run, type Short, type Side} from './run.ts';

/** How long a response may take: longer than a request in the server. */
const RESPONSE_MS_MAX = 9_000;
const LOOK_MS = 2;

/** Fields of the v2 API that differ between correct clusters. */
export const V2_UNEQUAL: readonly string[] = [
  'X-Raft-Index and X-Raft-Term depend on elections and on entries of the server itself; compared: they are above zero',
  'expiration and ttl depend on the clock; compared: whether the key has them, and whether ttl is above zero',
  'a list that was not requested as sorted has the order of a Go map',
  '/v2/stats/self and /v2/stats/leader: times, rates and counts of messages; compared: the names of the fields',
];

/** Sends the request to both clusters, and compares the responses; one with a slot stays open. */
export async function doV2(run: Run, op: V2Op, index: number): Promise<void> {
  const ends = await bothSides(run, (side) => begin(run, op, side));
  const [left, right] = ends;
  if (left === undefined || right === undefined) {
    const outcomes = ends.map((end) => (end === undefined ? 'no connection' : 'sent'));
    return compareSides(run, index, op, [outcomes[0], outcomes[1]]);
  }
  const heads = await bothSides(run, async ({world}) => {
    const end = world === run.sides[0].world ? left : right;
    const isComplete = (): boolean => (op.slot === undefined ? end.ended.ready() : end.head !== undefined);
    for (let waitedMs = 0; !isComplete() && waitedMs < RESPONSE_MS_MAX; waitedMs += LOOK_MS) await world.sleep(LOOK_MS);
    return headOf(end);
  });
  const known = Number(left.head?.headers['x-etcd-index'] ?? 0);
  run.shared.v2Index = Math.max(run.shared.v2Index, known);
  if (op.method === 'POST' && op.path === '/v2/members')
    for (const [side, end] of [left, right].entries()) bindAdded(run.sides[side as 0 | 1].bindings, end.body);
  if (op.slot === undefined) {
    const bodies = [left, right].map((end, side) => bodyOf(run, op, end.body, side as 0 | 1));
    return compareSides(run, index, op, [
      {...heads[0], body: bodies[0] ?? ''},
      {...heads[1], body: bodies[1] ?? ''},
    ]);
  }
  compareSides(run, index, op, heads);
  run.exchanges.set(op.slot, {op, ends: [left, right], compared: 0});
}

async function begin(run: Run, op: V2Op, {bindings, world}: Side): Promise<HttpExchange | undefined> {
  const request = fieldsOf(resolve(op.content as Plain, bindings, run.shared, world)) ?? {};
  const form = Object.entries(fieldsOf(request['form']) ?? {}).map(
    ([name, value]) => `${encodeURIComponent(name)}=${encodeURIComponent(String(value))}`,
  );
  const id = request['id'] === undefined ? '' : `/${BigInt(textOf(request['id'])).toString(16)}`;
  const isInBody = op.method === 'PUT' || op.method === 'POST';
  const hasJson = request['json'] !== undefined;
  const query = hasJson || isInBody || form.length === 0 ? '' : `?${form.join('&')}`;
  const type = hasJson ? 'application/json' : 'application/x-www-form-urlencoded';
  const headers = {
    ...(isInBody ? {'content-type': type} : {}),
    ...(op.user === undefined ? {} : {authorization: `Basic ${Buffer.from(op.user).toString('base64')}`}),
  };
  const body = hasJson ? JSON.stringify(request['json']) : isInBody ? form.join('&') : '';
  return world.openHttp(op.member, {method: op.method, target: `${encodeURI(op.path)}${id}${query}`, headers, body});
}

/** Later requests refer to the member of slot 0. Its id depends on the clock. */
function bindAdded(bindings: Bindings, body: string): void {
  const [, id] = /^\{"id":"([0-9a-f]+)"/.exec(body) ?? [];
  if (id === undefined) return;
  bindings.added.set(0, BigInt(`0x${id}`).toString());
  nameId(bindings, BigInt(`0x${id}`).toString(), `<added member ${++bindings.addedCount}>`);
}

const ABOVE_ZERO = '<above zero>';

function headOf({head}: HttpExchange): Fields {
  if (head === undefined) return {status: 'no response in time'};
  // Those of real members are without it.
  const {'x-content-type-options': _options, ...headers} = head.headers;
  const shown = Object.entries(headers).map(([name, value]): [string, Plain] => [
    name,
    name.startsWith('x-raft-') && Number(value) > 0 ? ABOVE_ZERO : value,
  ]);
  return {status: head.status, ...Object.fromEntries(shown)};
}

/** A body, or a line of one, without what may differ. */
function bodyOf(run: Run, {path, content}: V2Op, text: string, side: 0 | 1): Plain {
  let body: Plain;
  try {
    body = JSON.parse(text) as Plain;
  } catch {
    return rename(text, run.sides[side].bindings);
  }
  if (/^\/v2\/stats\/(self|leader)/.test(path)) return fieldNames(body);
  const isSorted = content.form?.['sorted'] === 'true';
  return withoutClock(rename(body, run.sides[side].bindings), isSorted);
}

/** Rates are there only while there is traffic. */
const fieldNames = (value: Plain): Plain => {
  const fields = fieldsOf(value);
  if (fields === undefined) return typeof value;
  const names = Object.keys(fields).filter((name) => !name.endsWith('Rate'));
  return Object.fromEntries(names.map((name) => [name, fieldNames(fields[name] ?? null)]));
};

function withoutClock(value: Plain, isSorted: boolean): Plain {
  if (Array.isArray(value)) {
    const items = value.map((item) => withoutClock(item, isSorted));
    return isSorted ? items : items.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
  }
  const fields = fieldsOf(value);
  if (fields === undefined) return value;
  return Object.fromEntries(
    Object.entries(fields).map(([name, field]) => [
      name,
      name === 'expiration' ? '<a time>' : name === 'ttl' ? Math.sign(Number(field)) : withoutClock(field, isSorted),
    ]),
  );
}

/** Ends an open response; does nothing if there is none. */
export function cancelV2(run: Run, slot: number): void {
  for (const end of run.exchanges.get(slot)?.ends ?? []) end.cancel();
  run.exchanges.delete(slot);
}

/** Compares what open responses have delivered since the last time. */
export function compareOpenV2(run: Run, op: SingleOp, index: number): Short | undefined {
  for (const [slot, pair] of run.exchanges) {
    const [left, right] = pair.ends;
    const linesOf = ({body}: HttpExchange): string[] => body.split('\n').slice(0, -1);
    const [a, b] = [linesOf(left), linesOf(right)];
    const differ = (field: string, before: Plain | undefined, after: Plain | undefined): void => {
      cancelV2(run, slot);
      addDifference(run, index, `${pair.op.method} /v2/keys, open`, pair.op, `${field}, after ${op.op}`, before, after);
    };
    for (; pair.compared < Math.min(a.length, b.length); pair.compared++) {
      const [one, other] = [a, b].map((lines, side) => bodyOf(run, pair.op, lines[pair.compared] ?? '', side as 0 | 1));
      const mismatch = firstMismatch(one, other);
      if (mismatch === undefined) continue;
      differ(`event ${pair.compared}: ${mismatch.path}`, mismatch.left, mismatch.right);
      return undefined;
    }
    if (a.length !== b.length) {
      const report = (): void => differ(`event ${pair.compared}`, a[pair.compared], b[pair.compared]);
      return {side: a.length < b.length ? 0 : 1, report};
    }
    const ended = [left, right].map((end) => end.ended.ready());
    if (ended[0] !== ended[1]) {
      const report = (): void => differ('end', ended[0], ended[1]);
      return {side: ended[0] === true ? 1 : 0, report};
    }
    if (ended[0] === true) run.exchanges.delete(slot);
  }
  return undefined;
}
