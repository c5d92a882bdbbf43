// cluster/evidence/specification/first-difference.ts: the first field in which what a binary has shown differs from the model.
import {withEachField} from '../../../base/nested-fields.ts';
import {show} from '../../../history/findings/rules/audit.ts';

export interface Mismatch {
  /** Such as `kvs[2].version`. */
  readonly field: string;
  readonly got: string;
  readonly expected: string;
}

const VALUE_LENGTH_MAX = 24;

/** If a whole pair is missing or extra, its large value would only push the key and the revisions out of the message. */
function withShortValues(shown: unknown): unknown {
  return withEachField(shown, (name, one) =>
    name === 'value' && typeof one === 'string' && one.length > VALUE_LENGTH_MAX
      ? `${one.slice(0, VALUE_LENGTH_MAX)}…`
      : one,
  );
}

export const mismatch = (field: string, got: unknown, expected: unknown): Mismatch => ({
  field,
  got: show(withShortValues(got)),
  expected: show(withShortValues(expected)),
});

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** Of objects, only the fields of `got` count. Undefined: there is none. */
export function firstDifference(got: unknown, expected: unknown, path = ''): Mismatch | undefined {
  if (got === expected) return undefined;
  if (!isObject(got) || !isObject(expected)) return mismatch(path, got, expected);
  const isList = Array.isArray(got) && Array.isArray(expected);
  for (const name of Object.keys(isList && expected.length > got.length ? expected : got)) {
    if (got[name] === expected[name]) continue;
    const inner = isList ? `${path}[${name}]` : path === '' ? name : `${path}.${name}`;
    const found = firstDifference(got[name], expected[name], inner);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The same for all elements of a list and at any depth of a transaction, so that it can group differences. */
export const kindOfField = (field: string): string =>
  field.replaceAll(/\[\d+\]/g, '').replace(/^(responses\.response\.)+/, 'responses.');
