// base/defaults.ts: the table of defaults: a cluster, its links and disks, and its traffic, where a plan says nothing else.
// Plans, simulated servers, links, disks and processes all read it. `npm run docs` prints it into docs/plans.md.
// Names and units are those of a plan. Scenarios draw other values for most of them, see scenarios/search/draw.ts.

/** The defaults, in the shape of a plan. */
export const DEFAULTS = {
  /** etcd's own defaults; --snapshot-count was 100,000 from 3.2 to 3.5. */
  cluster: {
    memberCount: 3,
    tickMs: 100,
    electionTicks: 10,
    snapshotCount: 10_000,
    snapshotCatchUpEntries: 5_000,
    walSegmentBytes: 64_000_000,
    backendBatchLimit: 10_000,
  },
  /** One data centre with good disks. */
  world: {
    schedulingDelayUsMax: 8,
    starvedOneIn: 4_096,
    starvedUsMax: 5_000,
    linkLatencyUsMin: 200,
    linkLatencyUsSpread: 300,
    linkLossOneIn: 0,
    fsyncUsMin: 200,
    fsyncUsSpread: 1_800,
  },
  traffic: {
    clientCount: 4,
    keyCount: 5,
    operationsPerSecond: 100,
    valueSizeBytes: 100,
    requestTimeoutUs: 3_000_000,
    watcherCount: 0,
    leaseHolderCount: 0,
    workloads: {},
    weights: {
      put: 30,
      get: 30,
      serializableGet: 5,
      range: 5,
      pastRange: 2,
      delete: 5,
      deleteRange: 2,
      compareAndSwap: 10,
      multiTxn: 5,
      readOnlyTxn: 2,
    },
  },
  safetyUs: 10_000_000,
  livenessUs: 30_000_000,
} as const;
