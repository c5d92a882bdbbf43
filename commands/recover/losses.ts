// commands/recover/losses.ts: what a recovery loses, may lose, and cannot be known to keep.
import {printable} from '../../base/printable.ts';
import {revisionBumpOf} from '../../deployment/steps/steps.ts';
import {counted, grouped, listed} from '../../reports/format.ts';
import type {Loss, TriedRecovery} from '../../reports/recover/recovery-answer.ts';
import type {Candidate} from './candidates.ts';
import {changesBetween, sizeOf, unlessEmpty} from './changes.ts';
import type {Contents} from './contents.ts';
import {hasOwnData} from './histories.ts';
import type {Outage} from './outage.ts';
import type {Reference} from './reference.ts';

export type Losses = Pick<TriedRecovery, 'loss' | 'possibleLoss' | 'uncommitted' | 'doubts' | 'revisions' | 'notes'>;

export const sizeOfLoss = (loss: Loss | undefined): number =>
  loss === undefined ? 0 : sizeOf(loss) + loss.unappliedCount + loss.v2KeyCount;

function doubtsOf(outage: Outage, reference: Reference, {isNewCluster}: Candidate): string[] {
  const {acknowledged, foreign, history, machines, log} = outage;
  const names = listed(acknowledged.unknown.map(({name}) => name));
  const lacking = acknowledged.unknown.filter((one) => !machines.some(({listed, input}) => listed === one && input));
  const hint = lacking.length > 0 ? ' If a directory of theirs still exists, give it too.' : '';
  const hasData = foreign.filter((input) => hasOwnData(input, log));
  const running = history.filter(({isRunning}) => isRunning);
  const isAlone = history.every((input) => reference.agrees(input) === undefined);
  return [
    ...(names === ''
      ? []
      : [
          `The whole log of ${names} is not here, and that is a quorum. It may have committed entries after ${grouped(log.lastIndex)}.${hint}`,
        ]),
    ...hasData.map(({path, survey: {db}}) => {
      const revision = db === undefined ? '' : `, at revision ${grouped(db.revision)}`;
      return `${path} has another history${revision}, and none of its data is kept. To recover that instead, give it alone.`;
    }),
    ...(reference.basis === 'undecided'
      ? ['The databases differ, and neither the log nor a majority shows which is right.']
      : []),
    ...(isAlone && reference.at(log.lastIndex).alarms.has('corrupt')
      ? ['The cluster has the CORRUPT alarm, and there is nothing to compare this database with.']
      : []),
    ...(reference.oddKeyCount > 0
      ? [
          `${counted(reference.oddKeyCount, 'key has', 'keys have')} another value than the log has put, so the database may be corrupt.`,
        ]
      : []),
    ...(running.length > 0 && (isNewCluster || !machines.some(({input}) => input?.isRunning === true))
      ? [`A member runs on ${listed(running.map(({path}) => path))}, and can commit more. Stop it, and ask again.`]
      : []),
  ].map(printable);
}

/** `contents`: what the recovered cluster has. */
export function lossesOf(outage: Outage, reference: Reference, candidate: Candidate, contents: Contents): Losses {
  const {log, acknowledged, listed: members, machines, release} = outage;
  const {keptIndex, isNewCluster} = candidate;
  const known = Math.max(keptIndex, log.committedIndex);
  /** The log can go on where no database can follow it. */
  const beyond = (from: number, to: number): string[] =>
    [...log.writes(Math.max(from, reference.lastIndex), to)].map(([key]) => key);
  const loss: Loss = {
    ...changesBetween(contents, reference.at(known), beyond(keptIndex, known)),
    unappliedCount: log.changeCount(Math.max(keptIndex, reference.lastIndex), known),
    v2KeyCount: isNewCluster ? outage.v2KeyCount : 0,
    members: members
      .filter((one) => !machines.some((machine) => machine.listed === one) && (isNewCluster || one.isUnstarted))
      .map(({name}) => printable(name)),
  };
  const between = (from: number, to: number) =>
    to > from ? unlessEmpty(changesBetween(reference.at(from), reference.at(to), beyond(from, to))) : undefined;
  const losses = {
    loss: sizeOfLoss(loss) + loss.revisionCount > 0 ? loss : undefined,
    possibleLoss: between(known, acknowledged.lastIndex),
    uncommitted: between(log.committedIndex, keptIndex),
    doubts: doubtsOf(outage, reference, candidate),
  };
  const mayRepeat = (losses.loss ?? losses.possibleLoss) !== undefined || losses.doubts.length > 0;
  const notes = [
    ...(isNewCluster ? ['The cluster and its members get new ids.'] : []),
    ...(loss.members.length > 0 ? [`The cluster no longer lists ${listed(loss.members)}.`] : []),
    ...(candidate.contents.alarms.has('nospace') ? ['The compaction removes the earlier versions of all keys.'] : []),
  ];
  const canRaise = isNewCluster && revisionBumpOf(release) > 0;
  return {...losses, revisions: mayRepeat ? (canRaise ? 'raised' : 'repeat') : undefined, notes};
}
