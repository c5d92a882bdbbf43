// scenarios/audit/part-table.ts: the parts that need no knowledge of an audit's rounds. Each says which audit ends with it, and whether it can
// follow a healed run.

import type {Fiber} from '../../base/env/fiber.ts';
import type {AuditPart} from '../../cluster/setup/steps/audit-settings.ts';
import type {Auditor} from './auditor.ts';
import type {AuditorAfterRun} from './auditor-after-run.ts';
import {auditTasks} from './background-tasks.ts';
import {auditDamagedFiles} from './damaged-files.ts';
import {auditDamagedValue, hashCheckOf, storeValue} from './damaged-value.ts';
import {auditSizes} from './database-sizes.ts';
import {auditDowngradeJob} from './downgrade-job.ts';
import {auditRoutes} from './gateway.ts';
import {auditLoneMember, logInBeforeLoss} from './lone-member.ts';
import {auditPages, auditProxyPages} from './probes.ts';
import {auditServices} from './services.ts';
import {auditPurge} from './wal-purge.ts';

/** When a part follows a run. after-run.ts has the order of the stages. */
type AfterRun = {
  /** Absent: every run makes it. */
  readonly isChosen?: (auditor: AuditorAfterRun) => boolean;
} & (
  | {readonly stage: 'first' | 'without alarm'}
  | {
      /** The cluster does not recover from it, so a run makes only one, after the shutdown of a member. */
      readonly stage: 'last';
      /** For the finding about a member that exits. */
      readonly activity: string;
      /** Before that shutdown. */
      readonly prepare: (auditor: AuditorAfterRun) => Fiber<unknown>;
    }
);

export type ScriptedPart =
  | {
      readonly audit: AuditPart;
      /** Absent: it needs a cluster that only its audit has used. */
      readonly afterRun?: AfterRun;
      readonly run: (auditor: Auditor) => Fiber<void>;
    }
  | {
      /** It needs the machines of binaries, or leaves a cluster with which no plan can go on. */
      readonly audit: undefined;
      readonly afterRun: AfterRun;
      readonly run: (auditor: AuditorAfterRun) => Fiber<void>;
    };

const awaitsTasks = ({choices}: AuditorAfterRun): boolean => choices.awaitsTasks;
const hasPeers = ({cluster}: AuditorAfterRun): boolean => cluster.running().length > 1;

/** In the order in which they are made. Shrunk plans store the names. */
export const PART_TABLE: Readonly<Record<string, ScriptedPart>> = {
  services: {audit: 'locks', afterRun: {stage: 'first'}, run: auditServices},
  pages: {audit: 'http', afterRun: {stage: 'without alarm'}, run: auditPages},
  routes: {audit: 'http', afterRun: {stage: 'without alarm'}, run: auditRoutes},
  'proxy pages': {audit: undefined, afterRun: {stage: 'without alarm'}, run: auditProxyPages},
  sizes: {audit: 'maintenance', afterRun: {stage: 'without alarm'}, run: auditSizes},
  tasks: {audit: 'watches', afterRun: {stage: 'without alarm', isChosen: awaitsTasks}, run: auditTasks},
  purge: {audit: undefined, afterRun: {stage: 'without alarm', isChosen: awaitsTasks}, run: auditPurge},
  'damaged value': {
    audit: undefined,
    afterRun: {
      stage: 'last',
      activity: 'the test with a damaged value',
      isChosen: (auditor) => hasPeers(auditor) && hashCheckOf(auditor) !== undefined,
      prepare: storeValue,
    },
    run: auditDamagedValue,
  },
  'damaged files': {
    audit: undefined,
    afterRun: {
      stage: 'last',
      activity: 'the test with damaged files',
      isChosen: (auditor) => !hasPeers(auditor) && !awaitsTasks(auditor),
      prepare: storeValue,
    },
    run: auditDamagedFiles,
  },
  alone: {
    audit: 'members',
    afterRun: {
      stage: 'last',
      activity: 'the test without a quorum',
      isChosen: (auditor) => hasPeers(auditor) && !awaitsTasks(auditor),
      prepare: logInBeforeLoss,
    },
    run: auditLoneMember,
  },
  downgrade: {audit: 'members', run: auditDowngradeJob},
};
