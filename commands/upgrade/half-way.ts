// commands/upgrade/half-way.ts: a change of the release has begun. The target that the user names says whether to go on or back.

import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {readingOf} from '../../deployment/config/rules.ts';
import {minorIn} from '../../deployment/examination/member-releases.ts';
import type {ClusterState, ReleaseChange} from '../../deployment/examination/states/state.ts';
import type {HalfWay} from '../../deployment/plan/site.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import {listed} from '../../reports/format.ts';
import {isSince, versionOf} from '../../server-core/release/release.ts';
import {normalizeRelease, releasesOf} from '../../server-core/release/released.ts';
import type {UpgradeAnswer} from './answer.ts';
import {doneOn, routeText} from './document/problems.ts';

/** `from` and `to` are those of the change that has begun, also on the way back. */
export interface Way extends HalfWay, Omit<ReleaseChange, 'members'> {}

/** `shown` can be a minor. */
const fits = (shown: string | undefined, release: string): boolean =>
  shown !== undefined && (shown === minorIn(release) || normalizeRelease(shown) === versionOf(release));

/** `named`: the user's --from. `target` can be a minor. Undefined: the target is no end of a change, or the cluster is unfit for that way. */
export function wayTo(target: string, named: string | undefined, states: readonly ClusterState[]): Way | undefined {
  const change = states.find((state) => state.kind === 'half-way');
  if (change === undefined) return undefined;
  const exact = (end: string): string =>
    [target, named ?? '', ...releasesOf(minorIn(end)).toReversed()].find(
      (one) => one !== minorIn(one) && fits(end, one),
    ) ?? (end === minorIn(end) ? `${end}.0` : end);
  const [from, to] = [exact(change.from), exact(change.to)];
  const goal = [to, from].find((end) => end === target || (minorIn(end) === target && minorIn(from) !== minorIn(to)));
  // 3.5 accepts a downgrade job, but does not carry it out.
  if (goal === undefined || (change.hasDowngradeJob && !isSince(from, '3.6.0'))) return undefined;
  const waiting = change.members.filter(({release}) => !fits(release, goal)).map(({name}) => name);
  const down = waiting.filter((name) => states.some((one) => one.kind === 'no-answer' && one.member === name));
  const endsOnWayBack = (state: ClusterState): boolean =>
    state.kind === 'no-answer' ? down.includes(state.member) : state.kind === 'no-leader' && down.length > 0;
  if (states.some((state) => state.severity === 'unfit' && !(goal === from && endsOnWayBack(state)))) return undefined;
  // No other member may stop while one is down.
  const members = [...new Set([...down, ...waiting])];
  return {way: goal === to ? 'on' : 'back', members, from, to, hasDowngradeJob: change.hasDowngradeJob};
}

/** The configurations that the change has not reached. The others can have flags that its first release rejects. */
export function configsBefore(chosen: Way | undefined, configs: readonly MemberConfig[]): readonly MemberConfig[] {
  if (chosen === undefined) return configs;
  const {way, members, from, to} = chosen;
  return configs.filter(({name, release, settings}) => {
    const startsOn = (one: string): boolean =>
      readingOf(settings, one).remarks.every(({effect}) => effect !== 'rejected');
    if (startsOn(from) !== startsOn(to)) return startsOn(from);
    if (release !== undefined) return !fits(release, to);
    return name === undefined || members.includes(name) === (way === 'on');
  });
}

function adviceBack({from, to, members, hasDowngradeJob}: Way): string {
  const turns = `switch ${listed(members)} back to ${from}${members.length > 1 ? ', one at a time' : ''}`;
  if (hasDowngradeJob) return `It can still be undone: cancel the job${members.length > 0 ? `, and ${turns}` : ''}`;
  const limit = minorIn(from) === minorIn(to) ? '' : `, as long as the cluster version is ${minorIn(from)}`;
  return `A plain rollback is still possible${limit}: ${turns}`;
}

/** Undefined: the recommended route begins with the move that is under way. */
function obstacleOn({recommended, upgrade}: UpgradeAnswer, {from, to}: Way): string | undefined {
  const back = `Roll back first, with \`etcdsim upgrade --to ${from} --steps\` and the same inputs`;
  if (recommended === undefined) return `${back}: no way on has passed`;
  const stages = stagesFrom(recommended, upgrade.now);
  const [first, second] = stages;
  if (first !== undefined && doneOn(first).length === 0 && second?.release === to) return undefined;
  return `${back}: the route that avoids the problems below is ${routeText(stages)}`;
}

/** The answer with the advice of that way. wayTo() has made sure that it ends each state that makes the cluster unfit. */
export function withWay(answer: UpgradeAnswer, chosen: Way): UpgradeAnswer {
  const {way, members, to} = chosen;
  const obstacle = way === 'on' ? obstacleOn(answer, chosen) : undefined;
  const on =
    members.length === 0 ? 'Wait until the leader ends it' : `To finish it, switch ${listed(members)} to ${to}`;
  const states = (answer.states ?? []).map((state): ClusterState => {
    if (state.kind === 'half-way') return {...state, advice: way === 'on' ? (obstacle ?? on) : adviceBack(chosen)};
    if (state.severity !== 'unfit') return state;
    return {...state, advice: 'The rollback begins with the members that are down', preventsVerdict: false};
  });
  return obstacle === undefined ? {...answer, states, halfWay: {way, members}} : {...answer, states, steps: undefined};
}
