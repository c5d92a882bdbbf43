// cluster/engines/binary/missing-symbols.ts: the names of history/etcd-symbols.ts that a build does not have.

import {
  CLIENT_HANDLERS,
  type EtcdSymbol,
  GATEWAY_HANDLER,
  HANDLERS,
  SYMBOLS,
  type SymbolUse,
} from '../../../history/etcd-symbols.ts';
import {plainFunctionName} from '../../../history/findings/crash-site.ts';
import type {Build} from '../../../history/overrides.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {type GoTable, shortName} from '../../../sim/linux/executable/go-table.ts';
import {integersIn} from '../../../sim/linux/executable/go-variables.ts';
import {tablesOf} from './etcd-functions.ts';

/** The table is written for this release. Older ones lack some of its parts, together with what those would explain. */
const TABLE_RELEASE = '3.7.0';

export interface MissingSymbol {
  readonly name: string;
  readonly uses: readonly SymbolUse[];
}

/** Also those of functions that exist only inlined. */
const namesIn = (table: GoTable): string[] => [...table.allNames().map(shortName), ...integersIn(table).keys()];

/** As Go would write it, where the pattern has no alternatives. */
const textOf = ({pattern}: EtcdSymbol): string => pattern.source.replaceAll(/\\b|[$^]|\\(?!w)|\?:/g, '');

function missingIn(build: Build): MissingSymbol[] {
  const tables = tablesOf(build);
  const names = tables.flatMap(namesIn);
  const hasDriver = tables.length > 1;
  const symbols = Object.values<EtcdSymbol>(SYMBOLS).filter(({isOfDriver}) => hasDriver || isOfDriver !== true);
  const plain = new Set(names.map(plainFunctionName));
  const handlers = [GATEWAY_HANDLER, ...Object.values(HANDLERS), ...(hasDriver ? Object.values(CLIENT_HANDLERS) : [])];
  return [
    ...symbols
      .filter(({pattern}) => !names.some((name) => pattern.test(name)))
      .map((one) => ({name: textOf(one), uses: one.uses})),
    ...[...new Set(handlers).difference(plain)].map((name) => ({name, uses: ['the story of a failure'] as const})),
  ];
}

const known = new Map<string, readonly MissingSymbol[]>();

/** Throws InputError if a file of the build is missing. */
export const missingSymbolsOf = (release: string, build: Build): readonly MissingSymbol[] =>
  isSince(release, TABLE_RELEASE)
    ? known.getOrInsertComputed(`${build.sha256} ${build.driver?.sha256}`, () => missingIn(build))
    : [];
