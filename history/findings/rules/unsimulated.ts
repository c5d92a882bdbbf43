// history/findings/rules/unsimulated.ts: the rule for what real etcd serves and the model does not.
import {rule} from '../rule.ts';

export const UNSIMULATED_RULES = {
  'not-simulated': rule(
    'not-simulated',
    ({request, part}: {readonly request: string; readonly part: string}) =>
      `${request}: etcdsim does not simulate ${part}; run the case on real servers with --etcd`,
    'unknown',
  ),
};
