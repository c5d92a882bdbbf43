// tools/ways-in/testing/table/row.ts: one row of the table of rules and ways.
import type {Change} from '../changes.ts';
import type {Script} from '../script.ts';

/** The five ways in, and the two other methods with which a case can watch. */
export type WayName =
  | 'steady clients'
  | 'listed requests'
  | 'cases'
  | 'cases with watchStream'
  | 'cases with watchResponses'
  | 'served clients'
  | 'Go programs';

/** For each way in which the rule cannot fail, the reason. */
export type Exceptions = Readonly<Partial<Record<WayName, string>>>;

export interface TestedRow {
  readonly script: Script;
  /** Together, they break the rule. */
  readonly changes: readonly Change[];
  readonly except?: Exceptions;
  /** Default: the model, seen from inside. Go programs always need a binary. */
  readonly needs?: 'black box' | 'binary';
}

/** A text says why the rule is not about what the clients of these ways receive. */
export type Row = TestedRow | string;

export const rowsOf =
  (script: Script, common: Pick<TestedRow, 'except' | 'needs'> = {}) =>
  (...changes: Change[]): TestedRow => ({script, changes, ...common});

/** The same reason for each of these rules. */
export const because = <Name extends string>(
  reason: string,
  rules: readonly Name[] | Readonly<Record<Name, unknown>>,
): Record<Name, string> => {
  const names: readonly string[] = Array.isArray(rules) ? rules : Object.keys(rules);
  return Object.fromEntries(names.map((name) => [name, reason])) as Record<Name, string>;
};

/** The record of such a run lists this among what it has left out, as `compactions` or `space`. */
export const NOT_SEEN_IN_BINARIES: Exceptions = {
  'Go programs': 'they need a binary, whose compactions and free space are not recorded',
};
