// commands/recover/doubts.ts: what the inputs cannot show. With any such doubt, no recovery is proved to lose nothing.
import {printable} from '../../base/printable.ts';
import type {Input} from '../../deployment/examination/inputs/inputs.ts';
import {hasDatabase} from '../../deployment/examination/sides/rules.ts';
import {isIntact} from '../../deployment/examination/stored/acknowledged.ts';
import {hasOwnData} from '../../deployment/examination/stored/histories.ts';
import {hasUnusedWal, type ListedMember} from '../../deployment/examination/stored/members.ts';
import {word} from '../../deployment/plan/lines.ts';
import {counted, grouped, listed} from '../../reports/format.ts';
import type {Candidate} from './candidates.ts';
import {choiceOf, rivalsOf, sidesApart} from './choices.ts';
import type {Outage} from './outage.ts';
import type {Reference} from './reference.ts';

const PATHS_SHOWN = 3;

function pathsText(all: readonly {readonly path: string}[]): string {
  const rest = all.length - PATHS_SHOWN;
  return listed([...all.slice(0, PATHS_SHOWN).map(({path}) => path), ...(rest > 0 ? [`${rest} more`] : [])]);
}

/** The members that can have acknowledged writes which no input shows. */
function ofQuorum({acknowledged: {unknown}, history, log, old, machines}: Outage): string[] {
  if (unknown.length === 0) return [];
  const stateOf = ({id}: ListedMember): 'missing' | 'replaced' | 'old' | 'cut' => {
    const own = history.filter((input) => input.log?.memberId === id);
    const isReplaced = machines.some(({listed: member, foreign}) => member?.id === id && foreign !== undefined);
    if (own.length === 0) return isReplaced ? 'replaced' : 'missing';
    return own.some((input) => !old.has(input) && !isIntact(input.log, log)) ? 'cut' : 'old';
  };
  const facts = (
    [
      ['missing', 'was not given', 'were not given'],
      ['replaced', 'is now of another history', 'are now of another history'],
      ['cut', 'is incomplete', 'are incomplete'],
      ['old', 'is older than other inputs', 'are older than other inputs'],
    ] as const
  ).flatMap(([state, ofOne, ofSeveral]) => {
    const names = unknown.filter((one) => stateOf(one) === state).map(({name}) => name);
    if (names.length === 0) return [];
    return names.length === 1 ? `the WAL of ${names[0]} ${ofOne}` : `the WALs of ${listed(names)} ${ofSeveral}`;
  });
  const hasOld = unknown.some((one) => stateOf(one) === 'old');
  const advice = hasOld
    ? ' If these are only copies of members that still serve, restore nothing: they have the writes.'
    : '';
  return [`Clients may have written more after entry ${grouped(log.lastIndex)}, because ${listed(facts)}.${advice}`];
}

/** The keys of the other sides are counted as lost. The members of another history can also have gone on after their copies. */
function ofOtherSides(outage: Outage): string[] {
  const {side, decision, log} = outage;
  if (rivalsOf(outage, side).length > 0)
    return ['The members have different data, and clients may have acted on what only the replaced ones showed.'];
  return decision.counted
    .filter(({state, directories}) => state !== side.state && directories.some((input) => hasOwnData(input, log)))
    .map(
      ({title}) =>
        `The data of ${title} has another history. This recovery has all its keys, but drops its other changes.`,
    );
}

function ofFilesApart(outage: Outage): string[] {
  const {side: kept, stored} = outage;
  return sidesApart(outage).flatMap((side) => {
    const count = stored.comparison.ownKeyCount(side, kept);
    const lacksName = (part: 'users' | 'roles'): boolean =>
      [...side.contents[part].keys()].some((name) => !kept.contents[part].has(name));
    if (count === 0 && !lacksName('users') && !lacksName('roles')) return [];
    if (stored.comparison.isOriginOf(kept, side)) return [];
    const what = count === 0 ? 'users or roles' : `writes to ${counted(count, 'key')}`;
    const choice = hasDatabase(side) ? ` To keep it instead, add --recovery ${word(choiceOf(side))}.` : '';
    return `The data of ${pathsText(side.inputs)} belongs to no present member, and has ${what} that the members lack.${choice}`;
  });
}

/** A member's own WAL shows how far its damaged database can have been. */
function ofUnread({inputs, skipped, log, readable}: Outage): string[] {
  const mayBeNewer = (input: Input): boolean => {
    if (input.kind === 'backup') return input.survey.db === undefined;
    const part = readable.get(input);
    if (part === undefined) return false;
    return part.index === undefined ? part.keyCount > 0 && !isIntact(input.log, log) : part.index > log.lastIndex;
  };
  const [unread, damaged] = [skipped.filter(({mayHaveData}) => mayHaveData), inputs.filter(mayBeNewer)];
  return [
    ...(unread.length === 0 ? [] : [`${pathsText(unread)} could not be read, and may have newer data.`]),
    ...(damaged.length === 0 ? [] : [`The damaged database of ${pathsText(damaged)} may have newer data.`]),
  ];
}

function ofDatabases({log}: Outage, reference: Reference): string[] {
  const {isConfirmed, oddKeyCount} = reference;
  const odd = counted(oddKeyCount, 'key has a value', 'keys have values');
  return [
    ...(!isConfirmed && reference.at(log.lastIndex).alarms.has('corrupt')
      ? ['The cluster has the CORRUPT alarm, and no other member confirms this database.']
      : []),
    ...(oddKeyCount > 0 ? [`${odd} that the WAL has not written, so the database may be corrupt.`] : []),
  ];
}

export function doubtsOf(outage: Outage, reference: Reference, candidate: Candidate): string[] {
  const {history, machines, log, acknowledged} = outage;
  const {method, keptIndex} = candidate;
  const running = history.filter(({isRunning}) => isRunning);
  const goesOn = method !== 'force' && method !== 'restore' && machines.some(({input}) => input?.isRunning === true);
  const v2Count = log.v2KeyCount(Math.max(keptIndex, log.committedIndex), acknowledged.lastIndex);
  return [
    ...ofQuorum(outage),
    ...ofOtherSides(outage),
    ...ofFilesApart(outage),
    ...ofUnread(outage),
    ...ofDatabases(outage, reference),
    ...machines
      .filter(hasUnusedWal)
      .map(
        ({name}) =>
          `${name} has --wal-dir, so etcd ignores the member/wal that was read. If that setting is new, remove it.`,
      ),
    ...(v2Count > 0 ? [`It drops writes to ${counted(v2Count, 'key')} of the v2 API that may have succeeded.`] : []),
    ...(running.length > 0 && !goesOn
      ? [`A member runs on ${pathsText(running)}, and can commit more. Stop it, and ask again.`]
      : []),
  ].map(printable);
}
