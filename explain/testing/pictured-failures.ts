// explain/testing/pictured-failures.ts: small failures of different kinds, and their stories without the search for a cause.
import {StepRecording} from '../../cluster/evidence/step-recording.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Story} from '../../reports/story/story.ts';
import {runStored, type StoredPlan} from '../../scenarios/testing/plans.ts';
import {storyOf} from '../story/tell.ts';

interface Failure {
  readonly plan: StoredPlan;
  readonly plant?: string;
  /** The finding that the story is about; undefined: this run has none. */
  readonly find: (record: RunRecord) => Finding | undefined;
}

const SEEDS_MAX = 160;
const byRule = (name: string) => (record: RunRecord) => record.findings.find(({rule}) => rule === name);
const steady = (latencyUs: number) => ({
  schedulingDelayUsMax: 4,
  linkLatencyUsMin: latencyUs,
  linkLatencyUsSpread: 0,
  fsyncUsMin: 100,
  fsyncUsSpread: 0,
});
const NO_REQUESTS = {
  serializableGet: 0,
  range: 0,
  pastRange: 0,
  delete: 0,
  deleteRange: 0,
  compareAndSwap: 0,
  multiTxn: 0,
  readOnlyTxn: 0,
};
const ONE_WRITER = {
  clientCount: 1,
  keyCount: 1,
  operationsPerSecond: 1,
  watcherCount: 0,
  leaseHolderCount: 0,
  weights: {...NO_REQUESTS, put: 1, get: 0},
};

/** The small case of `partition-leader --seed 4 --plant stale-read`. */
export const STALE_READ: Failure = {
  plan: {
    scenario: 'partition-leader',
    cluster: {release: '3.6.0', memberCount: 3},
    world: steady(1_000),
    traffic: {
      ...ONE_WRITER,
      operationsPerSecond: 5,
      requestTimeoutUs: 1_000_000,
      weights: {...NO_REQUESTS, put: 1, get: 1},
    },
    faults: [
      {
        kind: 'partition',
        atUs: 1_500_000,
        durationUs: 3_000_000,
        target: {who: 'leader'},
        shape: 'isolate',
        clientsToo: false,
      },
    ],
    safetyUs: 5_000_000,
  },
  plant: 'stale-read',
  find: byRule('stale-read'),
};

/** After --force-new-cluster, a member has its old peer URL again. Its database still lists the member of the cluster before the restore. */
export const OLD_PEER_URL: Failure = {
  plan: {
    scenario: 'disaster-recovery',
    cluster: {release: '3.4.10', memberCount: 1, flags: {'unsafe-no-fsync': 'true'}},
    world: steady(1_000),
    traffic: ONE_WRITER,
    history: 'restored',
    steps: [
      {kind: 'snapshot-save', member: 'm1'},
      {kind: 'snapshot-restore', members: ['m7', 'm8', 'm9'], release: '3.4.10'},
      {kind: 'update-peer-url', member: 'm7'},
      {kind: 'stop', member: 'm7'},
      {kind: 'force-new-cluster', member: 'm7'},
      {kind: 'wait-healthy'},
    ],
    safetyUs: 3_000_000,
  },
  find: byRule('other-members-too-long'),
};

/** A watch is rejected because its client has no valid token (#12385). */
export const REJECTED_WATCH: Failure = {
  plan: {
    scenario: 'swarm',
    cluster: {release: '3.4.10', memberCount: 1},
    world: steady(10_000),
    traffic: {...ONE_WRITER, workloads: {users: 1, watchCrowds: 1}},
    safetyUs: 266_673,
  },
  find: byRule('denied-despite-permission'),
};

/** The story of the first seed with the failure. */
export function storyAbout({plan, plant, find}: Failure): Story {
  for (let seed = 1; seed <= SEEDS_MAX; seed++) {
    const steps = new StepRecording();
    const record = runStored(plan, {seed, plant, steps});
    const finding = find(record);
    if (finding === undefined) continue;
    const size = {faults: 0, steps: 0, members: record.members.length, operations: record.operations.length};
    return storyOf(
      {record, steps, finding},
      {
        cause: {kind: 'new', certainty: 'unknown'},
        variants: [{change: 'unchanged', failed: 20, runs: 20, note: ''}],
        harmsClients: true,
        original: size,
        small: {...size, trials: 0, cpuSeconds: 0},
        originalRun: record,
        command: 'etcdsim run small.json',
        needed: {flags: {}, steps: false},
      },
    );
  }
  throw new Error(`the failure does not occur with ${SEEDS_MAX} seeds: change the plan`);
}
