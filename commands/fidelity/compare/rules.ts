// commands/fidelity/compare/rules.ts: all rules of the comparison as plain data: what is not compared directly, what is waited for,
// and what is never sent, each with its reason. Text and JSON of the command are generated from this object.
import {EXCLUSIONS, type LeftOut} from '../../../cluster/protocol/generator/exclusions.ts';
import {UNEQUAL, UNEQUAL_VALUES} from './comparison-rules.ts';
import {LOOKED_FOR, WAITS} from './settle-waits.ts';
import {V2_UNEQUAL} from './v2.ts';

export interface Rules {
  /** Fields that may differ between two correct clusters; rpc * means all. */
  readonly unequal: readonly {readonly rpc: string; readonly field: string; readonly reason: string}[];
  /** Values that may differ in any field. */
  readonly unequalValues: readonly string[];
  /** Operations that wait until this number of milliseconds has passed. */
  readonly waits: readonly {readonly what: string; readonly ms: number; readonly reason: string}[];
  /** Conditions that must hold before the sequence continues. */
  readonly lookedFor: readonly string[];
  /** Requests that no sequence contains. */
  readonly leftOut: readonly LeftOut[];
}

export const RULES: Rules = {
  unequal: UNEQUAL.map(({rpc, field, reason}) => ({rpc, field: field.join('.'), reason})),
  unequalValues: [...UNEQUAL_VALUES, ...V2_UNEQUAL],
  waits: WAITS.map(({what, ms, reason}) => ({what, ms, reason})),
  lookedFor: LOOKED_FOR,
  leftOut: EXCLUSIONS,
};

/** The rules as text, one per line. */
export function rulesLines({unequal, unequalValues, waits, lookedFor, leftOut}: Rules): string[] {
  return [
    'Not compared directly:',
    ...unequal.map(({rpc, field, reason}) => `  ${rpc === '*' ? 'all' : rpc} ${field}: ${reason}`),
    ...unequalValues.map((rule) => `  ${rule}`),
    'Waited for:',
    ...waits.map(({what, ms, reason}) => `  ${what}: ${ms} ms: ${reason}`),
    ...lookedFor.map((rule) => `  ${rule}`),
    'Never sent:',
    ...leftOut.map(({what, reason}) => `  ${what}: ${reason}`),
  ];
}
