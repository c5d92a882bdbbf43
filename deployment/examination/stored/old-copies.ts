// deployment/examination/stored/old-copies.ts: the directories that are visibly not what their members had last. They can supply data, but prove nothing.
// A directory that is only behind is not among them: nothing tells it from the directory of a member that has fallen behind.
import {isAbsolute, relative, sep} from 'node:path';
import {grouped} from '../../../reports/format.ts';
import {committedIn, type Input} from '../inputs/inputs.ts';
import {isIntact, quorumOf} from './acknowledged.ts';
import type {ClusterLog} from './cluster-log.ts';
import type {ListedMember} from './members.ts';

/** Why each is old, as a sentence without a period. */
export type OldCopies = ReadonlyMap<Input, string>;

const endOf = (input: Input): number => Math.max(committedIn(input), input.log?.lastIndex ?? 0);

/** The data directory in which an operator, or an earlier recovery, has set this input aside. */
export function holderOf(input: Input, inputs: readonly Input[]): Input | undefined {
  const isInside = (way: string): boolean => way !== '' && !isAbsolute(way) && way.split(sep)[0] !== '..';
  return inputs.find(({kind, path}) => kind === 'directory' && isInside(relative(path, input.path)));
}

export function newerCopyOf(input: Input, history: readonly Input[]): Input | undefined {
  const {log} = input;
  if (log === undefined) return undefined;
  const isFurther = (one: Input): boolean =>
    one.log?.memberId === log.memberId &&
    (one.log.term - log.term || endOf(one) - endOf(input)) > 0 &&
    endOf(one) >= endOf(input);
  return history.find(isFurther);
}

function reasonAmong(input: Input, history: readonly Input[]): string | undefined {
  const {log} = input;
  if (log === undefined) return undefined;
  const newer = newerCopyOf(input, history);
  if (newer !== undefined) return `it is an older copy of ${newer.path}`;
  // A candidate stores its term before it asks for votes.
  const voter = history.find((one) => one.log?.vote === log.memberId && one.log.term > log.term);
  return voter && `it is an old copy: ${voter.path} has voted for this member in a later term`;
}

/**
 * A committed entry is in the logs of a quorum. If too few can have it, the others are older than that entry. A log that is cut could
 * have had it, but must not clear the others, so a member counts by its intact logs.
 */
function shortOfQuorum(history: readonly Input[], log: ClusterLog, voters: readonly ListedMember[]): Input[] {
  const isShort = ({log: own}: Input): boolean => own !== undefined && log.sharedWith(own) < log.committedIndex;
  const copiesOf = ({id}: ListedMember): Input[] =>
    history.filter((one) => one.log?.memberId === id && isIntact(one.log, log));
  const short = voters.map(copiesOf).filter((copies) => copies.length > 0 && copies.every(isShort));
  return voters.length - short.length < quorumOf(voters.length) ? short.flat() : [];
}

export function oldCopiesIn(history: readonly Input[], log: ClusterLog, listed: readonly ListedMember[]): OldCopies {
  const old = new Map<Input, string>();
  for (const input of history) {
    const reason = reasonAmong(input, history);
    if (reason !== undefined) old.set(input, reason);
  }
  const voters = listed.filter(({isLearner}) => !isLearner);
  for (const input of shortOfQuorum(history, log, voters).filter((one) => !old.has(one)))
    old.set(
      input,
      `it may be an old copy: entry ${grouped(log.committedIndex)} is committed, but too few WALs have it`,
    );
  return old;
}
