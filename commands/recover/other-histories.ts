// commands/recover/other-histories.ts: a recovery continues one history, and loses what only the others have.
// Revisions cannot say which history has more, because a restore can raise them. So the keys are counted.
import {basename} from 'node:path';
import type {ByteString} from '../../base/byte-string.ts';
import {printable} from '../../base/printable.ts';
import {DATABASE, databaseOf, type Input} from '../../deployment/examination/inputs/inputs.ts';
import {type Change, droppedFrom} from '../../deployment/examination/stored/changes.ts';
import type {Contents} from '../../deployment/examination/stored/contents.ts';
import type {HistoryState} from '../../deployment/examination/stored/history-state.ts';
import {newestOf, ownerOf} from '../../deployment/examination/stored/members.ts';
import {holderOf} from '../../deployment/examination/stored/old-copies.ts';
import {readDb} from '../../server-core/datadir/db-file.ts';
import {readablePair} from '../../server-core/datadir/readable-pair.ts';
import {mainOf} from '../../server-core/mvcc/revision.ts';
import {Reference} from './reference.ts';

/** The printed steps keep the data that they have replaced there, and it must not come back by itself. */
const REPLACED = /[/\\]recovery-[\w-]+[/\\]/;

export interface History {
  readonly state: HistoryState;
  /** For --recovery. */
  readonly name: string;
  /** At the end of its log. */
  readonly contents: Contents;
  /** Keys that its log writes where no database can follow. */
  readonly unapplied: ReadonlySet<ByteString>;
}

/** A history, as it stands to the one that is continued. */
export interface OtherHistory extends History {
  /** The keys that it has written since the two parted. */
  readonly written: ReadonlySet<ByteString>;
}

const indexOf = ({survey}: Input): number => survey.db?.content.consistentIndex ?? 0;

function newestDatabase({history}: HistoryState) {
  const [input] = history.filter(({survey}) => survey.db !== undefined).sort((a, b) => indexOf(b) - indexOf(a));
  const file = input && databaseOf(input);
  const records = file && readDb(DATABASE, file).bucket('key');
  return {
    records,
    index: input ? indexOf(input) : 0,
    compacted: input?.survey.db?.content.scheduledCompactRevision ?? 0,
  };
}

/** What `kept` has compacted away counts as shared, if a later record is the same in both. */
function writtenApart(other: HistoryState, kept: HistoryState): Set<ByteString> {
  const [own, theirs] = [newestDatabase(other), newestDatabase(kept)];
  const written = new Set([...other.log.writes(own.index, other.log.lastIndex)].map(([key]) => key));
  let unsure: ByteString[] = [];
  own.records?.forEach((revision, record) => {
    const [same, key] = [theirs.records?.get(revision), readablePair(revision, record)?.key];
    if (same !== undefined && Buffer.compare(same, record) === 0) unsure = [];
    else if (key !== undefined && mainOf(revision) <= theirs.compacted) unsure.push(key);
    else if (key !== undefined) written.add(key);
  });
  return new Set([...written, ...unsure]);
}

export const othersOf = (kept: History, all: readonly History[]): OtherHistory[] =>
  all.filter((one) => one !== kept).map((one) => ({...one, written: writtenApart(one.state, kept.state)}));

/** What a recovery with that data drops from another history. */
export const droppedBy = (kept: Contents, {contents, written, unapplied}: OtherHistory): Change[] => [
  ...new Map<ByteString, Change[1]>([
    ...[...unapplied].map((key): Change => [key, 'changedCount']),
    ...[...droppedFrom(contents, kept)].filter(([key]) => written.has(key)),
  ]),
];

function historyOf(state: HistoryState, release: string): History {
  const {log, history} = state;
  const reference = new Reference({...state, release});
  const newest = newestOf(history);
  return {
    state,
    name: printable(`keep-${ownerOf(newest)?.name ?? basename(newest.path)}`),
    contents: reference.at(log.lastIndex),
    unapplied: new Set([...log.writes(reference.lastIndex, log.lastIndex)].map(([key]) => key)),
  };
}

/** An operator who has moved a directory away has chosen the data in its place, if that has got writes since. */
function isSetAside(one: History, all: readonly History[]): boolean {
  const {history} = one.state;
  if (history.every(({path}) => REPLACED.test(path))) return true;
  const holders = othersOf(one, all).filter(({state}) =>
    history.some((input) => input.kind === 'directory' && holderOf(input, state.history) !== undefined),
  );
  const inputs = all.flatMap(({state}) => state.history);
  const isInside = history.every((input) => input.kind === 'backup' || holderOf(input, inputs) !== undefined);
  return isInside && holders.some((holder) => droppedBy(one.contents, holder).length > 0);
}

/** The one whose recovery drops the fewest keys comes first. Among equals, it is the one that most members have, and then the first. */
export function rankedHistories(
  states: readonly HistoryState[],
  releaseOf: (state: HistoryState) => string,
): History[] {
  const found = states.map((state) => historyOf(state, releaseOf(state)));
  const all = found.map((one, at) => {
    const earlier = found.slice(0, at).filter(({name}) => name === one.name).length;
    return earlier === 0 ? one : {...one, name: `${one.name}-${earlier + 1}`};
  });
  return all
    .map((one) => ({
      one,
      isSetAside: Number(isSetAside(one, all)),
      dropCount: othersOf(one, all).reduce(
        (sum, other) => sum + droppedBy(one.contents, other).length,
        one.unapplied.size,
      ),
      memberCount: new Set(one.state.history.flatMap(({log}) => log?.memberId ?? [])).size,
    }))
    .sort((a, b) => a.isSetAside - b.isSetAside || a.dropCount - b.dropCount || b.memberCount - a.memberCount)
    .map(({one}) => one);
}
