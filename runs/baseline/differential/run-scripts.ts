// runs/baseline/differential/run-scripts.ts: runs scripts on one build, and returns all that could be seen. No check looks at the members,
// because the other build is the oracle. So no request is left out for a known bug either.

import {must} from '../../../base/assert.ts';
import {InputError} from '../../../base/input-error.ts';
import {driverEventIn} from '../../../cluster/clients/intermediary/driver-lines.ts';
import type {FileCall} from '../../../cluster/probes/experiments/file-calls.ts';
import {Observations, type Observed, observe} from '../../../cluster/probes/experiments/observations.ts';
import type {ExperimentRun} from '../../../cluster/probes/experiments/trial.ts';
import {runUnchecked} from '../../../scenarios/plan/run-plan.ts';
import {type Draft, isEvent} from '../experiments/draft.ts';
import {inClusters, type Lab} from '../experiments/lab.ts';
import type {ChangeProbe} from './change-probe.ts';
import {draftOf, type Script} from './script.ts';

export interface ScriptRun {
  readonly observed: Observed;
  /** For each move that has begun, the changed lines and functions that have run during it. */
  readonly reached: readonly (readonly string[])[];
  /** The same for the start of the cluster, the past and the looks. */
  readonly reachedOtherwise: readonly string[];
  readonly fileCalls: readonly (readonly FileCall[])[];
  /** False: a member has exited, so later moves have no results. */
  readonly isWhole: boolean;
  /** Why it says nothing about etcd. */
  readonly obstacle?: string | undefined;
}

export interface ScriptOptions {
  readonly seed: number;
  readonly probe?: ChangeProbe | undefined;
  readonly listsFileCalls?: boolean;
  /** It is the first run of a batch. A script of one request then reads no metrics, because longer scripts have that request too. */
  readonly isWide?: boolean;
}

const nothing = (obstacle: string | undefined): ScriptRun => ({
  observed: new Map(),
  reached: [],
  reachedOtherwise: [],
  fileCalls: [],
  isWhole: false,
  obstacle,
});

/** In one cluster. Returns a result for at least the first. */
function runDrafts(
  lab: Lab,
  drafts: readonly Draft[],
  {seed, probe, listsFileCalls, isWide}: ScriptOptions,
): ScriptRun[] {
  const made: ExperimentRun[] = [];
  const observations = new Observations(
    drafts.map(({actions}) => isWide !== true || actions.length !== 1 || actions.some(isEvent)),
  );
  const reached = drafts.map(() => ({ofMoves: [] as string[][], otherwise: [] as string[]}));
  const current = (): (typeof reached)[number] => must(reached[Math.max(0, made.length - 1)], 'it was planned');
  const onMove = (move: number): void => {
    const names = probe?.take() ?? [];
    const {ofMoves, otherwise} = current();
    (move === 0 ? otherwise : ofMoves[move - 1])?.push(...names);
    if (move < (drafts[made.length - 1]?.moves.length ?? 0)) ofMoves.push([]);
  };
  const plan = lab.planOf(drafts);
  const run = () =>
    runUnchecked(plan, {
      engine: lab.engineOf(plan),
      seed,
      plant: lab.plant,
      // The events of the driver are for the checks, and no user sees them.
      log: ({line}) => driverEventIn(String(line)) === undefined && observations.logged(String(line)),
      experiments: {lines: [], made, observations, onMove, listsFileCalls},
    });
  const findings = probe === undefined ? run() : probe.during(run);
  const failure = findings.find(({kind}) => kind === 'error');
  if (failure?.rule === 'program-failed') throw new Error(failure.stack ?? failure.message);
  const {ofMoves, otherwise} = current();
  (made.at(-1)?.outcome === undefined ? (ofMoves.at(-1) ?? otherwise) : otherwise).push(...(probe?.take() ?? []));
  const begun = made.length === 0 ? [undefined] : made;
  return begun.map((one, at): ScriptRun => {
    const observed = observations.all[at] ?? new Map();
    for (const [name, text] of Object.entries(one?.outcome ?? one?.results ?? {}))
      observe(observed, 'response', name, '', JSON.parse(text));
    // A cluster that takes no put is a result too.
    if (one === undefined)
      for (const {message} of findings.filter(({rule}) => rule === 'experiments-not-made'))
        observations.exited('m1', message);
    return {
      observed,
      reached: reached[at]?.ofMoves ?? [],
      reachedOtherwise: reached[at]?.otherwise ?? [],
      fileCalls: one?.fileCalls ?? [],
      isWhole: one?.outcome !== undefined,
      obstacle: at === begun.length - 1 ? failure?.message : undefined,
    };
  });
}

/** The results have the order of the scripts. */
export function runScripts(lab: Lab, scripts: readonly Script[], options: ScriptOptions): ScriptRun[] {
  const runs = inClusters(scripts.map(draftOf), (drafts) => {
    try {
      return runDrafts(lab, drafts, options);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      return [nothing(error.message)];
    }
  });
  return runs.map((one) => one ?? nothing(undefined));
}
