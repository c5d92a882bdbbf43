// runs/guide/guessed-work.ts: what a plan will roughly cost on a binary, in events, before it has run.
import {SECOND_US} from '../../base/time-units.ts';
import {requestCountOf} from '../../cluster/requests/request-schema.ts';
import type {Step} from '../../cluster/steps/steps.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';

/** What a member does in one second without clients, and what a workload and a request add to that. */
const EVENTS_PER_MEMBER_SECOND = 400;
const EVENTS_PER_WORKLOAD = 40;
const EVENTS_PER_REQUEST = 4;
/** Copying this many bytes takes as long as an event. */
const BYTES_PER_EVENT = 1_500;
/** About what a client of the workload `largeWriters` writes in a second. */
const LARGE_WRITER_BYTES = 1_500_000;
const STEP_SECONDS = 0.3;
/** etcd accepts a new member only after five seconds of connections. */
const SLOW_STEP_SECONDS: Partial<Record<Step['kind'], number>> = {audit: 15, add: 6};

export function guessedWork({cluster, safetyUs, steps, traffic, requests}: Plan): number {
  const stepSeconds = steps.reduce((sum, {kind}) => sum + (SLOW_STEP_SECONDS[kind] ?? STEP_SECONDS), 0);
  const addedCount = steps.filter(({kind}) => kind === 'add').length;
  const {operationsPerSecond, valueSizeBytes, workloads} = traffic;
  const bytes = operationsPerSecond * valueSizeBytes + (workloads.largeWriters ?? 0) * LARGE_WRITER_BYTES;
  const ofClients = EVENTS_PER_REQUEST * operationsPerSecond + EVENTS_PER_WORKLOAD * Object.keys(workloads).length;
  const perSecond = EVENTS_PER_MEMBER_SECOND + ofClients + bytes / BYTES_PER_EVENT;
  const listed = cluster.memberCount * EVENTS_PER_REQUEST * requestCountOf(requests);
  return listed + (cluster.memberCount + addedCount / 2) * (safetyUs / SECOND_US + stepSeconds) * perSecond;
}
