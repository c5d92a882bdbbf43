// deployment/examination/stored/acknowledged.ts: what clients may have seen acknowledged. A member writes its commit index late, so that
// is more than its files show as committed: every entry that a quorum may have had.

import type {Input} from '../inputs/inputs.ts';
import type {ClusterLog} from './cluster-log.ts';
import type {MemberLog} from './member-log.ts';
import type {ListedMember} from './members.ts';

export interface Acknowledged {
  /** Of the entries that the inputs have. */
  readonly lastIndex: number;
  /** Voters whose logs are missing, old or cut, if they are a quorum. They may have committed entries that no input has. */
  readonly unknown: readonly ListedMember[];
}

export const quorumOf = (voterCount: number): number => Math.floor(voterCount / 2) + 1;

/** The member can go on with it. One that was wiped and started again has a log in which nothing has happened since the foundation. */
export const isSound = (own: MemberLog | undefined, {committedIndex}: ClusterLog): own is MemberLog =>
  own?.isSound === true && (own.lastTerm > 1 || own.lastIndex >= committedIndex);

/** Nothing suggests that the member has written more. */
export const isIntact = (own: MemberLog | undefined, log: ClusterLog): own is MemberLog =>
  isSound(own, log) && own.hasRoom;

/**
 * `current`: the inputs that are not visibly old. `lists`: the members before and after the changes that are not committed, because
 * either may have been in force.
 */
export function acknowledgedIn(
  current: readonly Input[],
  log: ClusterLog,
  lists: readonly (readonly ListedMember[])[],
): Acknowledged {
  const reachOf = ({id}: ListedMember): number | undefined => {
    const own = current.flatMap((input) => (input.log?.memberId === id && isIntact(input.log, log) ? [input.log] : []));
    return own.length === 0 ? undefined : Math.max(...own.map((one) => log.sharedWith(one)));
  };
  const results = lists.map((list) => {
    const voters = list.filter(({isLearner}) => !isLearner);
    const reaches = voters.map((voter) => reachOf(voter) ?? Number.POSITIVE_INFINITY).sort((a, b) => b - a);
    const reach = reaches[quorumOf(voters.length) - 1] ?? Number.POSITIVE_INFINITY;
    return {reach, unknown: Number.isFinite(reach) ? [] : voters.filter((voter) => reachOf(voter) === undefined)};
  });
  return {
    lastIndex: Math.min(log.lastIndex, Math.max(log.committedIndex, ...results.map(({reach}) => reach))),
    unknown: [...new Map(results.flatMap(({unknown}) => unknown).map((one) => [one.id, one])).values()],
  };
}
