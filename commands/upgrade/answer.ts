// commands/upgrade/answer.ts: "is this upgrade safe?": explores an upgrade and finds a workaround for each problem.

import type {ChangedConfig, ConfigProblem} from '../../deployment/config/changed-config.ts';
import type {MemberConfig, Unjudged, Unread} from '../../deployment/config/member-config.ts';
import type {RestartProblem} from '../../deployment/config/restart-problems.ts';
import type {ClusterFacts} from '../../deployment/data/cluster-facts.ts';
import type {ClusterState} from '../../deployment/examination/states/state.ts';
import type {HalfWay} from '../../deployment/plan/site.ts';
import {decisiveFlags, flagStep} from '../../deployment/steps/flags.ts';
import type {Stage} from '../../deployment/steps/route.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import type {Allowed} from '../../deployment/steps/setting.ts';
import {PROPERTY_NAMES, usualIn, valuesIn} from '../../deployment/steps/setting.ts';
import type {Section} from '../../deployment/steps/steps.ts';
import {stepsOf} from '../../deployment/steps/steps.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import type {CountedLeftOut} from '../../history/left-out.ts';
import type {Cost} from './cost.ts';
import type {SearchResult} from './data-search.ts';
import {searchOnData} from './data-search.ts';
import {withEarlierReleases} from './earlier-releases.ts';
import type {Cause, Deciding, Exploration} from './explore.ts';
import {explore, possibleSettings} from './explore.ts';
import {fitting} from './fitting.ts';
import type {BinaryResults} from './on-binaries/binary-run.ts';
import type {ReleaseNotes} from './release-notes.ts';
import type {RunsOptions} from './runs.ts';
import {Runs, unchanged} from './runs.ts';
import type {Problem} from './solve.ts';
import {solve} from './solve.ts';
import type {TlsExamination} from './tls/examination.ts';
import {flagAdvice, problemOf} from './words.ts';

/** `not-safe-if`: only clusters with a certain property have the problem. `undecided`: no problem was found, but some runs have no result, a setting is not simulated or not known, or a release is not known. */
export type Safety = 'no-problem-found' | 'not-safe-if' | 'not-safe' | 'undecided';

export type {Problem};

export interface OutdatedLists {
  readonly from: string;
  readonly to: string;
  /** Undefined: for every cluster. */
  readonly condition: string | undefined;
  readonly workaround: NonNullable<Problem['workaround']>;
}

export interface UnknownRelease {
  readonly release: string;
  /** The model had the behaviour of this release, with the version of the unknown one. */
  readonly simulatedAs: string;
  /** A route with it has a result on real binaries. */
  readonly isTried: boolean;
}

export interface UpgradeAnswer {
  readonly safety: Safety;
  readonly upgrade: Upgrade;
  /** The cluster has the target already, so nothing was tried. */
  readonly isUpToDate?: true;
  /** What the user's inputs show about the cluster. */
  readonly facts?: ClusterFacts;
  /** The configurations of the user's members, their changes for each release on the way, and what happens without these. */
  readonly configs?: readonly MemberConfig[];
  readonly configChanges?: readonly ChangedConfig[];
  readonly configProblems?: readonly ConfigProblem[];
  readonly restartProblems?: readonly RestartProblem[];
  /** With `--binary`. */
  readonly binaries?: BinaryResults;
  /** Absent: the model knows every release of the route. */
  readonly unknownReleases?: readonly UnknownRelease[];
  /** Absent: no input shows TLS. */
  readonly tls?: TlsExamination;
  /** What can give etcd a setting that no run had. */
  readonly unreadSettings?: readonly Unread[];
  /** The differences of a change that are neither judged nor harmless. */
  readonly unjudged?: readonly Unjudged[];
  /** The runs for a change of these flags that keeps the release. */
  readonly restart?: {readonly flags: readonly string[]; readonly runCount: number};
  /** What the user wanted to know about. */
  readonly allowed: Allowed;
  /** The most serious one first. */
  readonly problems: readonly Problem[];
  /** What is wrong before the first member is upgraded. */
  readonly states?: readonly ClusterState[];
  /** The route and the steps are those of a change that has begun, also on the way back. */
  readonly halfWay?: HalfWay;
  /** The route with all workarounds, if it passes with every problem found; undefined: some problem remains. */
  readonly recommended: readonly Stage[] | undefined;
  /** What an operator does on the recommended route. */
  readonly steps: readonly Section[] | undefined;
  /** The steps have one more restart on this release. Without it, member lists can lack names and client URLs. */
  readonly renewsListsOn?: string;
  /** The move of the requested route that leaves such lists, and what avoids them. */
  readonly outdatedLists?: OutdatedLists;
  readonly settings: Exploration['settings'];
  /** Why some runs have no result. */
  readonly undecided: readonly string[];
  /** Flags of the user that change what clients or members observe, and that no run had. */
  readonly unsimulatedFlags?: readonly string[];
  readonly runCount: number;
  /** What the runs that have passed do not cover. */
  readonly leftOut?: readonly CountedLeftOut[];
  /** About the requested route. This and the next two are added by completeAnswer(). */
  readonly notes?: ReleaseNotes;
  /** Only if the recommended route has other releases. */
  readonly recommendedNotes?: ReleaseNotes;
  /** Of the recommended route. */
  readonly cost?: Cost;
}

/** Runs the upgrade in all settings. */
export async function answerUpgrade(upgrade: Upgrade, options: RunsOptions): Promise<UpgradeAnswer> {
  // Data directories are read from open files when they are needed; these cannot be sent to a thread.
  const threads = upgrade.data === undefined ? {} : {threadCount: 1};
  const runs = new Runs({...options, ...threads, allowed: fitting(options.allowed, upgrade)});
  try {
    return await answerWith(upgrade, runs);
  } finally {
    await runs.close();
  }
}

/** An answer without any run, to which the problems can be added that need none. */
export const answerWithoutRuns = (upgrade: Upgrade): UpgradeAnswer => ({
  safety: 'undecided',
  upgrade,
  ...(upgrade.facts === undefined ? {} : {facts: upgrade.facts}),
  allowed: {},
  problems: [],
  recommended: undefined,
  steps: undefined,
  settings: {all: 0, run: 0, ok: 0},
  undecided: [],
  unsimulatedFlags: [],
  runCount: 0,
  leftOut: [],
});

async function answerWith(upgrade: Upgrade, runs: Runs): Promise<UpgradeAnswer> {
  const {allowed} = runs;
  const {data} = upgrade;
  // A cluster that is full would never reach the release that rejects a flag.
  const {'quota-backend-bytes': _quota, ...flags} = upgrade.commandLine ?? upgrade.flags;
  const problems = await flagProblems({...upgrade, flags, commandLine: flags}, runs);
  const {settings, state, ...solution} = await (data === undefined ? searchInPasts : searchOnData)(upgrade, runs);
  const states = state === undefined ? [] : [state];
  const undecided = [...(state === undefined ? [] : [state.what]), ...runs.undecided];
  problems.push(...solution.problems);
  const recommended = problems.every(({workaround}) => workaround !== undefined) ? solution.route : undefined;
  const [first] = stagesFrom(upgrade.route, upgrade.now);
  const unsimulatedFlags = first === undefined ? [] : decisiveFlags(first.release, upgrade.flags);
  const safety = safetyOf(problems, [...undecided, ...unsimulatedFlags]);
  const steps = recommended === undefined ? undefined : stepsOf(recommended, upgrade);
  return {
    safety,
    upgrade,
    ...(upgrade.facts === undefined ? {} : {facts: upgrade.facts}),
    allowed,
    problems,
    states,
    recommended,
    steps,
    settings,
    undecided,
    unsimulatedFlags,
    runCount: runs.count,
    leftOut: runs.leftOut,
  };
}

async function searchInPasts(upgrade: Upgrade, runs: Runs): Promise<SearchResult> {
  const {causes, settings} = await explore(upgrade, runs);
  return withEarlierReleases(upgrade, {...(await solve(upgrade, causes, runs)), settings}, runs);
}

/** Flags that a release rejects. All other runs change them on the way, so that they show what else is wrong. */
async function flagProblems({data: _data, ...upgrade}: Upgrade, runs: Runs): Promise<Problem[]> {
  const {route, flags, now} = upgrade;
  const [setting = usualIn(runs.allowed)] = possibleSettings(upgrade, runs.allowed);
  const problems: Problem[] = [];
  const stages = stagesFrom(route, now);
  for (const [i, {release}] of stages.entries()) {
    const before = stages[i - 1];
    const step = before === undefined ? undefined : flagStep(before.release, release, flags);
    if (before === undefined || step === undefined) continue;
    const hop = unchanged(upgrade, step);
    const failure = await runs.failureOf(hop, setting);
    if (failure?.exit === undefined) continue;
    const changed = await runs.failureOf({...upgrade, route: hop.route}, setting);
    const deciding = Object.fromEntries(PROPERTY_NAMES.map((name) => [name, valuesIn(runs.allowed, name)]));
    const way = {
      setting,
      seed: runs.firstSeed,
      failure,
      deciding: deciding as unknown as Deciding,
      conditions: [],
      similar: [],
    };
    const cause: Cause = {ids: [], isProven: false, ways: [way]};
    runs.onProblem?.(problemOf(cause, hop));
    problems.push({
      cause,
      condition: undefined,
      what: problemOf(cause, hop),
      flags: step,
      workaround: changed?.exit?.message === failure.exit.message ? undefined : {advice: flagAdvice(step)},
    });
  }
  return problems;
}

export function safetyOf(problems: readonly Problem[], undecided: readonly string[]): Safety {
  if (problems.length === 0) return undecided.length === 0 ? 'no-problem-found' : 'undecided';
  return problems.some(({condition}) => condition === undefined) ? 'not-safe' : 'not-safe-if';
}
