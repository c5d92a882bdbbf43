// explain/bug-report/crash-sign.ts: what tells one crash of a real program from another in its log.

import type {Finding} from '../../history/findings/finding.ts';

/** The line with which the report of a crash begins, as a regular expression for awk and for Go. */
export const CRASH_BEGINS = '^(panic|fatal error): |panic serving|"level":"(panic|fatal)"';

/** The innermost function of etcd or bbolt, as Go prints it. Undefined: there is no such stack. */
export function crashSignOf({check, rule, stack = ''}: Finding): string | undefined {
  const isCrash = check === 'panic' || rule === 'intermediary-exited' || rule === 'panic-recovered';
  return isCrash ? /^go\.etcd\.io\/(?:[\w.-]+\/)*(\S+)\([^()]*\)$/m.exec(stack)?.[1] : undefined;
}
