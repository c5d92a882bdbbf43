// tools/bench/processes.ts: what the checks for leaks, hangs and limits add to a run of the search, and which part of its
// CPU time goes to crowds, long histories and connections that misbehave.
import {isApiCall, type PlannedCall} from '../../cluster/clients/requests/request-schema.ts';
import {overridesFor} from '../../history/engine.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import type {Figure} from './figure.ts';
import {engineWithDriver, secondsOfRun, WARM_UP_COUNT} from './run-pairs.ts';

/** The smallest crowd. Only those and long histories repeat one call so often, or have so many streams. */
const CROWD_MIN = 40;

function isUsual({calls}: {readonly calls: readonly PlannedCall[]}): boolean {
  const streams = new Set(calls.flatMap((call) => (call.op === 'send' ? call.stream : [])));
  const isOfCrowd = (call: PlannedCall): boolean => isApiCall(call) && (call.times ?? 1) >= CROWD_MIN;
  return streams.size < CROWD_MIN && calls.every((call) => call.op !== 'connect' && !isOfCrowd(call));
}

/** Undefined: the plan has neither. */
function withoutCrowdsAndRudeness(plan: Plan): Plan | undefined {
  const {requests = []} = plan;
  const usual = requests.filter(isUsual);
  return usual.length === requests.length ? undefined : {...plan, requests: usual};
}

/** Throws InputError. */
export async function processBenches(path: string, quick: boolean): Promise<Figure[]> {
  const engine = await engineWithDriver(path);
  const overrides = overridesFor(engine);
  const sums = {whole: 0, unchecked: 0, usual: 0};
  for (let seed = 1, count = -WARM_UP_COUNT; count < (quick ? 5 : 80); seed++) {
    const plan = planOf('search', {seed, overrides});
    const whole = secondsOfRun(plan, seed, engine);
    if (whole === undefined) continue;
    const {checksProcesses: _, ...uncheckedPlan} = plan;
    const unchecked = secondsOfRun(uncheckedPlan, seed, engine);
    const usualPlan = withoutCrowdsAndRudeness(plan);
    const usual = usualPlan === undefined ? whole : secondsOfRun(usualPlan, seed, engine);
    if (unchecked === undefined || usual === undefined || count++ < 0) continue;
    sums.whole += whole;
    sums.unchecked += unchecked;
    sums.usual += usual;
  }
  const percent = {unit: '%', better: 'lower'} as const;
  return [
    {
      ...percent,
      name: 'what the checks of processes add to the search',
      value: 100 * (sums.whole / sums.unchecked - 1),
      goal: 10,
    },
    {
      ...percent,
      name: 'the part of crowds and rude connections in the search',
      value: 100 * (1 - sums.usual / sums.whole),
      goal: 20,
    },
  ];
}
