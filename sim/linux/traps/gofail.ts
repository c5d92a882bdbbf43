// sim/linux/traps/gofail.ts: failpoints of a program that was built with go.etcd.io/gofail. Each is set to the action `print`,
// so the thread that reaches it makes a system call. There, it acts as a failpoint of the model does.

const PRINTED = /^failpoint print: (\S+)\n$/;

export const isBuiltWithGofail = (file: Buffer): boolean => file.includes('gofail/runtime.(*Failpoint).Acquire');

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
