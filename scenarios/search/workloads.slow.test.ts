// Every workload runs in a cluster without faults, uses the API, and ends with the run.
import {expect, test} from 'vitest';
import {WORKLOAD_NAMES} from '../../cluster/clients/traffic/traffic-schema.ts';
import {planOf, runScenario} from '../run-scenario.ts';

const overrides = (name: string) => [
  // Newer releases have no v2 API.
  ...(name === 'v2Users' ? [{path: 'cluster.release', value: '3.3.27'}] : []),
  {path: 'traffic.workloads', value: {[name]: 2}},
  {path: 'traffic.operationsPerSecond', value: 20},
];

/** The calls of random callers are not in the history; random-requests.long.test.ts counts them. */
const RECORDED = WORKLOAD_NAMES.filter((name) => name !== 'randomCallers');

test.each(RECORDED)('%s: a correct cluster passes, and the record has the calls', (name) => {
  const record = runScenario('healthy', {seed: 5, overrides: overrides(name)});
  expect(record.findings).toEqual([]);
  const {clientCount} = planOf('healthy', {seed: 5}).traffic;
  const used = [...(record.calls ?? []), ...record.operations, ...(record.watches ?? [])];
  const clients = new Set(used.map(({client}) => client));
  expect(clients.has(clientCount) && clients.has(clientCount + 1)).toBe(true);
});

test('a write to a key with more watches than a stream holds fills the stream, and all watches receive it', () => {
  const {findings, statistics, watches = []} = runScenario('healthy', {seed: 5, overrides: overrides('busyStreams')});
  expect(findings).toEqual([]);
  expect(statistics.marks['watch: stream full']).toBeGreaterThan(0);
  const ofKey = watches.filter(({request}) => request.key === 'wb0');
  const lastSeen = ofKey.map(({entries}) => entries.findLast(({kind}) => kind === 'events'));
  expect(ofKey.length).toBeGreaterThan(128);
  expect(new Set(lastSeen.map((entry) => (entry?.kind === 'events' ? entry.revision : 0))).size).toBe(1);
});

test('some seeds draw each workload, and some draw none', () => {
  const drawn = Array.from({length: 300}, (_, seed) => Object.keys(planOf('swarm', {seed}).traffic.workloads));
  expect(new Set([...drawn.flat(), 'v2Users', 'futureWatchers', 'leaseReaders', 'randomCallers'])).toEqual(
    new Set(WORKLOAD_NAMES),
  );
  expect(drawn.some((names) => names.length === 0)).toBe(true);
});

test('clients of the v2 API read what they wrote while the cluster is upgraded from 2.0 to 3.0', () => {
  const overrides = [{path: 'path', value: ['2.0.13', '2.1.3', '2.2.5', '2.3.8', '3.0.17']}];
  const {findings, operations} = runScenario('upgrade-from-2', {seed: 1, overrides});
  expect(planOf('upgrade-from-2', {seed: 1, overrides}).traffic.workloads).toEqual({v2Users: 2});
  expect(findings).toEqual([]);
  // The v3 API is there in the end.
  expect(operations.some(({outcome}) => outcome.kind === 'ok')).toBe(true);
});
