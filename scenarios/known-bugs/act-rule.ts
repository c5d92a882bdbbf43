// scenarios/known-bugs/act-rule.ts: what the act of a known bug means: its sentence, and which findings it can be about.
import type {ActSubject} from '../../base/act.ts';
import type {RuleName} from '../../history/findings/rules.ts';

/** The facts of an act as a sentence names them: 'the key "a"', 'the lease 694d…', 'the user "u"'. Without the fact: 'a key'. */
export type ActWords = Readonly<Record<'member' | 'keys' | 'lease' | 'user' | 'peer' | 'revision' | 'entry', string>> &
  Pick<ActSubject, 'how'>;

/** A subject that an act and a finding can both have. */
export type Shared = 'member' | 'key' | 'lease' | 'user';

export interface ActRule {
  /** What the member did, without the final period. */
  readonly say: (words: ActWords) => string;
  /**
   * The subjects that must be the same, if both have them. A bug that makes members differ does not list `member`, because the finding can name either
   * side; one that shifts revisions does not list `key`, because every later write shows it.
   */
  readonly same?: readonly Shared[];
  /**
   * By `how`: such acts explain only findings of these rules. symptoms.json cannot say that, because they also occur in
   * nearly every run in which another act of the bug does the harm.
   */
  readonly onlyFor?: Readonly<Record<string, readonly RuleName[]>>;
}

/** By the id of the bug. */
export type ActRules = Readonly<Record<string, ActRule>>;
