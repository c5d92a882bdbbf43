// server-core/release/ledger/v2-tools.ts: changes of etcdctl's offline commands for data of the v2 API: `migrate` and `backup`.
import type {Changes} from './change.ts';

export const V2_TOOL_CHANGES = {
  hasMigrate: {
    what: '`ETCDCTL_API=3 etcdctl migrate` copies the keys of the v2 API to the v3 store.',
    see: 'etcdctl migrate',
    where: 'etcdctl/ctlv3/command/migrate_command.go',
    ids: '6f2e7875a',
    since: '3.0-3.4',
  },
  migratesWithMembers: {
    what: 'migrate replays changes of the members, too, so revisions are the indexes that the keys had. The database continues at the last entry of the log. New flag --no-ttl.',
    see: 'etcdctl migrate, the revisions of keys',
    where: 'etcdctl/ctlv3/command/migrate_command.go: rebuildStoreV2',
    ids: '2ba42990e 97e96feb1',
    since: '3.0.14+, 3.1-3.4',
  },
  migrateFormatsKeys: {
    what: 'A percent sign in a key or a value was read as a format: the value was changed, or migrate failed.',
    see: 'PUT /v2/keys/a?value=50%25, etcdctl migrate',
    where: 'etcdctl/ctlv3/command/migrate_command.go: writeKeys',
    ids: '#6690 b3f0eeabe',
    bugIn: '3.0.0-3.0.12',
  },
  hasV2Backup: {
    what: '`etcdctl backup` copies the snapshot and the log of a member for --force-new-cluster.',
    see: 'etcdctl backup',
    where: 'etcdctl/command/backup_command.go',
    ids: '0d541e633',
    since: '2.0-3.4',
  },
  backsUpLockedSegments: {
    what: 'backup reads the log of a running member, too.',
    see: 'etcdctl backup while the member runs',
    where: 'etcdctl/command/backup_command.go: handleBackup (wal.OpenForRead)',
    ids: 'f59da0e45',
    since: '2.1-3.4',
  },
  backsUpWithV3: {
    what: 'backup omits changes of the members, and entries and data of the v3 API unless it has --with-v3.',
    see: 'etcdctl backup --with-v3',
    where: 'etcdctl/ctlv2/command/backup_command.go: loadWAL, saveDB',
    ids: '9f7375c22',
    since: '3.3-3.4',
  },
} as const satisfies Changes;
