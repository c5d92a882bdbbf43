// deployment/examination/sides/sides.ts: groups all inputs by the data that they lead to. Each group is a side.
// Sides can share a log, as after restores of different backups, or have histories of their own, as after a forced start.
import {basename} from 'node:path';
import {printable} from '../../../base/printable.ts';
import {listed} from '../../../reports/format.ts';
import type {Input} from '../inputs/inputs.ts';
import {quorumOf} from '../stored/acknowledged.ts';
import {areEqual} from '../stored/changes.ts';
import type {ClusterLog} from '../stored/cluster-log.ts';
import {type Contents, hasValue, isSameWrite, NO_CONTENTS} from '../stored/contents.ts';
import type {HistoryState} from '../stored/history-state.ts';
import {ownerOf} from '../stored/members.ts';
import {type Base, Replays} from '../stored/replays.ts';
import type {PresentMembers} from './present-members.ts';

/** Bases that lead to the same data at the end of their log. */
interface Group {
  /** None: the history has no database that can be read. */
  readonly bases: Base[];
  readonly contents: Contents;
}

export interface Side extends Group {
  /** Of its members and files. No other side has one of these names. */
  readonly names: readonly string[];
  /** For sentences, as in `m1 and m2`. */
  readonly title: string;
  readonly state: HistoryState;
  readonly replays: Replays;
  readonly inputs: readonly Input[];
  /** The directories among its inputs that members have now. */
  readonly directories: readonly Input[];
  readonly voteCount: number;
  /** Its data comes neither from the database nor from the WAL of a present member. */
  readonly isApart: boolean;
  /** It has values that the WAL contradicts. Only the records of the WAL have checksums. */
  readonly isDamaged: boolean;
}

export const hasWholeLog = ({bases}: Group): boolean => bases.some(({input}) => input === undefined);

const inputsOf = ({bases}: Group): Input[] => bases.flatMap(({input}) => input ?? []);

/** Both have the same writes, and where their values differ, the WAL has that of `right`. */
function hasFlippedValues({contents: wrong}: Group, {contents: right}: Group, log: ClusterLog): boolean {
  if (wrong.revision !== right.revision || wrong.keys.size !== right.keys.size) return false;
  const differing = [...wrong.keys].filter(([key, checksum]) => right.keys.get(key) !== checksum);
  if (differing.length === 0 || differing.some(([key, checksum]) => !isSameWrite(checksum, right.keys.get(key) ?? -1)))
    return false;
  const keys = new Set(differing.map(([key]) => key));
  const unseen = new Set(keys);
  for (const [key, value] of log.writes(0, log.lastIndex)) {
    if (value === undefined || !keys.has(key)) continue;
    if (hasValue(wrong.keys.get(key), value)) return false;
    if (hasValue(right.keys.get(key), value)) unseen.delete(key);
  }
  return unseen.size === 0;
}

function groupsOf({log}: HistoryState, replays: Replays, present: PresentMembers): Group[] {
  const groups: Group[] = [];
  const add = (base: Base): void => {
    const contents = replays.contentsAt(base, replays.lastIndex);
    const group = contents && groups.find((one) => areEqual(one.contents, contents));
    if (group !== undefined) group.bases.push(base);
    else if (contents !== undefined) groups.push({contents, bases: [base]});
  };
  const reaching = replays.bases.filter(({index}) => log.reachFrom(index) >= replays.lastIndex);
  const isOfDirectory = ({input}: Base): boolean => input?.kind === 'directory';
  for (const base of reaching.filter(isOfDirectory)) add(base);
  // A replay of the whole log costs the most, and a majority whose databases all agree does not need it.
  const isSettled = (group: Group): boolean =>
    present.voteCountOf(inputsOf(group)) >= Math.max(2, quorumOf(present.voterCount)) &&
    !group.contents.alarms.has('corrupt');
  if (groups.length !== 1 || !groups.every(isSettled)) for (const base of reaching) if (!isOfDirectory(base)) add(base);
  return groups.length > 0 ? groups : [{bases: [], contents: NO_CONTENTS}];
}

function sidesOfHistory(state: HistoryState, release: string, present: PresentMembers): Side[] {
  const replays = new Replays(state, release);
  const groups = groupsOf(state, replays, present);
  const hasMembers = state.history.some((input) => present.has(input));
  const nameOf = (input: Input): string => printable(ownerOf(input)?.name ?? basename(input.path));
  const labelOf = (input: Input): string => (present.isOnlyDirectory(input) ? nameOf(input) : input.path);
  return groups.map((group) => {
    const inputs = groups.length === 1 ? state.history : inputsOf(group);
    const directories = inputs.filter((input) => present.has(input));
    const isReplay = hasMembers && group.bases.some(({input}) => input?.kind !== 'directory');
    const replayTitle = hasWholeLog(group) ? 'a replay of the whole WAL' : `a replay of the WAL on ${inputs[0]?.path}`;
    const shown = directories.length > 0 ? directories : inputs;
    return {
      ...group,
      names: inputs.length === 0 ? ['wal'] : [...new Set([...directories, ...inputs].map(nameOf))],
      title: printable(
        (isReplay && directories.length === 0) || shown.length === 0
          ? replayTitle
          : listed([...new Set(shown.map(labelOf))]),
      ),
      state,
      replays,
      inputs,
      directories,
      voteCount: present.voteCountOf(inputsOf(group)),
      isApart: directories.length === 0 && !isReplay,
      isDamaged: groups.some((other) => other !== group && hasFlippedValues(group, other, state.log)),
    };
  });
}

/** The sides of the present members come first, so those keep their own names. */
export function sidesOf(
  states: readonly HistoryState[],
  present: PresentMembers,
  releaseOf: (state: HistoryState) => string,
): Side[] {
  const taken = new Set<string>();
  const unique = (name: string): string => {
    let own = name;
    for (let copy = 2; taken.has(own); copy++) own = `${name}-${copy}`;
    taken.add(own);
    return own;
  };
  return states
    .flatMap((state) => sidesOfHistory(state, releaseOf(state), present))
    .sort(
      (a, b) => b.directories.length - a.directories.length || a.title.localeCompare(b.title, 'en', {numeric: true}),
    )
    .map((side) => ({...side, names: side.names.map(unique)}));
}
