// deployment/examination/stored/histories.ts: which inputs belong together. Ids cannot decide that: a forced start keeps them, and so
// does a cluster that is founded or restored again with the same URLs and token.
import {readDb} from '../../../server-core/datadir/db-file.ts';
import type {Entry} from '../../../server-core/raftpb/types.ts';
import {committedIn, DATABASE, databaseOf, type Input} from '../inputs/inputs.ts';
import {type ClusterLog, hasEffect} from './cluster-log.ts';
import type {MemberLog} from './member-log.ts';

const NO_DATA = new Uint8Array(0);

/** Logs have hundreds of megabytes, which Node compares many times faster than a loop. */
const equalBytes = (a: Uint8Array, b: Uint8Array): boolean => Buffer.compare(a, b) === 0;

const isSameEntry = (a: Entry, b: Entry): boolean =>
  a.term === b.term && equalBytes(a.data ?? NO_DATA, b.data ?? NO_DATA);

/** An entry of a leader that was deposed before it had a quorum. A later leader can commit one of an earlier term in its place. */
const isStale = (log: MemberLog, entry: Entry, other: MemberLog): boolean =>
  entry.index > log.committedIndex &&
  entry.term !== other.entries.get(entry.index)?.term &&
  log.lastTerm < other.lastTerm;

/** Undefined: they have no entry in common that could tell. */
function areLogsRelated(a: MemberLog, b: MemberLog): boolean | undefined {
  if (a.clusterId !== b.clusterId) return false;
  let isShown: true | undefined;
  for (const [index, own] of a.entries) {
    const other = b.entries.get(index);
    if (other === undefined) continue;
    // The entries of term 1 are made from the flags.
    if (isSameEntry(own, other)) isShown ||= own.term > 1 || undefined;
    // A later leader replaces only what was not committed.
    else if (own.term === other.term || index <= (own.term < other.term ? a : b).committedIndex) {
      if (!isStale(a, own, b) && !isStale(b, other, a)) return false;
    }
  }
  // A restore with the old names and URLs gives the old ids, but puts its data at the beginning of a new log.
  const beginsEmpty = ({firstIndex, isRestored}: MemberLog): boolean => firstIndex === 1 && !isRestored;
  const beginApart = (a.isRestored && beginsEmpty(b)) || (b.isRestored && beginsEmpty(a));
  return isShown ?? (beginApart ? false : undefined);
}

/** For each record of the first database, from the oldest: is it equal in the second? Undefined: the second lacks that revision. */
function comparedRecords(a: Input, b: Input): (boolean | undefined)[] {
  const [own, other] = [a, b].map((input) => {
    const file = databaseOf(input);
    return file && readDb(DATABASE, file).bucket('key');
  });
  const results: (boolean | undefined)[] = [];
  own?.forEach((revision, record) => {
    const same = other?.get(revision);
    results.push(same && equalBytes(record, same));
  });
  return results;
}

const isAhead = ({survey: {db}}: Input, other: Input): boolean =>
  (db?.content.consistentIndex ?? 0) > Math.max(committedIn(other), other.log?.lastIndex ?? 0);

/**
 * Most revisions that both have must be equal. A member that has diverged still has what came before.
 * A restore counts the entries from 1 again, so a database from before it seems to be ahead of the restored members. No log can
 * check a database that is ahead, so the last revision that both have must be equal. If the other input was restored, the database
 * must have its very last revision, and a later one.
 */
function areDatabasesRelated(a: Input, b: Input): boolean {
  const [earlier, later] = isAhead(a, b) ? [b, a] : [a, b];
  const results = comparedRecords(earlier, later);
  if (results.filter((one) => one === true).length < results.filter((one) => one === false).length) return false;
  if (!isAhead(later, earlier)) return true;
  if (earlier.log?.isRestored !== true) return results.findLast((one) => one !== undefined) !== false;
  return results.at(-1) === true && (later.survey.db?.revision ?? 0) > (earlier.survey.db?.revision ?? 0);
}

const idsIn = ({survey, log}: Input): string[] => [
  ...(survey.db?.content.members.map(({id}) => id) ?? []),
  ...(survey.db?.content.removedMembers ?? []),
  ...(log === undefined ? [] : [log.memberId]),
];

/** The index and the revision of a database rise together, and its term is that of the entry at its index. */
function contradicts({survey: {db}}: Input, other: Input): boolean {
  if (db === undefined) return false;
  const {consistentIndex: index, term} = db.content;
  const entry = index <= (other.log?.committedIndex ?? 0) ? other.log?.entries.get(index) : undefined;
  if (entry !== undefined && term > 0 && entry.term !== term) return true;
  const later = other.survey.db;
  if (later === undefined || later.content.consistentIndex < index) return false;
  return Math.max(later.revision, later.content.scheduledCompactRevision) < db.revision;
}

function areRelated(a: Input, b: Input): boolean | undefined {
  const byLogs = a.log && b.log && areLogsRelated(a.log, b.log);
  if (byLogs !== undefined) return byLogs;
  if (contradicts(a, b) || contradicts(b, a)) return false;
  const hasLogs = a.log !== undefined && b.log !== undefined;
  if (!hasLogs && !idsIn(a).some((id) => idsIn(b).includes(id)))
    return a.survey.db !== undefined && b.survey.db !== undefined ? false : undefined;
  return areDatabasesRelated(a, b);
}

/** Does the log of one of them mention a member of that database? That links a backup to a directory without a database. */
const isMentioned = (input: Input, history: readonly Input[], mentioned: (one: Input) => readonly string[]): boolean =>
  history.some((one) => mentioned(one).some((id) => idsIn(input).includes(id)));

/**
 * The inputs that can be read, in groups. `mentioned`: the ids of the members of a directory.
 * An input that fits several groups, such as a backup from before they parted, joins the first.
 */
export function historiesOf(inputs: readonly Input[], mentioned: (input: Input) => readonly string[]): Input[][] {
  const readable = inputs.filter(({survey, log}) => survey.db !== undefined || log !== undefined);
  const newestFirst = readable.toSorted(
    (a, b) => Number(b.log !== undefined) - Number(a.log !== undefined) || committedIn(b) - committedIn(a),
  );
  const histories: Input[][] = [];
  for (const input of newestFirst) {
    const own = histories.find((history) => {
      const answers = history.map((other) => areRelated(other, input));
      // A corrupt member contradicts a backup that all others agree with.
      if (input.log === undefined && answers.includes(true)) return true;
      return !answers.includes(false) && (answers.includes(true) || isMentioned(input, history, mentioned));
    });
    if (own === undefined) histories.push([input]);
    else own.push(input);
  }
  return histories;
}

/** Has a directory of another history taken any request that this log lacks? A forced start by itself takes none. */
export function hasOwnData({survey: {db}, log: own}: Input, log: ClusterLog): boolean {
  // A start that fails leaves an empty database.
  if (own === undefined) return db !== undefined && (db.revision > 1 || db.content.consistentIndex > 0);
  const entries = [...own.entries.values()];
  const isShared = (entry: Entry): boolean =>
    [...log.between(entry.index - 1, entry.index)].some((one) => isSameEntry(one, entry));
  const fork = entries.findLast((entry) => entry.term > 1 && isShared(entry))?.index ?? 0;
  if (fork === 0 && (own.firstIndex > 1 || own.isRestored || (db?.revision ?? 0) > 1)) return true;
  return !own.isUsable || own.firstIndex > fork + 1 || entries.some((entry) => entry.index > fork && hasEffect(entry));
}
