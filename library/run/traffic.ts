// library/run/traffic.ts: random clients next to a case's own steps. Each reads and writes at a rate, on a machine of its own; everything is
// recorded and judged. The requests are those of the scenarios (cluster/clients/traffic/traffic-client.ts).

import {InputError} from '../../base/input-error.ts';
import {trafficClient} from '../../cluster/clients/traffic/traffic-client.ts';
import type {TrafficPlan} from '../../cluster/clients/traffic/traffic-schema.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import {Client} from '../../server-core/client/client.ts';
import {knownFieldsOf} from '../../server-core/mvcc/known-fields.ts';
import {checkNames} from './names.ts';

export interface TrafficSpec {
  readonly clients: number;
  readonly keys: number;
  /** Operations each second, over all clients. */
  readonly rate: number;
  readonly valueSize: number;
  /** Absent: the default. */
  readonly timeoutUs?: number;
  readonly weights?: Partial<TrafficPlan['weights']>;
  readonly endpoints: readonly string[];
  /** The oldest release that the clients will see; they use no newer options. */
  readonly release: string;
  /** Number of the first of these clients in the history. */
  readonly firstIndex: number;
}

export const TRAFFIC_DEFAULTS = {clients: 3, keys: 5, rate: 100, valueSize: 8} as const;

const REQUEST_TIMEOUT_US = 3_000_000;
const WEIGHTS: TrafficPlan['weights'] = {
  put: 30,
  get: 30,
  serializableGet: 5,
  range: 5,
  pastRange: 3,
  delete: 5,
  deleteRange: 2,
  compareAndSwap: 10,
  multiTxn: 5,
  readOnlyTxn: 3,
};

export const TRAFFIC_REQUESTS: readonly string[] = Object.keys(WEIGHTS);

/** Throws InputError. */
export function checkWeights(weights: Partial<TrafficPlan['weights']>): void {
  checkNames(weights, TRAFFIC_REQUESTS, 'traffic: weights');
  const values = Object.values(weights);
  if (values.every((one) => Number.isInteger(one) && one >= 0) && values.some((one) => one > 0)) return;
  throw new InputError('traffic: weights: use whole numbers, at least one above 0, as in {put: 1, get: 9}');
}

/** What the clients do now. */
export type TrafficMode = 'draw' | 'pause' | 'stop';

/** Clients that run. */
export interface StartedTraffic {
  readonly hosts: readonly string[];
  setMode(mode: TrafficMode): void;
}

/** Starts the clients. `onCall` is called for each operation. */
export function startTraffic(port: ClusterPort, id: number, spec: TrafficSpec, onCall: () => void): StartedTraffic {
  const {
    clients,
    keys,
    rate,
    valueSize,
    endpoints,
    release,
    firstIndex,
    timeoutUs = REQUEST_TIMEOUT_US,
    weights,
  } = spec;
  const none = Object.fromEntries(TRAFFIC_REQUESTS.map((name) => [name, 0])) as TrafficPlan['weights'];
  let mode: TrafficMode = 'draw';
  const plan: TrafficPlan = {
    clientCount: clients,
    keyCount: keys,
    operationsPerSecond: rate,
    valueSizeBytes: valueSize,
    requestTimeoutUs: timeoutUs,
    weights: weights === undefined ? WEIGHTS : {...none, ...weights},
    watcherCount: 0,
    leaseHolderCount: 0,
    workloads: {},
  };
  const {recorder} = port.historyOf(endpoints[0]);
  const hosts = Array.from({length: clients}, (_, i) => `t${id + 1}-${i + 1}`);
  for (const [i, host] of hosts.entries()) {
    port.host(host).spawn('traffic', (env) => {
      const client = new Client(env, {endpoints, requestTimeoutUs: timeoutUs});
      const options = {index: firstIndex + i, plan, client, recorder, onCall, switch: {mode: () => mode}};
      return trafficClient(env, {...options, known: knownFieldsOf(release)});
    });
  }
  const setMode = (next: TrafficMode): void => {
    mode = next;
  };
  return {hosts, setMode};
}
