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
  'lock',
  'backup',
  'next',
];

/** `release`: that of the tool which restores the backup. */
export const upgradeFunctions = (release: string): Functions =>
  readFunctions(
    FILES.map((name) => `upgrade/${name}.sh`),
    {PROBE_KEY, FILE_TOOL: fileTool(release)},
  );
