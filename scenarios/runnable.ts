// scenarios/runnable.ts: whether an engine can run a scenario. A scenario whose faults cannot act would pass without
// having tested what its name says, so it is refused before it runs.
import {InputError, MissingProgram} from '../base/input-error.ts';
import {SECOND_US} from '../base/time-units.ts';
import {obstacleTo} from '../cluster/control/faults/fault-needs.ts';
import {clientOf, type Engine, engineOf, MODEL, offers, optionForBinary} from '../history/engine.ts';
import {type PlanOverride, planFileIn} from '../history/overrides.ts';
import {checkRelease} from '../server-core/release/released.ts';
import {ALL_SCENARIOS, BINARY_SCENARIOS, PROGRAM_SCENARIOS} from './catalog.ts';
import {type Plan, releasesOf} from './plan/plan.ts';
import {setupProblemOf} from './plan/setup-problem.ts';
import {planOf} from './run-scenario.ts';

/** The plans of these first seeds stand for a scenario. */
const SEEDS_TRIED = 30;

function binarySettingsIn({cluster, tls, checksProcesses}: Plan): string[] {
  return [
    ...Object.keys(cluster.binaryFlags ?? {}).map((flag) => `cluster.binaryFlags: ${flag}`),
    ...Object.keys(cluster.goVariables ?? {}).map((variable) => `cluster.goVariables: ${variable}`),
    ...Object.keys(cluster.loweredLimits ?? {}).map((limit) => `cluster.loweredLimits: ${limit}`),
    ...(cluster.readsEverySync === true ? ['cluster.readsEverySync: this setting'] : []),
    ...(tls === undefined ? [] : ['tls: this setting']),
    ...(checksProcesses === true ? ['checksProcesses: this setting'] : []),
  ];
}

/** Throws InputError if the plan has a release whose binary was not given, or that the model does not know. */
export function requireBinaries(plan: Plan, engine: Engine): void {
  if (plan.experiments !== undefined && !offers(engine, 'functions'))
    throw new InputError('experiments: they are only for a binary on the virtual clock; add --binary PATH');
  const connects = plan.requests?.some(({calls}) => calls.some(({op}) => op === 'connect'));
  if (connects === true && !offers(engine, 'functions'))
    throw new InputError('requests: the op connect is only for a binary on the virtual clock; add --binary PATH');
  const [setting] = binarySettingsIn(plan);
  if (setting !== undefined && !offers(engine, 'functions'))
    throw new InputError(`${setting} is only for a binary on the virtual clock; add --binary PATH`);
  if (engine.program === 'model') {
    for (const release of releasesOf(plan)) checkRelease(release, 'the plan', 'v2-and-v3');
    return;
  }
  const missing = releasesOf(plan).filter((release) => !(release in engine.binaries));
  if (missing.length === 0) return;
  const options = missing.map((release) => optionForBinary(engine, release));
  const [given, ...others] = Object.keys(engine.binaries);
  const canReplace = given !== undefined && others.length === 0 && releasesOf(plan).length === 1;
  const instead = canReplace ? `, or --release ${given} to run the plan on the binary that you have given` : '';
  throw new MissingProgram(`this run needs etcd ${missing.join(', ')}: add ${options.join(' ')}${instead}`);
}

/** Every scenario with faults has some within this time. */
const WITH_FAULTS_US = 3 * SECOND_US;

/** Throws InputError if the phase with faults is so short that no seed has one. */
function requireTimeForFaults(scenario: string, overrides: readonly PlanOverride[]): void {
  const length = overrides.findLast(({path}) => path === 'safetyUs');
  if (typeof length?.value !== 'number' || length.value >= WITH_FAULTS_US) return;
  const acts = (chosen: readonly PlanOverride[], seed: number): boolean => {
    const {faults, steps, requests = []} = planOf(scenario, {seed, overrides: chosen});
    return faults.length + steps.length + requests.length > 0;
  };
  const seeds = Array.from({length: SEEDS_TRIED}, (_, index) => index + 1);
  const usual = overrides.filter((one) => one !== length);
  if (!acts(usual, 1) || seeds.some((seed) => acts(overrides, seed))) return;
  throw new InputError(
    `--for: ${scenario} has no fault in so short a time, so it would not be tested; use at least ${WITH_FAULTS_US / SECOND_US}s, or the scenario healthy`,
  );
}

/**
 * Throws InputError if the scenario does not take these options, or if their engine cannot inject its faults: in most
 * of its plans, most faults could not act. The user's own plan is refused only if none of its faults can act.
 */
export function requireRunnable(scenario: string, overrides: readonly PlanOverride[], seed = 1): void {
  const engine = engineOf({overrides});
  const isOwnPlan = planFileIn(overrides) !== undefined;
  if (clientOf(engine) === undefined && PROGRAM_SCENARIOS.some(({name}) => name === scenario))
    throw new InputError(
      `${scenario} aims its faults at your program: use serve --chaos ${scenario} -- COMMAND, ` +
        'or add --binary PATH -- GO-PROGRAM',
    );
  if (!isOwnPlan && !offers(engine, 'functions') && BINARY_SCENARIOS.some(({name}) => name === scenario))
    throw new InputError(`${scenario} needs a real etcd on the virtual clock: add --binary PATH`);
  // The model has every fault and release, so one plan shows whether the options fit.
  const fitsEngine = ALL_SCENARIOS.some((one) => one.name === scenario && one.fitsEngine === true);
  const seeds =
    engine === MODEL || isOwnPlan || fitsEngine ? [seed] : Array.from({length: SEEDS_TRIED}, (_, index) => index + 1);
  const plans = seeds.map((one) => planOf(scenario, {seed: one, overrides}));
  for (const plan of plans) requireBinaries(plan, engine);
  const lacking = plans.flatMap((plan) => setupProblemOf(plan, engine) ?? []);
  if (lacking.length > plans.length / 2) throw lacking[0];
  if (!isOwnPlan) requireTimeForFaults(scenario, overrides);
  const hindered = plans.flatMap(({faults}) => {
    const obstacles = faults.flatMap((fault) => obstacleTo(fault, engine) ?? []);
    const toleratedCount = isOwnPlan ? faults.length - 1 : faults.length / 2;
    return obstacles.length > toleratedCount ? obstacles.slice(0, 1) : [];
  });
  if (hindered.length <= plans.length / 2) return;
  if (engine.program === 'model' && engine.view === 'inside')
    throw new InputError(`${scenario} is skipped: ${hindered[0]}`);
  const option = engine.program === 'model' ? '--black-box' : engine.clock === 'real' ? '--real-time' : '--binary';
  throw new InputError(
    `${scenario} is skipped, because these members cannot have its faults (${hindered[0]}); run it without ${option}`,
  );
}
