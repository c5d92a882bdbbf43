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

export const MODEL_RULES = {
  /** `call`: the method with its request. `field`: where the responses differ. */
  'response-differs': differs<Names<'call' | 'field'>>(({call, field}) => `in the response to ${call}, ${field} is`),
  'events-differ': differs<Names<'call' | 'field'>>(({call, field}) => `in the events of ${call}, ${field} is`),
  'stored-state-differs': differs<Names<'part'> & {readonly appliedIndex: number}>(
    ({part, appliedIndex}) => `in its database at index ${appliedIndex}, ${part} is`,
  ),
};
