// commands/recover/losses.ts: what a recovery loses, may lose, and cannot be known to keep.
import {printable} from '../../base/printable.ts';
import {type Change, changesBetween, sizeOf, unlessEmpty} from '../../deployment/examination/stored/changes.ts';
import type {Contents} from '../../deployment/examination/stored/contents.ts';
import {revisionBumpOf} from '../../deployment/steps/steps.ts';
import {listed} from '../../reports/format.ts';
import type {Loss, TriedRecovery} from '../../reports/recover/recovery-answer.ts';
import type {Candidate} from './candidates.ts';
import {changesOfRivals, rivalsOf} from './choices.ts';
import {doubtsOf} from './doubts.ts';
import type {Outage} from './outage.ts';
import type {Reference} from './reference.ts';

export type Losses = Pick<TriedRecovery, 'loss' | 'possibleLoss' | 'uncommitted' | 'doubts' | 'revisions' | 'notes'>;

const SAVES_V2_KEYS = 'If a member still serves the keys of the v2 API, the steps save them first, and put them back.';

export const sizeOfLoss = (loss: Loss | undefined): number =>
  loss === undefined ? 0 : sizeOf(loss) + loss.unappliedCount + loss.v2KeyCount;

/** `contents`: what the recovered cluster has. */
export function lossesOf(outage: Outage, reference: Reference, candidate: Candidate, contents: Contents): Losses {
  const {log, acknowledged, listed: members, machines, release, vendor, side, decision} = outage;
  const {keptIndex, isNewCluster, method, keepsServing} = candidate;
  const known = Math.max(keptIndex, log.committedIndex);
  /** The log can go on where no database can follow it. */
  const beyond = (from: number, to: number): Change[] =>
    [...log.writes(Math.max(from, reference.lastIndex), to)].map(([key]) => [key, 'changedCount']);
  const ofOthers = changesOfRivals(outage, side);
  const loss: Loss = {
    ...changesBetween(contents, reference.at(known), {
      more: [...beyond(keptIndex, known), ...ofOthers],
      rivals: rivalsOf(outage, side).map((rival) => rival.contents),
      ignoresRevisions: decision.counted.length > 1,
    }),
    unappliedCount: log.changeCount(Math.max(keptIndex, reference.lastIndex), known),
    v2KeyCount: isNewCluster ? outage.v2KeyCount : log.v2KeyCount(keptIndex, known),
    members: members
      .filter((one) => !machines.some((machine) => machine.listed === one || machine.name === one.name))
      .filter(({isLearner, isUnstarted}) => !isLearner || isUnstarted || method === 'force' || method === 'restore')
      .map(({name}) => printable(name)),
  };
  const between = (from: number, to: number) =>
    to > from ? unlessEmpty(changesBetween(reference.at(from), reference.at(to), {more: beyond(from, to)})) : undefined;
  const losses = {
    loss: sizeOfLoss(loss) + loss.revisionCount > 0 ? loss : undefined,
    possibleLoss: between(known, acknowledged.lastIndex),
    uncommitted: between(log.committedIndex, keptIndex),
    doubts: doubtsOf(outage, reference, candidate),
  };
  // Members that keep serving still have whatever their copies lack, and go on from the revision that clients have seen.
  const isShorter = keptIndex < acknowledged.lastIndex && (losses.loss ?? losses.possibleLoss) !== undefined;
  const mayLose = (losses.loss ?? losses.possibleLoss ?? losses.doubts[0]) !== undefined;
  // Clients of a diverged member have seen other data at the same revisions.
  const hasOtherRevisions = decision.counted.some(
    (other) =>
      other !== side &&
      other.directories.length > 0 &&
      (other.state === side.state || other.contents.revision > side.contents.revision),
  );
  const mayRepeat = hasOtherRevisions || (keepsServing ? isShorter || ofOthers.length > 0 : mayLose);
  const notes = [
    ...(isNewCluster ? ['The cluster and its members get new ids.'] : []),
    ...(loss.v2KeyCount > 0 && !keepsServing && vendor === undefined ? [SAVES_V2_KEYS] : []),
    ...(loss.members.length > 0 ? [`The cluster no longer lists ${listed(loss.members)}.`] : []),
    ...(candidate.contents.alarms.has('nospace') ? ['The compaction removes the earlier versions of all keys.'] : []),
  ];
  const canRaise = isNewCluster && vendor === undefined && revisionBumpOf(release) > 0;
  return {...losses, revisions: mayRepeat ? (canRaise ? 'raised' : 'repeat') : undefined, notes};
}
