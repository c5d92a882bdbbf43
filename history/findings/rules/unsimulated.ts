// history/findings/rules/unsimulated.ts: the rule for what real etcd serves and the model does not.
import {rule} from '../rule.ts';

export const UNSIMULATED_RULES = {
  'not-simulated': rule(
    'not-simulated',
    ({request, part}: {readonly request: string; readonly part: string}) =>
      `${request}: etcdsim does not simulate ${part}; run the case on real servers with --real-time`,
    'unknown',
  ),
  'thread-spins': rule(
    'not-simulated',
    ({member, innermost}: {readonly member: string; readonly innermost: readonly string[]}) =>
      `a thread of ${member} loops without a system call, in ${innermost.join(' < ')}. ` +
      'It may wait for another goroutine, which gets no turn on the virtual clock; try the run with --real-time',
    'unknown',
  ),
  'unsupported-call': rule(
    'not-simulated',
    ({calls, failure}: {readonly calls: readonly string[]; readonly failure: string}) =>
      `etcdsim does not emulate ${calls.join(', ')}, which may be the reason for this failure: ${failure}; ` +
      'try the run with --real-time',
    'unknown',
  ),
};
