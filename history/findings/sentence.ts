// history/findings/sentence.ts: the one place at which a finding gets its words.
import type {Rule} from './rule.ts';

export const sentenceOf = <Facts>({say}: Pick<Rule<Facts>, 'say'>, facts: Facts): string => say(facts);
