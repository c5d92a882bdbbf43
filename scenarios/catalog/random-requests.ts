// The random requests of `compare`, with every RPC and option, while members crash and lose their connections. The run is
// short and has few other clients, so that most of its cost is in requests. Only binaries are compared with the model.
import * as fc from 'fast-check';
import {DEFAULTS} from '../../base/defaults.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {RANDOM_CALL_SEED_MAX, RANDOM_CALL_TOPICS} from '../../cluster/traffic/traffic-schema.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {scenario} from '../scenario.ts';
import {between, faultArbitraries, planArbitrary} from '../search/draw.ts';
import {withFunctionFaults} from '../search/function-faults.ts';

const name = 'random-requests';
/** Members accept a change of the membership only after five seconds of connections. */
const safetyUs = 8 * SECOND_US;
/** The requests are the point, so faults are short. */
const FAULT_US_MAX = 1_500_000;
const FUNCTION_FAULTS_ONE_IN = 4;

const faults = faultArbitraries(safetyUs);
const kinds = [faults.kill, faults.kill, faults['power-off'], faults.partition, faults.pause];
const parts = {
  scenario: name,
  memberCounts: [1, 1, 3],
  safetyUs,
  faults: fc.array(fc.oneof(...kinds), {minLength: 1, maxLength: 3}),
};

/** Half of the runs stay with one part of the API, so that its requests meet each other more often. */
function topicOf(lot: number): Pick<Plan['traffic'], 'randomCallTopic'> {
  const random = Random.fromSeed(lot).stream('topic');
  return random.below(2) === 0 ? {} : {randomCallTopic: random.pick(RANDOM_CALL_TOPICS)};
}

const dense = (plan: Plan, randomCallSeed: number): Plan => ({
  ...plan,
  cluster: {...plan.cluster, snapshotCount: Math.min(plan.cluster.snapshotCount, 50), snapshotCatchUpEntries: 5},
  world: {...DEFAULTS.world},
  faults: plan.faults.map((fault) => ({...fault, durationUs: Math.min(fault.durationUs, FAULT_US_MAX)})),
  traffic: {
    ...plan.traffic,
    ...{clientCount: 1, operationsPerSecond: 5, watcherCount: 0, leaseHolderCount: 0, valueSizeBytes: 8},
    requestTimeoutUs: SECOND_US,
    workloads: {randomCallers: 1},
    randomCallSeed,
    ...topicOf(randomCallSeed),
  },
});

export const randomRequests = scenario({
  name,
  summary: 'random requests with every RPC and option, while members crash, pause or lose their connections',
  promise: 'responses, watch events and databases are those of the model',
  hasPlainTraffic: true,
  isComplete: true,
  plansFor: (choice) =>
    fc.tuple(planArbitrary(parts, choice), between(0, RANDOM_CALL_SEED_MAX)).map(([drawn, lot]) => {
      const plan = dense(drawn, lot);
      return lot % FUNCTION_FAULTS_ONE_IN === 0 ? withFunctionFaults(plan, Random.fromSeed(lot)) : plan;
    }),
});
