// runs/baseline/runs/side-by-side.ts: the first difference of two views, field by field.
import {isDeepStrictEqual} from 'node:util';
import type {Mismatch} from '../../../cluster/evidence/specification/first-difference.ts';
import type {Received, RunView} from '../../../cluster/evidence/specification/run-view.ts';
import type {StoredPart} from '../../../cluster/evidence/specification/stored-state.ts';
import {show} from '../../../history/findings/rules/audit.ts';
import type {FieldRow, ShownDifference} from '../../../reports/baseline/baseline-page.ts';
import {exactSeconds} from '../../../reports/format.ts';
import {decodeKeyValue} from '../../../server-core/etcdserverpb/kv-codec.ts';
import {isTombstoneKey, mainOf} from '../../../server-core/mvcc/revision.ts';
import {mismatchOf, type PairDifference, resultOf, subjectOf, type Views} from './first-difference.ts';

type Fields = ReadonlyMap<string, string>;

const ROWS_MAX = 18;
/** An audit sends a few more requests after a wrong result. */
const LAST_RESPONSES = 12;
const RESULT = 'the result';
/** Protobuf does not tell these from a field that is absent. */
const DEFAULTS: readonly (string | undefined)[] = [undefined, '""', '0', 'false', '"0000000000000000"'];

/** They are worth a row only if they differ. */
const IDS: readonly string[] = ['header.clusterId', 'header.memberId'];

/** The values in it, by paths like those of a Mismatch. */
function fieldsOf(value: unknown, path = ''): [string, string][] {
  if (value === undefined) return [];
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [[path, show(value)]];
  return Object.entries(value).flatMap(([name, inner]) =>
    fieldsOf(inner, Array.isArray(value) ? `${path}[${name}]` : path === '' ? name : `${path}.${name}`),
  );
}

/** A member can send several messages in one microsecond, so the field must fit too. */
function responsesOf(views: Views, {member, atUs, field}: PairDifference): (Received | undefined)[] | undefined {
  return views
    .flatMap(({received}) => received.filter((one) => one.member === member && one.atUs === atUs))
    .map(({id}) => views.map(({received}) => received.find((one) => one.id === id)))
    .find(([own, other]) => mismatchOf(own, other)?.field === field);
}

function responseFields(received: Received | undefined, {options: {untilUs}}: RunView): Fields {
  const missing = `no response${untilUs === undefined ? '' : ` up to ${exactSeconds(untilUs)}`}`;
  const {outcome, content} = received === undefined ? {outcome: missing, content: undefined} : resultOf(received);
  return new Map([[RESULT, outcome], ...fieldsOf(content)]);
}

/** The revision, or the table, that the field belongs to. */
function storedFields({stored}: RunView, {member, atUs, field}: PairDifference): Fields {
  const state = stored.find((one) => one.member === member && one.atUs === atUs)?.state;
  const [path = '', part, revision] = /^(revisions)\[(\d+)\]|^\w+/.exec(field) ?? [];
  if (part === undefined) return new Map(fieldsOf(state?.parts[path as StoredPart], path));
  const changes = [...(state?.revisions ?? [])]
    .filter(([key]) => mainOf(key) === Number(revision))
    .map(([key, value]) => (isTombstoneKey(key) ? {deleted: decodeKeyValue(value).key} : decodeKeyValue(value)));
  return new Map(fieldsOf(changes.length === 1 ? changes[0] : changes, path));
}

function rowsOf([own, baseline]: readonly Fields[]): FieldRow[] {
  // Next to an error, every field of a response would be marked.
  const hasOneResult = own?.get(RESULT) === baseline?.get(RESULT);
  return [...new Set([...(own?.keys() ?? []), ...(baseline?.keys() ?? [])])]
    .map((field) => ({field, own: own?.get(field), baseline: baseline?.get(field)}))
    .filter((row) => !DEFAULTS.includes(row.own) || !DEFAULTS.includes(row.baseline))
    .filter((row) => !IDS.includes(row.field) || (hasOneResult && row.own !== row.baseline))
    .map((row) => ({...row, isMarked: row.own !== row.baseline && (hasOneResult || row.field === RESULT)}));
}

/** Of a long response, it has the fields around the first one that differs. */
function rowsAround(
  fields: readonly Fields[],
  {field, got, expected}: Mismatch,
): Pick<ShownDifference, 'rows' | 'omittedCount'> {
  const found = rowsOf(fields);
  const all = found.some(({isMarked}) => isMarked) ? found : [{field, own: got, baseline: expected, isMarked: true}];
  const first = all.findIndex(({isMarked}) => isMarked);
  const from = Math.max(0, Math.min(first - ROWS_MAX / 2, all.length - ROWS_MAX));
  const rows = all.slice(from, from + ROWS_MAX);
  return {rows, omittedCount: all.length - rows.length};
}

export function sideBySide(views: Views, difference: PairDifference): ShownDifference {
  const {subject, member, atUs, sinceUs, field} = difference;
  const responses = responsesOf(views, difference);
  const fields = views.map((view, at) =>
    responses ? responseFields(responses[at], view) : storedFields(view, difference),
  );
  const sentUs = responses?.some((one) => one?.isOfStream === false) ? sinceUs : undefined;
  return {subject, member, sentUs, atUs, field, ...rowsAround(fields, difference)};
}

/** The response of the baseline to the same request. If that was sent several times, to the same one of them. */
function twinOf(one: Received, views: Views): Received | undefined {
  const isSame = ({member, method, request}: Received): boolean =>
    member === one.member && method === one.method && isDeepStrictEqual(request, one.request);
  const [own, baseline] = views.map(({received}) => received.filter(isSame));
  return baseline?.[own?.indexOf(one) ?? -1];
}

/**
 * For builds that have parted in timing: one of the last responses before the failure that the baseline gives otherwise.
 * Another outcome says most, and the earliest is nearest to the cause. Other contents can follow from the timing.
 */
export function answersAtFailure(views: Views, failureUs: number): ShownDifference | undefined {
  const last = views[0].received.filter(({atUs}) => atUs <= failureUs).slice(-LAST_RESPONSES);
  const pairs = last.flatMap((own) => {
    const twin = twinOf(own, views);
    const found = twin && mismatchOf(own, twin);
    return found === undefined ? [] : [{own, twin, found}];
  });
  const pair = pairs.find(({found}) => found.field === RESULT) ?? pairs.at(-1);
  if (pair === undefined) return undefined;
  const {own, twin, found} = pair;
  const rows = rowsAround([responseFields(own, views[0]), responseFields(twin, views[1])], found);
  return {subject: subjectOf(own), member: own.member, atUs: own.atUs, field: found.field, ...rows};
}
