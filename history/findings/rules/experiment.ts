// history/findings/rules/experiment.ts: the rules for outcomes of experiments that other experiments have ruled out.
import {type Names, rule} from '../rule.ts';

/**
 * `what`: the actions and their outcome. `otherwise`: what the other experiments have shown. `expectation` names the
 * function with the hold, or else the response and its field, so it groups findings. Their `detail` has what that
 * leaves open: the response and its field after a hold, and how a request has ended.
 */
type Unexpected = Names<'what' | 'otherwise' | 'expectation'>;

const say = ({what, otherwise}: Unexpected): string => `${what} ${otherwise}`;

export const EXPERIMENT_RULES = {
  'experiments-not-made': rule<object>(
    'liveness',
    () => 'no experiment was made, because the new cluster did not take a put and a compaction',
  ),
  'hold-not-met': rule<Names<'line' | 'expectation'>>(
    'baseline-outcomes',
    ({line, expectation}) =>
      `no goroutine has reached ${line} in ${expectation}, so the experiment was not made; if that line has moved, change the hold in the plan`,
    'unknown',
  ),
  /** With a hold or a fault. */
  'new-outcome': rule('baseline-outcomes', say),
  /** With neither, so the author may have meant it. */
  'changed-outcome': rule('baseline-outcomes', say),
  /** A caller without a valid token, or without any permission, whom the baseline has refused. */
  'refusal-lifted': rule('baseline-outcomes', say),
  'outcome-of-no-order': rule('sequential-outcomes', say),
};
