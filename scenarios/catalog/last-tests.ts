// Most last tests need nothing that a run of the search leaves behind, and cost a tenth of such a run. Here they follow the start
// of the cluster at once, so a night can draw many commands, options and flags.
import * as fc from 'fast-check';
import {DEFAULTS} from '../../base/defaults.ts';
import {InputError} from '../../base/input-error.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {type LastTestName, TOOL_TESTS} from '../../cluster/probes/processes/choices.ts';
import {type Engine, MODEL} from '../../history/engine.ts';
import {isSince} from '../../server-core/release/release.ts';
import {newestOf} from '../../server-core/release/released.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {type DrawChoice, type Scenario, scenario} from '../scenario.ts';
import {between, planArbitrary} from '../search/draw.ts';
import {canRestore} from '../search/frame.ts';
import {hasNewRequests, WEIGHTED_LAST_TESTS} from '../search/space/examination.ts';
import {inTurn} from '../turns.ts';

const NAME = 'last-tests';
/** The first with etcdutl. */
const FIRST_RELEASE = '3.5.0';
/** The others keep a quorum while the leader is silent. */
const WITH_PEERS = 3;
/** For an election and a write. */
const SAFETY_US = SECOND_US;

function testsFor(release: string, engine: Engine, memberCount = WITH_PEERS): LastTestName[] {
  const lacking: LastTestName[] = [
    ...(canRestore({releases: [release], engine}) ? [] : TOOL_TESTS),
    ...(hasNewRequests(engine) ? [] : (['new-api'] as const)),
    ...(memberCount < WITH_PEERS ? (['silent-leader'] as const) : []),
  ];
  return WEIGHTED_LAST_TESTS.filter((test) => !lacking.includes(test));
}

function plansFor(choice: DrawChoice): fc.Arbitrary<Plan> {
  const {release = newestOf(), engine = MODEL, turn = 0} = choice;
  const test = inTurn(turn, testsFor(release, engine, choice.memberCount));
  const parts = {
    scenario: NAME,
    memberCounts: [test === 'silent-leader' ? WITH_PEERS : 1],
    safetyUs: SAFETY_US,
    faults: fc.constant<Plan['faults']>([]),
  };
  const plans = planArbitrary(parts, {...choice, release});
  if (!isSince(release, FIRST_RELEASE)) throw new InputError(`${NAME} takes releases from 3.5 on, not ${release}`);
  return fc.tuple(plans, between(0, 999_999)).map(([plan, pick]) => ({
    ...plan,
    cluster: {...plan.cluster, ...DEFAULTS.cluster, memberCount: plan.cluster.memberCount, electionTicks: 5},
    world: DEFAULTS.world,
    traffic: {...DEFAULTS.traffic, clientCount: 1, operationsPerSecond: 1, watcherCount: 0},
    checksProcesses: true,
    examination: {awaitsTasks: false, last: {test, pick}},
  }));
}

export const lastTests: Scenario = scenario({
  name: NAME,
  summary:
    'a new cluster gets one test of etcdctl, etcdutl, a flag at the edge of its type, or answers that must agree',
  promise: 'a tool does what its help says, and requests that mean the same get the same answer',
  fitsEngine: true,
  hasPlainTraffic: true,
  isComplete: true,
  plansFor,
});
