// deployment/examination/live/compare-lists.ts: where the member lists of running members differ. Each member answers
// from its own copy, and tools such as `etcdctl defrag --cluster` believe whichever they ask.
import type {MemberFacts} from '../../data/cluster-facts.ts';

export interface MemberList {
  /** Of the member that has answered. */
  readonly url: string;
  readonly members: readonly MemberFacts[];
}

function differenceOf(own: MemberFacts | undefined, other: MemberFacts): string | undefined {
  const name = other.name || other.id;
  if (own === undefined) return `does not list ${name}`;
  if (own.name === '' && other.name !== '') return `lists ${name} without its name`;
  if (own.clientUrls.length === 0 && other.clientUrls.length > 0) return `lists ${name} without client URLs`;
  if (own.isLearner && !other.isLearner) return `lists the voter ${name} as a learner`;
  return own.peerUrls.toSorted().join() === other.peerUrls.toSorted().join()
    ? undefined
    : `lists ${name} with other peer URLs`;
}

/** One sentence without a period for each list that lacks something which another one has. */
export const differencesOfLists = (lists: readonly MemberList[]): string[] =>
  lists.flatMap(({url, members}) => {
    const all = lists.flatMap((list) => list.members);
    const found = all.flatMap(
      (other) =>
        differenceOf(
          members.find(({id}) => id === other.id),
          other,
        ) ?? [],
    );
    return found.length === 0 ? [] : [`${url} ${[...new Set(found)].join(', and ')}`];
  });
