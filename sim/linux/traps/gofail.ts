// sim/linux/traps/gofail.ts: failpoints of a program that was built with go.etcd.io/gofail. Each is set to the action `print`,
// so the thread that reaches it makes a system call. There, it acts as a failpoint of the model does.

import {tableOf} from '../executable/go-table.ts';
import {symbolsIn} from '../executable/go-variables.ts';

const PRINTED = /^failpoint print: (\S+)\n$/;

export const isBuiltWithGofail = (file: Buffer): boolean => file.includes('gofail/runtime.(*Failpoint).Acquire');

const known = new Map<string, readonly string[]>();

/** gofail makes a global variable for each. A stripped program has none. */
export const failpointsOf = (path: string): readonly string[] =>
  known.getOrInsertComputed(path, () => {
    const table = tableOf(path);
    const names = table === undefined ? [] : symbolsIn(table, '.bss').map(({fullName}) => fullName);
    return names.flatMap((name) => /\.__fp_(\w+)$/.exec(name)?.[1] ?? []).sort();
  });

/** The environment in which the program reports these failpoints. Terms of the user come last, and so replace ours. */
export function withReportedFailpoints(
  variables: Readonly<Record<string, string>>,
  names: readonly string[],
): Readonly<Record<string, string>> {
  if (names.length === 0) return variables;
  const {GOFAIL_FAILPOINTS: given} = variables;
  const terms = [...names.map((name) => `${name}=print`), ...(given === undefined ? [] : [given])];
  return {...variables, GOFAIL_FAILPOINTS: terms.join(';')};
}

/** The failpoint that this output reports; undefined: it is ordinary output. */
export const failpointIn = (text: string): string | undefined => PRINTED.exec(text)?.[1];
