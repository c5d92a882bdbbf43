// scenarios/plan/plan-size.ts: plans whose numbers are fine one by one but too large together: a run must end, and its record must fit into memory.
// The estimates were measured with `etcdsim run healthy`: with small values an operation costs about 10 KB, members, disks and the record
// together, and each byte of a value is kept about twelve times.

import {LIMITS} from '../../base/limits.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {requestCountOf} from '../../cluster/clients/requests/request-schema.ts';
import type {Problem} from '../../cluster/setup/problems.ts';
import type {Plan} from './plan-schema.ts';
import {isRepeated, repetitionCountOf} from './repetitions.ts';

const OPERATION_BYTES = 10_000;
const COPIES_OF_VALUES = 12;
/** Node's default heap is 2 GB on a machine with 4 GB. The estimate is higher than what a run needs. */
const MEMORY_BYTES_MAX = LIMITS.planMemory.value;
/** Heartbeat intervals that one member counts in a run: about a minute of computing time. */
const TICKS_MAX = LIMITS.planTicks.value;

/** Every product of settings that is too large. */
export function sizeProblems(plan: Plan): Problem[] {
  const {traffic, cluster} = plan;
  const lengthUs = lengthUsOf(plan);
  const problems: Problem[] = [];
  const operationCountMax = operationCountMaxOf(traffic);
  const operationCount = Math.ceil((operationsPerSecondOf(plan) * lengthUs) / SECOND_US);
  if (operationCount > operationCountMax) {
    const what = `about ${operationCount} operations with values of ${traffic.valueSizeBytes} bytes do not fit into memory`;
    const way = `use a shorter safetyUs, fewer operationsPerSecond or a smaller valueSizeBytes`;
    const at = traffic.valueSizeBytes > VALUE_BYTES_USUAL ? 'traffic.valueSizeBytes' : 'safetyUs';
    problems.push({at, message: `${what}; the limit is about ${operationCountMax}: ${way}`});
  }
  const requestCount = requestCountOf(plan.requests);
  if (requestCount > LIMITS.planRequests.value) {
    const message = `${requestCount} requests are more than the limit of ${LIMITS.planRequests.value}; remove some`;
    problems.push({at: 'requests', message});
  }
  problems.push(...repeatProblems(plan));
  const tickCount = lengthUs / (cluster.tickMs * 1_000);
  if (tickCount > TICKS_MAX) {
    const tickMsMin = Math.ceil(lengthUs / (TICKS_MAX * 1_000));
    const length = `${Math.ceil(lengthUs / SECOND_US)} s`;
    const message = `heartbeats every ${cluster.tickMs} ms take too long to simulate over ${length}; use ${tickMsMin} or more, or a shorter safetyUs`;
    problems.push({at: 'cluster.tickMs', message});
  }
  return problems;
}

/** The limits for faults and requests count each repetition. */
function repeatProblems(plan: Plan): Problem[] {
  const {repeat, faults, requests = []} = plan;
  if (repeat === undefined) return [];
  const repeatedFaults = faults.filter((fault) => isRepeated(fault, plan));
  const groups = requests.filter((group) => isRepeated(group, plan));
  if (repeatedFaults.length + groups.length === 0 || repeat.fromUs >= plan.safetyUs) {
    const message = 'no fault or request comes between this time and safetyUs; use an earlier time, or remove `repeat`';
    return [{at: 'repeat.fromUs', message}];
  }
  const count = repetitionCountOf(plan);
  const callCount = groups.reduce((sum, {calls}) => sum + Math.max(1, calls.length), 0);
  const sizes = [
    ['faults', count * repeatedFaults.length, LIMITS.planFaults.value],
    ['requests', count * Math.max(callCount, requestCountOf(groups)), LIMITS.planRequests.value],
  ] as const;
  return sizes.flatMap(([name, size, limit]) => {
    const message = `${count} repetitions have ${size} ${name}, and the limit is ${limit}; use a longer everyUs, or a shorter safetyUs`;
    return size > limit ? [{at: 'repeat.everyUs', message}] : [];
  });
}

/** The highest rate of operations with which the record of a plan fits into memory; at least 1. */
export const operationsPerSecondMax = (plan: Plan): number =>
  Math.max(1, Math.floor((operationCountMaxOf(plan.traffic) * SECOND_US) / lengthUsOf(plan)));

/** How many operations fit into memory. */
function operationCountMaxOf(traffic: Plan['traffic']): number {
  const valueBytes = COPIES_OF_VALUES * valuesPerOperation(traffic) * traffic.valueSizeBytes;
  return Math.floor(MEMORY_BYTES_MAX / (OPERATION_BYTES + valueBytes));
}

/** Scenarios draw values up to this size. */
const VALUE_BYTES_USUAL = 1_000;

/** How long traffic lasts at least: safetyUs, or until the steps have waited as long as they say. */
function lengthUsOf({safetyUs, steps}: Plan): number {
  let us = 0;
  for (const step of steps) us = Math.max(us, step.atUs ?? 0) + (step.kind === 'wait' ? step.us : 0);
  return Math.max(safetyUs, us);
}

/** Without a rate, an operation takes about three round trips and three fsyncs. */
function operationsPerSecondOf({traffic, world}: Plan): number {
  if (traffic.operationsPerSecond > 0) return traffic.operationsPerSecond;
  const roundTripUs = 2 * world.linkLatencyUsMin + world.linkLatencyUsSpread;
  const fsyncUs = world.fsyncUsMin + world.fsyncUsSpread / 2;
  return (traffic.clientCount * SECOND_US) / (3 * (roundTripUs + fsyncUs));
}

/** Values that an average operation writes and reads; ranges over all keys return up to keyCount of them. */
function valuesPerOperation({weights, keyCount}: Plan['traffic']): number {
  const values: Readonly<Record<keyof typeof weights, number>> = {
    put: 1.25,
    get: 1,
    serializableGet: 1,
    range: keyCount / 4 + 1,
    pastRange: keyCount,
    delete: 0.5,
    deleteRange: 0,
    compareAndSwap: 1,
    multiTxn: 2,
    readOnlyTxn: keyCount / 2 + 1,
  };
  let [sum, total] = [0, 0];
  for (const [kind, weight] of Object.entries(weights)) {
    sum += weight * values[kind as keyof typeof weights];
    total += weight;
  }
  return total === 0 ? 0 : sum / total;
}
