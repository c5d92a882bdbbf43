// history/findings/because.ts: a finding whose reason is another one, which is no violation by itself.
import type {Finding} from './finding.ts';

/** The finding with the rule of its reason, and with both messages. */
export const because = (finding: Finding, reason: Pick<Finding, 'rule' | 'message'>): Finding => ({
  ...finding,
  because: reason.rule,
  message: `${finding.message}; ${reason.message}`,
});
