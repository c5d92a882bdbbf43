// tools/mutated-histories/maintenance.ts: clean runs of clients that maintain the cluster, and changes to what members answered them.
import {SECOND_US} from '../../base/time-units.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runScenario} from '../../scenarios/run-scenario.ts';
import type {Mutation, Subject, WritableRecord} from './mutation.ts';
import {answeredIn, changeOne, illegal, legal} from './mutation.ts';

const NO_SPACE = 'ResourceExhausted: etcdserver: mvcc: database space exceeded';

/** The clean run of a seed. */
export function recordMaintenance(seed: number): RunRecord {
  const {cluster: _, ...record} = runScenario('healthy', {
    seed,
    overrides: [
      {path: 'cluster.memberCount', value: 3},
      {path: 'cluster.flags', value: {}},
      {path: 'safetyUs', value: 10 * SECOND_US},
      {path: 'traffic.operationsPerSecond', value: 40},
      {path: 'traffic.valueSizeBytes', value: 8},
      {path: 'traffic.workloads', value: {compactors: 1, maintainers: 3}},
    ],
  });
  return record;
}

type Call = NonNullable<WritableRecord['calls']>[number];

/** Changes the response to one call of that method. `others`: those to the other calls. */
const inAnswer =
  (method: string, change: (response: Record<string, unknown>, others: readonly Call[], subject: Subject) => boolean) =>
  (subject: Subject): boolean => {
    const calls = (subject.record.calls ?? []).filter((call) => call.method === method && call.outcome.kind === 'ok');
    return changeOne(subject.random, calls, (call) => {
      const others = calls.filter((other) => other !== call);
      return call.outcome.kind === 'ok' && change(call.outcome.response, others, subject);
    });
  };

const responseOf = ({outcome}: Call): Readonly<Record<string, unknown>> =>
  outcome.kind === 'ok' ? outcome.response : {};

/** Such a request fails for want of space. It takes the place of a read, so that nothing else changes. */
const reject =
  (kind: 'put' | 'range', {hasAlarm}: {readonly hasAlarm: boolean}) =>
  (subject: Subject): boolean =>
    changeOne(subject.random, answeredIn(subject), ({operation}) => {
      if (operation.request.kind !== 'range') return false;
      if (kind === 'put') operation.request = {kind, key: operation.request.key, value: 'rejected'};
      if (hasAlarm) subject.record.alarmChanges = [{memberId: '0000000000000001', isRaised: true, atUs: 0}];
      operation.outcome = {kind: 'error', error: NO_SPACE, effect: 'none'};
      return true;
    });

export const MAINTENANCE_MUTATIONS: readonly Mutation[] = [
  illegal(
    'hash: two members return different ones',
    inAnswer('Maintenance/HashKV', (response, others) => {
      const {hashRevision, compactRevision} = response;
      const isSame = (other: Readonly<Record<string, unknown>>) =>
        other['hashRevision'] === hashRevision && other['compactRevision'] === compactRevision;
      if (!others.some((call) => isSame(responseOf(call)))) return false;
      response['hash'] = (Number(response['hash']) + 1) % 2 ** 32;
      return true;
    }),
  ),
  legal(
    'hash: another one after a compaction',
    inAnswer('Maintenance/HashKV', (response, others) => {
      const compactRevision = 1 + Math.max(0, ...others.map((call) => Number(responseOf(call)['compactRevision'])));
      Object.assign(response, {compactRevision, hash: (Number(response['hash']) + 1) % 2 ** 32});
      return true;
    }),
  ),
  illegal(
    'snapshot: its end is missing',
    inAnswer('Maintenance/Snapshot', (response) => {
      response['isWhole'] = false;
      return true;
    }),
  ),
  illegal(
    'snapshot: without the last write',
    inAnswer('Maintenance/Snapshot', (response, _, {store}) => {
      if (Number(response['revision']) >= store.revision) return false;
      response['revision'] = Number(response['revision']) + 1;
      return true;
    }),
  ),
  illegal('space: a read is rejected without reason', reject('range', {hasAlarm: false})),
  illegal('space: a read is rejected during the alarm', reject('range', {hasAlarm: true})),
  legal('space: a put is rejected during the alarm', reject('put', {hasAlarm: true})),
];
