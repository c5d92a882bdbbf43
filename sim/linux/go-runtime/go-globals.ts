// sim/linux/go-runtime/go-globals.ts: releases have no symbols, so variables of Go's runtime are found through the functions that read them.
import type {GoTable} from '../executable/go-table.ts';

/** The addresses of all variables that these functions read. */
export const globalsIn = (table: GoTable, names: readonly string[]): number[] =>
  names
    .flatMap((name) => table.named(name) ?? [])
    .flatMap((one) =>
      (table.instructionsOf(one) ?? []).flatMap(({readsGlobal, target = 0}) =>
        readsGlobal ? [one.address + target] : [],
      ),
    );
