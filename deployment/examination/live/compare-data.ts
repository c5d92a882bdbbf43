// deployment/examination/live/compare-data.ts: whether running members have the same data, while clients go on writing.
import {grouped, listed} from '../../../reports/format.ts';
import {type ClusterState, divergedState, stateOf} from '../states/state.ts';
import {appliedIn, type Look, lastStatus, type MemberLook, NAMED} from './look.ts';

const titleOf = (members: Look): string => listed(members.map(({name}) => name));

const sidesBy = (members: Look, keyOf: (member: MemberLook) => unknown): string[] =>
  [...Map.groupBy(members, keyOf).values()].map(titleOf);

/**
 * The fields of one status are not read at one moment. But a revision comes from entries that the next status shows as committed,
 * and a member that has applied those must show at least that revision in its own next status.
 */
function lacksRevisionOf({statuses: own}: MemberLook, {statuses: other}: MemberLook): boolean {
  const [reached, committed, applied, after] = [other[0]?.header, other[1], own.at(-2), own.at(-1)?.header];
  if (reached === undefined || committed === undefined || applied === undefined || after === undefined) return false;
  return appliedIn(applied) >= committed.raftIndex && after.revision < reached.revision;
}

function byRevisions(look: Look): ClusterState | undefined {
  const isShort = (member: MemberLook): boolean => look.some((other) => lacksRevisionOf(member, other));
  if (!look.some(isShort)) return undefined;
  const revisions = look.map((one) => `${one.name} has ${grouped(lastStatus(one)?.header?.revision ?? 0)}`);
  return divergedState(sidesBy(look, isShort), `the same entries have led to other revisions (${listed(revisions)})`);
}

/** Hashes of different releases, or after different compactions, can differ for the same keys. */
function byHashes(look: Look): ClusterState | undefined {
  const hashed = look.filter(({hash}) => hash !== undefined);
  const scopeOf = (one: MemberLook): string =>
    [lastStatus(one)?.version, one.hash?.revision, one.hash?.compactRevision].join();
  for (const comparable of Map.groupBy(hashed, scopeOf).values()) {
    const sides = sidesBy(comparable, ({hash}) => hash?.hash);
    const revision = grouped(comparable[0]?.hash?.revision ?? 0);
    if (sides.length > 1)
      return divergedState(
        sides,
        `at revision ${revision}, the keys have one hash on ${sides.join(', and another on ')}`,
      );
  }
  return undefined;
}

function byAuthentication(look: Look): ClusterState | undefined {
  const [on, off] = [look.filter(({hasAuth}) => hasAuth === true), look.filter(({hasAuth}) => hasAuth === false)];
  if (on.length === 0 || off.length === 0) return undefined;
  return divergedState([on, off].map(titleOf), `authentication is enabled only on ${titleOf(on)}`);
}

/** Leases come and go, so one and the same must be missing on a member in every look. */
function byNames(looks: readonly Look[]): ClusterState | undefined {
  const [first = []] = looks;
  for (const kind of NAMED) {
    const isAlways = (at: number, name: string, isThere: boolean): boolean =>
      looks.every((look) => look[at]?.[kind]?.has(name) === isThere);
    for (const name of new Set(first.flatMap((member) => [...(member[kind] ?? [])]))) {
      const lacking = first.filter((_, at) => isAlways(at, name, false));
      const having = first.filter((_, at) => isAlways(at, name, true));
      if (lacking.length === 0 || having.length === 0) continue;
      const evidence = `${kind} of ${titleOf(having)} are missing on ${titleOf(lacking)}`;
      return divergedState([having, lacking].map(titleOf), evidence);
    }
  }
  return undefined;
}

/** A member whose revision was too low has rejected a compaction. Its revision can be equal again, and no hash can be compared. */
function byCompactions(looks: readonly Look[]): ClusterState | undefined {
  const revisionsIn = (look: Look): number[] => look.flatMap(({hash}) => hash?.compactRevision ?? []);
  const revisions = revisionsIn(looks[0] ?? []);
  const isLasting = looks.length > 1 && looks.every((look) => revisionsIn(look).join() === revisions.join());
  if (!isLasting || new Set(revisions).size < 2) return undefined;
  const what = `The members are compacted at different revisions (${listed(revisions.map(grouped))}), so their data may differ`;
  const advice = 'Ask again with --data-dir in place of --endpoints, or after the next compaction';
  return stateOf('unfit', {kind: 'other-compactions'}, what, advice);
}

/** Only what every look shows. `isAnyBehind`: a member can still get what it lacks. */
export function dataStates(looks: readonly Look[], isAnyBehind: boolean): ClusterState[] {
  const ofKeys = looks.map((look) => byRevisions(look) ?? byHashes(look));
  const found = ofKeys.filter((state) => state !== undefined);
  // A compaction can make one look useless, which must not clear the members.
  const isLasting =
    found.length >= Math.min(2, looks.length) && looks.every((one, at) => ofKeys[at] ?? !hasOneHash(one));
  const state =
    (isLasting ? found.at(-1) : undefined) ??
    (isAnyBehind ? undefined : (byNames(looks) ?? byAuthentication(looks[0] ?? []) ?? byCompactions(looks)));
  return state === undefined ? [] : [state];
}

/** Of the members that have told theirs. */
export const hasOneHash = (look: Look): boolean => new Set(look.flatMap(({hash}) => hash?.hash ?? [])).size <= 1;
