// sim/linux/testing/unknown-code.ts: all that the supervisor cannot patch or decode in a program.

import type {GoTable} from '../executable/go-table.ts';
import {unrecognisedParts} from '../go-runtime/go-support.ts';

/** Names of parts and of functions. The release is left out, so that a release candidate can be tried. */
export function unknownCodeIn(table: GoTable): string[] {
  const compiled = table.functions.filter((one) => table.filesOf(one)[0]?.endsWith('.go'));
  if (compiled.length === 0) throw new Error('the files of the functions cannot be read');
  return [
    ...unrecognisedParts(table).filter((part) => part !== 'go-release'),
    ...compiled.filter((one) => table.instructionsOf(one) === undefined).map(({name}) => name),
  ];
}
