// commands/upgrade/plan/functions.ts: the functions of bash that only an upgrade needs.
import {PROBE_KEY} from '../../../deployment/plan/shell/checks.ts';
import {type Functions, readFunctions} from '../../../deployment/plan/shell/functions.ts';
import {fileTool} from '../../../deployment/plan/shell/restore.ts';

/** runbookOf() fills in the id. */
export const BACKUP = 'backup-$plan.db';
export const BACKUP_MEMBERS = 'backup-$plan.members';

const FILES = [
  'member',
  'cluster',
  'leader',
  'comparison',
  'versions',
  'replacing',
  'v2-keys',
  'leases',
  'lock',
  'backup',
  'restoring',
  'later-changes',
];
/** They take the place of next-offline.sh. */
const WITH_CLUSTER = ['reports', 'next-reported'];

/** `release`: that of the tool which restores the backup. `isOffline`: the steps have no cluster to report to. */
export const upgradeFunctions = (release: string, isOffline: boolean): Functions =>
  readFunctions(
    [...FILES, ...(isOffline ? [] : WITH_CLUSTER)].map((name) => `upgrade/${name}.sh`),
    {PROBE_KEY, FILE_TOOL: fileTool(release)},
  );
