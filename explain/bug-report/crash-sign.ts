// explain/bug-report/crash-sign.ts: what tells one crash of a real program from another in its log.

import type {Finding} from '../../history/findings/finding.ts';

/** The line with which the report of a crash begins, as a regular expression for awk and for Go. */
export const CRASH_BEGINS = '^(panic|fatal error): |"level":"(panic|fatal)"| C [|] ';

/** Shorter words are in many messages. */
const WORDS_LENGTH_MIN = 12;

/** etcd's own words, or for an error of Go's runtime the function in which it has occurred. Undefined: it is no crash, or has neither. */
export function crashSignOf({check, rule, error = '', stack = ''}: Finding): string | undefined {
  if (check !== 'panic' && rule !== 'intermediary-exited') return undefined;
  return (error.includes('runtime error') ? undefined : constantPartOf(error)) ?? innermostFunctionIn(stack);
}

/** Numbers and paths differ between runs, logs escape quotes, and a field of the log follows in brackets. */
export function constantPartOf(error: string): string | undefined {
  const parts = error.split(/\S*[\d/"\\<>&]\S*|: | \(/).map((part) => part.trim());
  return parts.find((part) => part.length >= WORDS_LENGTH_MIN);
}

/** Of etcd or bbolt, as Go prints it. What is above the last `panic` has only passed the panic on. */
function innermostFunctionIn(stack: string): string | undefined {
  const own = stack.slice(stack.lastIndexOf('\npanic(') + 1);
  return /^go\.etcd\.io\/(?:[\w.-]+\/)*(\S+)\([^()]*\)$/m.exec(own)?.[1];
}
