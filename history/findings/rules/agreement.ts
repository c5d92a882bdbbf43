// history/findings/rules/agreement.ts: the rules for answers that must agree with each other, and come within etcd's own timeouts.
import {SECOND_US} from '../../../base/time-units.ts';
import {type Names, type Numbers, type Rule, rule, withDetail, withTitle} from '../rule.ts';

const titled = <Facts>(
  title: string,
  say: (facts: Facts) => string,
  detail?: (facts: Facts) => string,
): Rule<Facts> => {
  const plain = rule('agreement', say);
  return withTitle(detail === undefined ? plain : withDetail(plain, detail), (found) => [title, found.detail]);
};

export const AGREEMENT_RULES = {
  'answers-disagree': titled(
    'Two answers disagree',
    ({promise, request, got, expected}: Names<'promise' | 'request' | 'got' | 'expected'>) =>
      `${promise}, but the range ${request} gave ${got} in place of ${expected}`,
    ({promise}) => promise,
  ),
  'event-before-revision': titled(
    'A member sends an event that it cannot read yet',
    (facts: Names<'member'> & Numbers<'watch' | 'revision' | 'read' | 'operation'>) =>
      `watch ${facts.watch} received an event of revision ${facts.revision} from ${facts.member}, and that member then answered operation ${facts.operation} at revision ${facts.read}`,
  ),
  'watch-outlives-permission': titled(
    'A watch outlives its permission',
    ({member, call}: Names<'member' | 'call'>) =>
      `a watch at ${member} received a write that was made a second after ${call} had taken its user's permission away`,
  ),
  'permission-not-reduced': titled(
    'A permission that was reduced still allows a write',
    ({member, count}: Names<'member'> & Numbers<'count'>) =>
      `${member} accepted a put, although each of the ${count} ranges of its user's role had been granted again for reading only`,
  ),
  'compacted-watch-remains': titled(
    'A compacted watch blocks the progress of its stream',
    ({member}: Names<'member'>) =>
      `${member} answered a progress request, but no further one after another watch of that stream had ended as compacted`,
  ),
  'permitted-wait-rejected': titled(
    'A user who may wait for a lock is refused',
    ({member, error}: Names<'member' | 'error'>) =>
      `while another user waited for another lock, ${member} failed Lock/Lock with "${error}", although its user may read and write its keys`,
  ),
  'reaction-late': titled(
    'A member waits for a silent leader beyond its timeout',
    ({member, reaction, limitUs}: Names<'member' | 'reaction'> & Numbers<'limitUs'>) =>
      `${member} did not show ${reaction} within ${limitUs / SECOND_US} s after its leader had fallen silent`,
    ({reaction}) => reaction,
  ),
  'members-differ-after-new-request': titled(
    'Members differ after a request that etcdsim does not know',
    ({part}: Names<'part'>) =>
      `the members had equal hashes before some requests with ${part}, and different ones after them`,
    ({part}) => part,
  ),
};
