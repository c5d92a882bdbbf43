// scenarios/audit/alarms.ts: alarms, in the audit of maintenance. Each member lists them and rejects what they forbid, until the last one of a type is
// disarmed. A full database raises one, and the documented steps make room again. etcd documentation: "Maintenance", "Data Corruption".

import type {Fiber} from '../../base/env/fiber.ts';
import type {MemberId} from '../../base/ids.ts';
import type {LeaseGrantResponse} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {AlarmResponse, StatusResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {KV_CHANGES} from '../../server-core/release/ledger/kv.ts';
import {ERR_CORRUPT, ERR_LEASE_NOT_FOUND, ERR_NO_SPACE} from '../../server-core/rpctypes/errors.ts';
import type {Auditor} from './auditor.ts';
import {expectBetween, expectEqual, OK} from './expect.ts';
import {type AlarmName, auditProbes} from './probes.ts';

export interface Alarm {
  readonly memberId: MemberId;
  readonly alarm: 'nospace' | 'corrupt';
}

const KEY = 'aa/alarm';
const FILLING = {key: 'aa/full/', end: 'aa/full0'};
const VALUE = 'x'.repeat(45_000);
/** A larger database is not filled. */
const QUOTA_BYTES_MAX = 4_000_000;
const NO_SPACE = ERR_NO_SPACE.message;

const textsOf = (alarms: AlarmResponse['alarms']): string[] =>
  alarms.map(({alarm, memberId}) => `${alarm} ${memberId}`).sort();

export class Alarms {
  private readonly auditor: Auditor;
  private raised: Alarm[] = [];

  constructor(auditor: Auditor) {
    this.auditor = auditor;
  }

  /** The second request for the same alarm adds none. */
  *raise(one: Alarm): Fiber<void> {
    for (let count = 0; count < 2; count++) yield* this.change('activate', one, [one]);
    this.raised.push(one);
  }

  /** One after the other. Each must leave the others in effect. */
  *disarmAll(): Fiber<void> {
    const {auditor} = this;
    for (const one of auditor.random.shuffle([...this.raised])) {
      yield* this.change('deactivate', one, [one]);
      yield* this.change('deactivate', one, []);
      this.raised = this.raised.filter((other) => other !== one);
      yield* this.check(auditor.random.pick(auditor.cluster.running()));
    }
  }

  /** What the member says about the alarms, and what it rejects. */
  *check(member: string, isFull = false): Fiber<void> {
    const {auditor, raised} = this;
    const route = {member};
    for (const alarm of ['none', 'nospace', 'corrupt']) {
      const {alarms} = yield* auditor.ask<AlarmResponse>('Maintenance/Alarm', {alarm}, route);
      const expected = raised.filter((one) => alarm === 'none' || one.alarm === alarm);
      expectEqual('alarm-list', `the alarms of ${member} (${alarm})`, textsOf(alarms), textsOf(expected));
    }
    const names = raised.map(({alarm}): AlarmName => (alarm === 'corrupt' ? 'CORRUPT' : 'NOSPACE')).sort();
    const {errors} = yield* auditor.ask<StatusResponse>('Maintenance/Status', {}, route);
    const named = errors.map((text) => /alarm:\s*(\w+)/.exec(text)?.[1] ?? text).sort();
    expectEqual('status-errors', `the errors in the status of ${member}`, named, names);
    yield* auditProbes(auditor, member, {alarms: names});
    const corrupt = names.includes('CORRUPT') ? [ERR_CORRUPT.message] : [];
    const ofChange = corrupt[0] ?? OK;
    const ofGrowth = names.includes('NOSPACE') ? [NO_SPACE, ...corrupt] : ofChange;
    const put = {kind: 'put', key: KEY, value: ''} as const;
    const deletion = {kind: 'delete-range', key: KEY} as const;
    yield* auditor.operate(put, ofGrowth, route);
    yield* auditor.operate({kind: 'txn', compare: [], success: [], failure: [put]}, ofGrowth, route);
    const {passesReadsWhenFull} = switchesOf(KV_CHANGES, auditor.cluster.release);
    // Older releases check the quota for each transaction, and reject it if this member's file is beyond it.
    const ofTxn = isFull && !passesReadsWhenFull ? [OK, NO_SPACE] : ofChange;
    yield* auditor.operate({kind: 'txn', compare: [], success: [deletion], failure: []}, ofTxn, route);
    yield* auditor.operate(deletion, ofChange, route);
    const granted = yield* auditor.call<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: 60}, ofGrowth, route);
    const ofUnknown = corrupt[0] ?? ERR_LEASE_NOT_FOUND.message;
    yield* auditor.call('Lease/LeaseRevoke', {id: granted?.id ?? '00000000000000aa'}, granted ? OK : ofUnknown, route);
    if (corrupt.length === 0) yield* auditor.list(KEY, `${KEY}0`, route);
    else yield* auditor.call('KV/Compact', {revision: 1}, corrupt, route);
  }

  /** Writes until the quota is reached; then deletes, compacts, defragments and disarms. */
  *fillDatabase(): Fiber<void> {
    const {auditor} = this;
    const {running, settings} = auditor.cluster;
    const {quotaBytes, delayUsMax} = settings;
    if (quotaBytes > QUOTA_BYTES_MAX) return;
    for (let bytes = 0; ; bytes += VALUE.length) {
      // A member counts the size of its last commit.
      const expected = bytes > quotaBytes + 4 * VALUE.length ? NO_SPACE : [OK, NO_SPACE];
      if ((yield* auditor.operate({kind: 'put', key: FILLING.key + bytes, value: VALUE}, expected)) === undefined)
        break;
      if (bytes > quotaBytes) yield* auditor.sleep(delayUsMax);
    }
    yield* this.learnAlarmsOfQuota();
    yield* this.check(auditor.random.pick(running()), true);
    // The check has written to a member that may have had no alarm yet.
    yield* this.learnAlarmsOfQuota();
    const deleted = yield* auditor.operate({kind: 'delete-range', ...FILLING});
    yield* auditor.ask('KV/Compact', {revision: deleted?.revision, physical: true});
    // Only the member that got the request has certainly finished the compaction.
    yield* auditor.sleep(delayUsMax);
    for (const member of running()) {
      yield* auditor.ask('Maintenance/Defragment', {}, {member});
      const {dbSize} = yield* auditor.ask<StatusResponse>('Maintenance/Status', {}, {member});
      expectBetween(
        'room-after-defragment',
        `the size of the emptied database of ${member}`,
        dbSize,
        1,
        quotaBytes / 2,
      );
    }
    yield* this.disarmAll();
  }

  /** Each member that has found its database full raises an alarm of its own. */
  private *learnAlarmsOfQuota(): Fiber<void> {
    const {auditor} = this;
    const {running, settings} = auditor.cluster;
    yield* auditor.sleep(2 * settings.delayUsMax);
    const {alarms} = yield* auditor.ask<AlarmResponse>('Maintenance/Alarm', {});
    expectBetween('alarm-of-quota', 'the number of alarms of a full database', alarms.length, 1, running().length);
    this.raised = alarms.map(({memberId}) => ({memberId, alarm: 'nospace'}));
  }

  private *change(action: string, one: Alarm, expected: readonly Alarm[]): Fiber<void> {
    const {alarms} = yield* this.auditor.ask<AlarmResponse>('Maintenance/Alarm', {action, ...one});
    expectEqual(`alarm-${action}`, `the response to Maintenance/Alarm (${action})`, textsOf(alarms), textsOf(expected));
  }
}
