// runs/baseline/experiments/actions/steps.ts: the procedures of the table of situations as actions. The compiler keeps the list complete.
import type {StepKind} from '../../../../cluster/setup/steps/steps.ts';
import {HEAL} from '../../../../scenarios/search/space/moves.ts';
import {namesOf} from '../../../../scenarios/search/space/odds.ts';
import {PROCEDURES} from '../../../../scenarios/search/space/procedures.ts';
import type {Action} from './action.ts';
import {castFor, through} from './events.ts';

/** `member`: the last one if it is absent. A lone member has only the forms whose member it is, and is never removed. */
type Form = readonly [name: string, rank: Action['rank'], member?: string];

const FORMS: Readonly<Record<keyof typeof PROCEDURES, readonly [kind: StepKind, ...forms: Form[]]>> = {
  shutdown: ['restart', ['a restart of m1', 0, 'm1'], ['a restart of m2', 0, 'm2']],
  learner: ['promote', ['a new member that begins as a learner', 1]],
  'new voter': ['add', ['a new voter', 2]],
  removal: ['remove', ['the removal of m3', 1, 'm3'], ['the removal of the leader', 2, 'm1']],
  replacement: ['replace-member', ['the replacement of m3', 2, 'm3']],
  'new peer URL': ['update-peer-url', ['a new peer URL', 1]],
  'cancelled downgrade': ['downgrade', ['a downgrade that is cancelled', 2]],
  restore: ['snapshot-restore', ['a restore from a backup', 1, 'm1']],
  'forced cluster': ['force-new-cluster', ['a forced new cluster', 2, 'm1']],
  'damaged value': ['damage-value', ['a damaged value', 2, 'm3']],
};

export const stepActions = ({
  release,
  memberCount,
}: {
  readonly release: string;
  readonly memberCount: number;
}): Action[] =>
  namesOf(FORMS).flatMap((procedure) => {
    const [kind, ...forms] = FORMS[procedure];
    return forms.flatMap(([name, rank, member = `m${memberCount}`]): Action[] => {
      if (memberCount === 1 && (member !== 'm1' || kind === 'remove')) return [];
      const moves = [...through(PROCEDURES[procedure], castFor(member, release)), HEAL];
      return [
        {name, rank, kind, subjects: ['history', 'leases'], moves, ...(kind !== 'restart' && {usesUpCluster: true})},
      ];
    });
  });
