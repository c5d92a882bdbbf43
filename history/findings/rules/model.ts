// history/findings/rules/model.ts: the rules for what a binary does differently from the model of its release. Their findings are the
// `differences` of a run, which do not change its verdict.
import {type Names, rule} from '../rule.ts';

/** `expectation` names the call or the part of the state, and the field. It has nothing that was drawn, so it groups differences. */
type Differing = Names<'member' | 'release' | 'expectation' | 'got' | 'expected'>;

const differs = <Facts>(what: (facts: Facts & Differing) => string) =>
  rule(
    'model',
    (facts: Facts & Differing) =>
      `${facts.member} behaves differently from the model of ${facts.release}: ${what(facts)} ${facts.got}, but the model has ${facts.expected}`,
  );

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
  /** `call`: the method with its request. `field`: where the responses differ. */
  'response-differs': differs<Names<'call' | 'field'>>(({call, field}) => `in the response to ${call}, ${field} is`),
  'events-differ': differs<Names<'call' | 'field'>>(({call, field}) => `in the events of ${call}, ${field} is`),
  'stored-state-differs': differs<Names<'part'> & {readonly appliedIndex: number; readonly moment: DatabaseMoment}>(
    ({part, appliedIndex, moment}) =>
      `${DATABASE_MOMENTS[moment]}, its database has the consistent index ${appliedIndex}, and ${part} is`,
  ),
};
