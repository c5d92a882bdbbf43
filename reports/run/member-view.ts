// reports/run/member-view.ts: a member over time: when it belonged to the cluster, its releases, and what it held.
import type {ClusterEvent, MemberList, MemberSnapshot} from '../../history/cluster-log.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {memberLane} from './timeline-view.ts';
import type {Band, MemberStateView, MemberView, ReleaseSpan, RoleSpan} from './view-types.ts';

/** All members of a record, and the member lists that they had. `timeline` is in order of time. */
export function memberViews(
  {members: names, cluster}: Pick<RunRecord, 'members' | 'cluster'>,
  timeline: readonly TimelineEvent[],
  endUs: number,
): {readonly members: readonly MemberView[]; readonly memberLists: readonly (readonly string[])[]} {
  const lists = new Map<string, number>();
  const numberOf = (list: readonly string[]): number => {
    const key = JSON.stringify(list);
    const number = lists.get(key) ?? lists.size;
    lists.set(key, number);
    return number;
  };
  const members = names.map((name): MemberView => {
    const lane = memberLane(name, timeline, endUs);
    const releases = releasesOf(name, timeline, endUs);
    const listed = cluster === undefined ? undefined : listedBands(name, cluster.events, endUs);
    const known = listed ?? [{fromUs: releases[0]?.fromUs ?? 0, toUs: endUs}];
    const states = (cluster?.snapshots ?? []).filter(({member}) => member === name);
    return {
      ...lane,
      spans: lane.spans.flatMap((span) => (span.role === 'down' ? partsIn(span, known) : [span])),
      releases,
      states: states.map((state) => stateView(state, numberOf)),
    };
  });
  return {members, memberLists: [...lists.keys()].map((key) => JSON.parse(key) as string[])};
}

/** "m1 voter", "m4 learner": sorted. A member that has not published its name has that of its host. */
export function describeMemberList({members}: Pick<MemberList, 'members'>): string[] {
  return members
    .map(({name, peerUrls: [url = ''], isLearner}) => {
      const host = /\/\/([\w.-]+)/.exec(url)?.[1] ?? '';
      return `${name || host} ${isLearner ? 'learner' : 'voter'}`;
    })
    .toSorted();
}

/** A release lasts until the member starts with another one, or to the end of the run. */
function releasesOf(name: string, timeline: readonly TimelineEvent[], endUs: number): ReleaseSpan[] {
  const spans: ReleaseSpan[] = [];
  for (const event of timeline) {
    if (event.kind !== 'start' || event.member !== name || event.release === spans.at(-1)?.release) continue;
    const last = spans.pop();
    if (last !== undefined) spans.push({...last, toUs: event.atUs});
    spans.push({release: event.release, fromUs: event.atUs, toUs: endUs});
  }
  const lastStop = timeline.findLast((event) => 'member' in event && event.member === name && event.kind !== 'note');
  const last = spans.pop();
  if (last !== undefined) spans.push({...last, toUs: lastStop?.kind === 'stop' ? lastStop.atUs : endUs});
  return spans;
}

/** When the member was in the cluster's member list. */
function listedBands(name: string, events: readonly ClusterEvent[], endUs: number): Band[] {
  const bands: Band[] = [];
  let fromUs: number | undefined;
  for (const event of events) {
    const isEnd = event.kind === 'recovered' || (event.kind === 'removed' && event.member === name);
    if (event.kind === 'added' && event.member === name) fromUs ??= event.atUs;
    if (!isEnd || fromUs === undefined) continue;
    bands.push({fromUs, toUs: event.atUs});
    fromUs = undefined;
  }
  return fromUs === undefined ? bands : [...bands, {fromUs, toUs: endUs}];
}

/** The parts of a span that are in one of the bands. */
const partsIn = (span: RoleSpan, bands: readonly Band[]): RoleSpan[] =>
  bands.flatMap(({fromUs, toUs}) => {
    const part = {...span, fromUs: Math.max(span.fromUs, fromUs), toUs: Math.min(span.toUs, toUs)};
    return part.fromUs < part.toUs ? [part] : [];
  });

const stateView = (
  {atUs, appliedIndex, hash, clusterVersion, members}: MemberSnapshot,
  numberOf: (list: readonly string[]) => number,
): MemberStateView => ({
  atUs,
  appliedIndex,
  revision: hash?.revision,
  clusterVersion,
  list: members && numberOf(describeMemberList(members)),
});
