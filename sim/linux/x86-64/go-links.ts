// sim/linux/x86-64/go-links.ts: finds variables through the code that reads them, since releases have no symbols, and sends
// the callers of one function to another.
import type {GoFunction, GoTable} from '../go-table.ts';
import {assemble, JUMP} from './assemble.ts';
import {decode} from './instructions.ts';

const LOAD = 0x8b;

/** Their addresses. */
export const globalsReadBy = (table: GoTable, one: GoFunction): number[] =>
  (decode(table.codeOf(one)) ?? []).flatMap(({opcode, operand, target = 0}) =>
    opcode === LOAD && operand === 'global' ? [one.address + target] : [],
  );

/** The code for the beginning of `from`. `to` must take no arguments, and both must return nothing. */
export const redirection = (from: GoFunction, to: GoFunction): Buffer =>
  assemble(from.address, [{jump: JUMP.always, to: to.address}]);
