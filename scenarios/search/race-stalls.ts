// scenarios/search/race-stalls.ts: what the search adds for builds with Go's race detector. A goroutine that runs until it
// blocks soon passes some lock or channel, and that orders its accesses before those of the next goroutine by chance. One that
// stalls just before it leaves them unordered, so the detector can report them.
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Build} from '../../history/overrides.ts';
import type {Plan} from '../plan/plan-schema.ts';

/** Long enough for other goroutines to get work, and far below a heartbeat. */
const STALL_US = 5_000;

/** The plan with short stalls at every lock and channel for as long as it has faults, if a build has the detector. */
export function withRaceStalls(plan: Plan, builds: readonly Build[]): Plan {
  if (!builds.some(({hasRaceDetector}) => hasRaceDetector === true)) return plan;
  const stalls: Fault = {
    kind: 'stalls',
    atUs: 0,
    durationUs: plan.safetyUs,
    target: {who: 'all'},
    at: 'locks',
    delayUs: STALL_US,
    oneIn: 1,
    pick: 0,
  };
  return {...plan, faults: [stalls, ...plan.faults]};
}
