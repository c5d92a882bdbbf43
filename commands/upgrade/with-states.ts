// commands/upgrade/with-states.ts: what the state of the cluster makes of an answer.
// Guarantee: only a cluster whose states are mere notes gets NO PROBLEM FOUND.

import type {MemberConfig} from '../../deployment/config/member-config.ts';
import type {ClusterState} from '../../deployment/examination/states/state.ts';
import {newestPatch, stagesFrom} from '../../deployment/steps/route.ts';
import {stepsOf} from '../../deployment/steps/steps.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {VERSION_CHANGES} from '../../server-core/release/ledger/version.ts';
import {answerWithoutRuns, type Safety, type UpgradeAnswer} from './answer.ts';
import {configsBefore, type Way, withWay} from './half-way.ts';
import {withConfigs} from './with-configs.ts';

const WORST_FIRST: readonly Safety[] = ['not-safe', 'not-safe-if', 'undecided', 'no-problem-found'];

/** In the middle of a change, a cluster is fit only for a way out of it. */
const stopsUpgrade = ({severity, kind}: ClusterState): boolean => severity === 'unfit' || kind === 'half-way';

export const needsRuns = (states: readonly ClusterState[], way: Way | undefined): boolean =>
  way === undefined ? !states.some(stopsUpgrade) : way.way === 'on';

/** For a cluster that needs no runs. Only the way back has steps. */
export function untriedAnswer(upgrade: Upgrade, configs: readonly MemberConfig[], way: Way | undefined): UpgradeAnswer {
  const answer = answerWithoutRuns(upgrade);
  if (way === undefined) return answer;
  const releases = [way.to, way.from];
  const route = releases.map((release) => ({release}));
  const changed = configs.filter((config) => !configsBefore(way, configs).includes(config));
  // A rollback restarts members too, so their files are judged on the way from the new release to the old one.
  const judged = withConfigs({...answer, upgrade: {...upgrade, route, now: way.to}}, configs, changed);
  return {...judged, upgrade, steps: stepsOf(upgrade.route, upgrade)};
}

function safetyWith(state: ClusterState, way: Way | undefined): Safety {
  if (state.severity === 'note') return 'no-problem-found';
  if (way !== undefined && stopsUpgrade(state)) return 'undecided';
  return state.condition === undefined ? 'not-safe' : 'not-safe-if';
}

/** Runs can miss a stale term: each of their elections brings the cluster nearer to it, and those of large data end early. */
function onRoute(state: ClusterState, {recommended = [], upgrade}: UpgradeAnswer): ClusterState {
  if (state.kind !== 'stale-term') return state;
  const stage = stagesFrom(recommended, upgrade.now)
    .slice(1)
    .find(({release}) => switchesOf(VERSION_CHANGES, release).indexOnlyGrows);
  if (stage === undefined) return state;
  const advice = `Use ${newestPatch(stage.release)} instead of ${stage.release}, which then stores no applied index; see \`etcdsim known-bugs show stale-term-in-3.5\``;
  return {...state, severity: 'unusual', advice, preventsVerdict: true};
}

export function withStates(answer: UpgradeAnswer, states: readonly ClusterState[], way?: Way): UpgradeAnswer {
  const found = states.map((state) => onRoute(state, answer));
  const safeties = [answer.safety, ...found.map((state) => safetyWith(state, way))];
  const safety = WORST_FIRST.find((one) => safeties.includes(one)) ?? answer.safety;
  const own = found.map((one) => (way === undefined && stopsUpgrade(one) ? {...one, preventsVerdict: true} : one));
  const judged = {...answer, safety, states: [...(answer.states ?? []), ...own]};
  return way === undefined ? judged : withWay(judged, way);
}

/**
 * The state of the old cluster is no condition for a restore: its learners are gone, and the runs meet its alarms.
 * But its settings stay, and the runs have no quota.
 */
export const statesAfterRestore = (states: readonly ClusterState[]): ClusterState[] =>
  states.flatMap((state): ClusterState[] => {
    if (state.kind !== 'above-quota') return state.kind === 'forced' ? [state] : [];
    const advice = `Raise --quota-backend-bytes above the ${state.databaseBytes} bytes of the database, or the cluster rejects writes`;
    const condition = state.isAssumed ? {condition: 'the members have the default quota'} : {};
    return [{...state, ...condition, severity: 'unusual', what: 'The database exceeds the quota', advice}];
  });
