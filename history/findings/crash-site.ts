// history/findings/crash-site.ts: whether a binary has crashed or has exited on purpose, and the function in which it has
// crashed, if its last message could be that of any crash.

/** Messages of Go's runtime. Those for a lack of memory and for a deadlock are absent, because any goroutine can be the one that notices. */
const OF_RUNTIME =
  /^(?:runtime error: |interface conversion: |assignment to entry in nil map|(?:close of|send on) (?:closed|nil) channel|sync: |fatal error: (?:concurrent map|sync: |fault|stack overflow))/;

/** Code that recovers from a runtime error can put its own words before it. The number of a signal may be masked. */
const OF_OTHER_CRASHES = /runtime error: |^(?:fatal error: |SIG[A-Z]+: |signal [\d#]+$)/;

/** Has Go's runtime or a signal ended the process? False: it has logged a fatal error, or has called panic itself. */
export const isCrashMessage = (error: string): boolean => OF_RUNTIME.test(error) || OF_OTHER_CRASHES.test(error);

/** A call outside of Go's own packages, whose paths have no host name: its package and its function. */
const CALL = /^[\w-]+\.[\w.-]+\/(?:[^(]*\/)?([^/]+)\([^()]*\)$/;

/** `stack`: of the goroutine that has panicked. Returns, for example, `mvcc.store.restore`. */
export function crashSiteOf(error: string, stack: string | undefined): string | undefined {
  if (stack === undefined || !OF_RUNTIME.test(error)) return undefined;
  const lines = stack.split('\n');
  // Deferred functions that recover and panic again are above the first panic.
  const calls = lines.slice(lines.findLastIndex((line) => line.startsWith('panic(')) + 1);
  const [name] = calls.flatMap((line) => CALL.exec(line)?.[1] ?? []);
  return name && plainFunctionName(name);
}

/** Closures are numbered in the order of the source, so each has the name of the function that contains it. */
export const plainFunctionName = (name: string): string =>
  name.replaceAll(/\[\.\.\.\]|[(*)]/g, '').replace(/\.(?:func|gowrap|deferwrap)\d.*$/, '');
