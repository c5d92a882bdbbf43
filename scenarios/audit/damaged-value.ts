// scenarios/audit/damaged-value.ts: members that are set to compare their hashes must notice a damaged value. The cluster
// does not recover from that by itself, so it comes last. Source: etcd documentation, "Data corruption".
import type {Fiber} from '../../base/env/fiber.ts';
import {flipBit} from '../../cluster/operator/damaged-data.ts';
import {finding} from '../../history/findings/finding.ts';
import type {AlarmResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {PutResponse, RangeResponse} from '../../server-core/etcdserverpb/types.ts';
import {unfinishedAmong} from './at-once.ts';
import {type AuditorAfterRun, Untestable} from './auditor-after-run.ts';
import {PERIOD_US_MAX} from './background-tasks.ts';
import {callTo} from './calls.ts';
import {shutDown} from './shutdown.ts';

const KEY = 'etcdsim/damage';
const TASK = 'the alarm for a damaged value';
export const VALUE = 'a value that is damaged later';
const LOOK_US = 500_000;

/** Undefined: none comes soon. The check at a start would keep the damaged member from starting. */
export function hashCheckOf(auditor: AuditorAfterRun): 'periodic' | 'of compactions' | undefined {
  const settings = auditor.flagsOf(auditor.stopped);
  const {initialCorruptCheck, corruptCheckMs = 0, compactHashCheck, compactHashCheckMs = 0} = settings;
  const comesSoon = (ms: number): boolean => ms > 0 && ms * 1_000 <= PERIOD_US_MAX;
  if (initialCorruptCheck === true) return undefined;
  if (comesSoon(corruptCheckMs)) return 'periodic';
  return compactHashCheck === true && comesSoon(compactHashCheckMs) ? 'of compactions' : undefined;
}

export const storeValue = (auditor: AuditorAfterRun): Fiber<unknown> =>
  auditor.ask('KV/Put', {key: KEY, value: VALUE}, {member: auditor.stopped});

/** Each compaction makes a hash, unless the one before it was interrupted. The alarm can come first, and reject these calls. */
function* compact(auditor: AuditorAfterRun): Fiber<void> {
  const route = {member: auditor.stopped};
  const written = yield* auditor.answer(callTo('KV/Put', {key: `${KEY}/next`}), route);
  const revision = written.kind === 'ok' ? (written.response as PutResponse).header?.revision : undefined;
  if (revision !== undefined) yield* auditor.answer(callTo('KV/Compact', {revision, physical: true}), route);
}

function* awaitAlarm(auditor: AuditorAfterRun): Fiber<void> {
  for (;;) {
    if (hashCheckOf(auditor) === 'of compactions') yield* compact(auditor);
    yield* auditor.sleep(LOOK_US);
    const {alarms} = yield* auditor.ask<AlarmResponse>('Maintenance/Alarm', {}, {member: auditor.stopped});
    if (alarms.length > 0) return;
  }
}

export function* auditDamagedValue(auditor: AuditorAfterRun): Fiber<void> {
  const {site, stopped: member} = auditor;
  const {port, members, waits} = site;
  yield* storeValue(auditor);
  yield* shutDown(auditor, 'the test with a damaged value');
  if (flipBit(port, member, VALUE) !== undefined) throw new Untestable('the database lacks the value');
  members.letRun(members.named(member));
  if ((yield* unfinishedAmong(auditor, [auditor], awaitAlarm)).length === 0) return;
  if (port.stateOf(member).kind !== 'serving') throw new Untestable('the member has not started');
  const {kvs} = yield* auditor.ask<RangeResponse>('KV/Range', {key: KEY, serializable: true}, {member});
  const [pair] = kvs;
  if (pair === undefined || pair.value === VALUE) throw new Untestable('a snapshot has replaced the database');
  auditor.report(finding('task-not-done', {member, task: TASK, waitedUs: waits.patienceUs}));
}
