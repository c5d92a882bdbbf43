// cluster/clients/traffic/traffic-schema.ts: what random clients send, as data.
import {z} from 'zod';
import {DEFAULTS} from '../../../base/defaults.ts';
import {HOUR_US, whole} from '../../setup/limits.ts';

const WEIGHT_MAX = 1_000_000;

const defaultWeights = DEFAULTS.traffic.weights;
const weight = (kind: keyof typeof defaultWeights) => whole(0, WEIGHT_MAX).default(defaultWeights[kind]);

const weights = z.strictObject({
  put: weight('put'),
  get: weight('get'),
  serializableGet: weight('serializableGet'),
  range: weight('range'),
  pastRange: weight('pastRange'),
  delete: weight('delete'),
  deleteRange: weight('deleteRange'),
  compareAndSwap: weight('compareAndSwap'),
  multiTxn: weight('multiTxn'),
  readOnlyTxn: weight('readOnlyTxn'),
});

/** Clients that use one part of the API, and what they do. */
const WORKLOADS = {
  compactors: 'compact the store every few seconds',
  leaseHolders: 'have leases of a few seconds with keys',
  lockers: 'use locks and elections',
  users: 'log in as users with few permissions, which root changes; all other clients get a user too',
  informers: 'list, watch and update keys as Kubernetes does',
  kvOptionUsers: 'use every option of reads, writes and transactions',
  maintainers: 'defragment members, compare hashes, read snapshots, disarm alarms',
  quotaFillers: 'write until the database has reached its quota, and recover',
  watchCrowds: 'open many short watches from past revisions',
  busyStreams: 'have more watches on one stream than it holds events',
  carelessClients: 'send requests that etcd must reject, and list users and roles',
  longLeaseHolders: 'have leases of several minutes',
  leaseCrowds: 'have more than a thousand leases that end at the same time',
  v2Users: 'use the v2 API of 2.0 to 3.5',
  largeWriters: 'write a few values of up to the largest request that etcd accepts, and larger ones',
  memberUpdaters: 'set the peer URLs of members to what they are, several at the same time',
  futureWatchers: 'watch from revisions that do not exist yet',
  leaseReaders: 'request the remaining time of a lease from one member each, several times a second',
  randomCallers:
    'send random requests with every RPC and option; only the comparison of a binary with the model judges them, so prefer `requests`',
} as const;

export type WorkloadName = keyof typeof WORKLOADS;
export const WORKLOAD_NAMES = Object.keys(WORKLOADS) as WorkloadName[];

const RANDOM_CALL_SEED_MAX = 1_000_000_000;
const RANDOM_CALL_TOPICS = ['keys', 'watches', 'leases', 'users', 'members', 'maintenance'] as const;
export type RandomCallTopic = (typeof RANDOM_CALL_TOPICS)[number];

const ofTraffic = DEFAULTS.traffic;
export const trafficSchema = z.strictObject({
  clientCount: whole(1, 1_000).default(ofTraffic.clientCount).describe('clients that read and write'),
  keyCount: whole(1, 10_000).default(ofTraffic.keyCount).describe('keys that they share'),
  operationsPerSecond: z
    .number()
    .min(0)
    .max(100_000)
    .default(ofTraffic.operationsPerSecond)
    .describe(
      'of all clients together, such as 100 or 0.1; 0: each client sends a request as soon as it has the last response',
    ),
  valueSizeBytes: whole(1, 10_000_000).default(ofTraffic.valueSizeBytes).describe('size of a value'),
  requestTimeoutUs: whole(1, HOUR_US).default(ofTraffic.requestTimeoutUs).describe('deadline of a request'),
  weights: weights.prefault({}).describe('how often clients send each kind of request'),
  watcherCount: whole(0, 100).default(ofTraffic.watcherCount).describe('clients that only watch'),
  leaseHolderCount: whole(0, 100)
    .default(ofTraffic.leaseHolderCount)
    .describe('clients that keep leases without keys alive'),
  workloads: z
    .partialRecord(z.enum(WORKLOAD_NAMES), whole(0, 100))
    .default(ofTraffic.workloads)
    .describe(`more clients of each kind: ${WORKLOAD_NAMES.map((name) => `${name} (${WORKLOADS[name]})`).join(', ')}`),
  randomCallSeed: whole(0, RANDOM_CALL_SEED_MAX)
    .optional()
    .describe('draws the requests of randomCallers, so that they are the same with every seed of the run'),
  randomCallTopic: z
    .enum(RANDOM_CALL_TOPICS)
    .optional()
    .describe('the part of the API that most requests of randomCallers use; without it, they use all parts in turn'),
});

export type TrafficPlan = z.infer<typeof trafficSchema>;
export type OperationKind = keyof TrafficPlan['weights'];
