// Faults that are aimed at the user's program, and the few faults of members that clients notice most.
import {DEFAULTS} from '../../base/defaults.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {clientOf, MODEL} from '../../history/engine.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {type DrawChoice, type Scenario, scenario} from '../scenario.ts';
import {between, NO_WEIGHTS, planArbitrary} from '../search/draw.ts';
import {faultsInTurns, PROGRAM_START_US, spreadFaults} from '../search/program-faults.ts';
import {GENTLE_FAULTS, PROGRAM_FAULTS, type ProgramFaults} from '../search/space/program-faults.ts';

const SAFETY_US = 50 * SECOND_US;

/** One client of ours shows at the end that the cluster makes progress. Until then the keys are the program's. */
const quiet = (plan: Plan): Plan => ({
  ...plan,
  world: {...DEFAULTS.world},
  traffic: {
    ...plan.traffic,
    clientCount: 1,
    watcherCount: 0,
    operationsPerSecond: 1,
    weights: {...NO_WEIGHTS, get: 1},
  },
});

function programScenario(named: Pick<Scenario, 'name' | 'summary'>, table: ProgramFaults): Scenario {
  const plansFor = (choice: DrawChoice) => {
    const {memberCount = 3, engine = MODEL} = choice;
    const {profile, replicas} = clientOf(engine) ?? {};
    const lengthUs = choice.safetyUs ?? SAFETY_US;
    const faults = between(0, 1_000_000_000).map((lot) => {
      const scene = {random: Random.fromSeed(lot).stream('turns'), memberCount, replicas, profile};
      return profile === undefined
        ? faultsInTurns(table, scene, lengthUs)
        : spreadFaults(table, scene, profile, lengthUs);
    });
    const parts = {scenario: named.name, safetyUs: lengthUs, faults, memberCounts: [memberCount]};
    return planArbitrary(parts, choice).map((plan) => {
      // A long outage is of no use if the phase ends it early. The phase ends with the program anyway.
      const lasting = plan.faults.filter(({atUs}) => (profile === undefined ? atUs === lengthUs - 1 : atUs > 0));
      const safetyUs = choice.safetyUs ?? Math.max(lengthUs, ...lasting.map(({atUs, durationUs}) => atUs + durationUs));
      return quiet({...plan, safetyUs, ...(clientOf(engine) && {programStartUs: PROGRAM_START_US})});
    });
  };
  return scenario({...named, promise: 'a correct program passes', hasPlainTraffic: true, isComplete: true, plansFor});
}

export const clients = programScenario(
  {
    name: 'clients',
    summary:
      'your program loses leases, responses, connections and tokens, is paused, and must cope with delayed requests, compactions, unresponsive members, a lost quorum and a full quota',
  },
  PROGRAM_FAULTS,
);

export const gentleClients = programScenario(
  {
    name: 'clients-gentle',
    summary:
      'only what clientv3 should hide from your program: short delays and pauses, idle connections that break, and tokens that expire',
  },
  GENTLE_FAULTS,
);
