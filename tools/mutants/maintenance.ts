// tools/mutants/maintenance.ts: alarms, quota and snapshots. Written from etcd's documentation (Maintenance) and API.
import type {Mutant} from './mutant.ts';

export const MAINTENANCE_MUTANTS: readonly Mutant[] = [
  {
    name: 'alarm-not-stored',
    file: 'server/alarms.ts',
    before: "    this.batch.put('alarm', fromBytes(alarmMember.encode(raised)), NO_VALUE);\n",
    after: '',
    rule: 'an alarm stays active until it is disarmed, also if members restart',
    source: 'etcd documentation: Maintenance, space quota',
    scenario: 'crash-restart',
  },
  {
    name: 'alarm-allows-puts',
    file: 'server/applier.ts',
    before: "return this.isRestrictedBy('nospace') ? ERR_NO_SPACE : undefined;",
    after: "return this.isRestrictedBy('nospace') && body.kind !== 'put' ? ERR_NO_SPACE : undefined;",
    rule: 'a cluster with the alarm NOSPACE rejects writes',
    source: 'etcd documentation: Maintenance, space quota',
    scenario: 'swarm',
  },
  {
    name: 'quota-doubled',
    file: 'server/quota.ts',
    before: 'return this.options.sizeBytes() + cost < limitBytes;',
    after: 'return this.options.sizeBytes() + cost < 2 * limitBytes;',
    rule: 'the alarm NOSPACE is raised when the database exceeds its quota',
    source: 'etcd documentation: --quota-backend-bytes',
    scenario: 'swarm',
  },
  {
    name: 'disarms-all',
    file: 'server/alarms.ts',
    before: 'this.raised = this.raised.filter((raised) => raised !== known);',
    after: 'this.raised = [];',
    rule: 'only the given alarm is disarmed',
    source: 'etcd API: AlarmRequest.alarm',
    scenario: 'swarm',
  },
  {
    name: 'snapshot-cut',
    file: 'server/maintenance-api.ts',
    before: 'for (let at = 0; at < db.length; at += SNAPSHOT_CHUNK_SIZE) {',
    after: 'for (let at = 0; at < db.length - SNAPSHOT_CHUNK_SIZE; at += SNAPSHOT_CHUNK_SIZE) {',
    rule: 'a snapshot has the whole database',
    source: 'etcd API: Maintenance.Snapshot',
    scenario: 'disaster-recovery',
  },
  {
    name: 'transfer-to-learner',
    file: 'server/maintenance-api.ts',
    before: '(target === undefined || target.isLearner)',
    after: 'target === undefined',
    rule: 'the leadership cannot be transferred to a learner',
    source: 'etcd API: Maintenance.MoveLeader; etcd documentation: Learner',
    scenario: 'audit-members',
  },
];
