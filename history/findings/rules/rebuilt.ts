// history/findings/rules/rebuilt.ts: the rules for the state that a member rebuilds from its files, from a received snapshot or in a copy of its database.
import {type Names, type Numbers, rule, withDetail} from '../rule.ts';

const OCCASIONS = {
  start: 'after its start',
  replay: 'after its start and the replay of its log',
  'old-entry': 'while it replays its log',
  snapshot: 'after it has installed a snapshot',
  'own-snapshot': 'when it saves a snapshot',
  'before-defragmentation': 'when it begins a defragmentation',
  defragmentation: 'after a defragmentation',
  restore: 'after a restore',
} as const;

/** When a state is compared. */
export type Occasion = keyof typeof OCCASIONS;

type Rebuilt = Names<'member' | 'part'> & {readonly occasion: Occasion};

/** `own`: what only the member has. `due`: what only the source has, such as 'its database'. */
type Unlike = Rebuilt & Names<'source'> & {readonly own: readonly string[]; readonly due: readonly string[]};

const LISTED_MAX = 3;

const some = (things: readonly string[]): string =>
  things.slice(0, LISTED_MAX).join(', ') +
  (things.length > LISTED_MAX ? ` and ${things.length - LISTED_MAX} more` : '');

function unlike({member, source, own, due}: Unlike): string {
  if (own.length === 0) return `${member} lacks ${some(due)}, which ${source} has`;
  return `${member} has ${some(own)}, but ${source} ${due.length === 0 ? 'does not' : `has ${some(due)}`}`;
}

const partAndOccasion = ({part, occasion}: Rebuilt): string => `${part} at ${occasion}`;

export const REBUILT_RULES = {
  'rebuilt-state-differs': withDetail(
    rule('rebuilt-state', (facts: Unlike) => `${OCCASIONS[facts.occasion]}, ${unlike(facts)}`),
    partAndOccasion,
  ),
  'replaced-database-in-use': withDetail(
    rule(
      'rebuilt-state',
      ({occasion, member, part}: Rebuilt) =>
        `${OCCASIONS[occasion]}, ${member} still uses the replaced database for its ${part}`,
    ),
    partAndOccasion,
  ),
  'snapshot-ahead-of-database': rule(
    'rebuilt-state',
    ({member, index, storedIndex}: Names<'member'> & Numbers<'index' | 'storedIndex'>) =>
      `${member} saves a snapshot at index ${index}, but has committed its database only up to index ${storedIndex}; if it crashes now, it cannot start again`,
  ),
};

export type RebuiltRule = keyof typeof REBUILT_RULES;
