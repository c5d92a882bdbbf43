// deployment/examination/sides/rules.ts: whose data survives if the members differ. docs/outages.md states the same three rules.
//   1. The side that provably has every write of the others.
//   2. Otherwise, the side of a majority.
//   3. Otherwise, none until the user chooses.
import {assert} from '../../../base/assert.ts';
import type {SideRule} from '../../../reports/recover/recovery-answer.ts';
import {quorumOf} from '../stored/acknowledged.ts';
import type {Comparison} from './comparison.ts';
import {wasReplaced} from './present-members.ts';
import type {Side} from './sides.ts';

export interface Decision {
  readonly rule: SideRule;
  /** Undefined if the rule is `open`. */
  readonly kept: Side | undefined;
  /** The sides whose writes count as those of the cluster, with the kept one. The others are apart, or damaged. */
  readonly counted: readonly Side[];
}

export interface ComparedSides {
  readonly sides: readonly Side[];
  readonly voterCount: number;
  readonly comparison: Comparison;
}

export const hasDatabase = ({bases}: Side): boolean => bases.length > 0;
export const canBeChosen = (side: Side): boolean => hasDatabase(side) && !side.isDamaged;

/** Files of no present member count only if the members have no database, or have nothing that those files lack. */
function countedAmong({sides, comparison}: ComparedSides): Side[] {
  const sound = sides.filter(({isDamaged}) => !isDamaged);
  const ofMembers = sound.filter(({isApart}) => !isApart);
  if (!ofMembers.some(hasDatabase)) return sound.length > 0 ? sound : [...sides];
  const isAheadOf = (side: Side, member: Side): boolean =>
    side.state !== member.state && comparison.hasEveryWrite(side, member) && comparison.ownKeyCount(side, member) > 0;
  const ahead = sound
    .filter((side) => side.isApart && hasDatabase(side) && !side.inputs.every(wasReplaced))
    .filter((side) => ofMembers.every((member) => isAheadOf(side, member)));
  return [...ofMembers, ...ahead];
}

/** Among sides with the same writes, fewer members are replaced, and then no revision repeats. */
const byLeastChange = (a: Side, b: Side): number =>
  b.voteCount - a.voteCount || b.directories.length - a.directories.length || b.contents.revision - a.contents.revision;

export function decide(compared: ComparedSides): Decision {
  const {comparison, voterCount} = compared;
  const counted = countedAmong(compared);
  const eligible = counted.some(hasDatabase) ? counted.filter(hasDatabase) : counted.slice(0, 1);
  const complete = eligible
    .toSorted(byLeastChange)
    .find((side) => counted.every((other) => comparison.hasEveryWrite(side, other)));
  if (complete !== undefined) return {rule: 'every-write', kept: complete, counted};
  const [majority, second] = eligible.filter(({voteCount}) => voteCount >= quorumOf(voterCount));
  // Copies of one member with different databases have a vote each.
  if (majority !== undefined && second === undefined && !counted.some(({isApart}) => isApart))
    return {rule: 'majority', kept: majority, counted};
  return eligible.length === 1
    ? {rule: 'only-database', kept: eligible[0], counted}
    : {rule: 'open', kept: undefined, counted};
}

/** The user's choice overrules all three rules. */
export function withChoice(decision: Decision, side: Side | undefined): Decision {
  if (side === undefined || side === decision.kept) return decision;
  assert(canBeChosen(side), 'only a side with a sound database can be chosen');
  return {rule: 'chosen', kept: side, counted: [...new Set([...decision.counted, side])]};
}
