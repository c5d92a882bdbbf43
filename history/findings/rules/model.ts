// history/findings/rules/model.ts: the rules for what a binary does differently from the model of its release. Such findings are the
// `differences` of a run, which do not change its verdict. Where etcd's documentation decides, there is a violation too.
import {type Names, rule, withDetail} from '../rule.ts';

/** `expectation` names the call or the part of the state, and the field. It has nothing that was drawn, so it groups differences. */
type Differing = Names<'member' | 'release' | 'expectation' | 'got' | 'expected'>;

const differs = <Facts>(what: (facts: Facts & Differing) => string) =>
  rule(
    'model',
    (facts: Facts & Differing) =>
      `${facts.member} behaves differently from the model of ${facts.release}: ${what(facts)} ${facts.got}, but the model has ${facts.expected}`,
  );

/** `call`: the method with its request. `field`: where the responses differ. */
type OfCall = Names<'member' | 'call' | 'field' | 'got' | 'expected'>;

const ofApi = (say: (facts: OfCall) => string) => rule('api-reference', say);

/** When the database of a member was read. */
const DATABASE_MOMENTS = {
  start: 'before its restart',
  stall: 'at the end of a stall',
  commit: 'after a commit',
  defragmentation: 'after a defragmentation',
  snapshot: 'after a received snapshot',
  end: 'at the end of the run',
} as const;

export type DatabaseMoment = keyof typeof DATABASE_MOMENTS;

export const MODEL_RULES = {
  /** It loops, which can also be a limit of the supervisor. So only a baseline that starts makes this a regression. */
  'start-hangs': rule('model', ({member}: Names<'member' | 'expectation'>) => `${member} hangs at its start`),
  'response-differs': differs<Names<'call' | 'field'>>(({call, field}) => `in the response to ${call}, ${field} is`),
  'events-differ': differs<Names<'call' | 'field'>>(({call, field}) => `in the events of ${call}, ${field} is`),
  'stored-state-differs': differs<Names<'part'> & {readonly appliedIndex: number; readonly moment: DatabaseMoment}>(
    ({part, appliedIndex, moment}) =>
      `${DATABASE_MOMENTS[moment]}, its database has the consistent index ${appliedIndex}, and ${part} is`,
  ),
  'request-not-rejected': ofApi(
    ({member, call, expected}) =>
      `${member} has executed ${call}, but after the committed entries it must fail with ${expected}`,
  ),
  'request-wrongly-rejected': ofApi(
    ({member, call, got}) =>
      `${member} has rejected ${call} with ${got}, but after the committed entries it must succeed`,
  ),
  'answer-against-flag': withDetail(
    rule(
      'api-reference',
      ({member, rpc, got, flag, value}: Names<'member' | 'rpc' | 'got' | 'flag' | 'value'>) =>
        `${member} has answered ${rpc} with "${got}", which --${flag}=${value} does not allow for that request`,
    ),
    ({flag}) => `--${flag}`,
  ),
  'response-against-api': ofApi(
    ({member, call, field, got, expected}) =>
      `in the response of ${member} to ${call}, ${field} is ${got}, but the committed entries give ${expected}`,
  ),
  'events-against-api': ofApi(
    ({member, call, field, got, expected}) =>
      `in the events that ${member} has sent for ${call}, ${field} is ${got}, but the committed entries give ${expected}`,
  ),
};
