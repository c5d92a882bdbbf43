// scenarios/audit/part-table.ts: the parts that need no knowledge of an audit's rounds. Each says which audit ends with it, and whether it can
// follow a healed run.

import type {Fiber} from '../../base/env/fiber.ts';
import type {AuditPart} from '../../cluster/setup/steps/audit-settings.ts';
import type {Auditor} from './auditor.ts';
import type {AuditorAfterRun} from './auditor-after-run.ts';
import {auditTasks} from './background-tasks.ts';
import {auditDamagedFiles} from './damaged-files.ts';
import {auditDamagedValue, hashCheckOf} from './damaged-value.ts';
import {auditSizes} from './database-sizes.ts';
import {auditDowngradeJob} from './downgrade-job.ts';
import {auditRoutes} from './gateway.ts';
import {makeLastTest} from './last-tests/last-tests.ts';
import {auditLoneMember} from './lone-member.ts';
import {auditPages, auditProxyPages} from './probes.ts';
import {auditServices} from './services.ts';
import {shutDown} from './shutdown.ts';
import {auditPurge} from './wal-purge.ts';

/** A part of the last stage begins with the shutdown of a member. The cluster does not recover from it, so a run makes only one. */
export type Stage = 'first' | 'without alarm' | 'last';

type ScriptedPart = {
  /** Absent: it needs a cluster that only its audit has used. */
  readonly afterRun?: Stage;
  /** After a run. Absent: every run makes it. */
  readonly isChosen?: (auditor: AuditorAfterRun) => boolean;
} & (
  | {readonly audit: AuditPart; readonly run: (auditor: Auditor) => Fiber<void>}
  /** It needs the machines of binaries, or leaves a cluster with which no plan can go on. */
  | {readonly audit?: undefined; readonly run: (auditor: AuditorAfterRun) => Fiber<void>}
);

const awaitsTasks = ({choices}: AuditorAfterRun): boolean => choices.awaitsTasks;
const hasPeers = ({cluster}: AuditorAfterRun): boolean => cluster.running().length > 1;
const comparesHashes = (auditor: AuditorAfterRun): boolean => hasPeers(auditor) && hashCheckOf(auditor) !== undefined;
const damagesFiles = (auditor: AuditorAfterRun): boolean => !awaitsTasks(auditor) && !hasPeers(auditor);
const losesQuorum = (auditor: AuditorAfterRun): boolean => !awaitsTasks(auditor) && hasPeers(auditor);

/** In the order in which they are made. Shrunk plans store the names. */
export const PART_TABLE: Readonly<Record<string, ScriptedPart>> = {
  services: {audit: 'locks', afterRun: 'first', run: auditServices},
  pages: {audit: 'http', afterRun: 'without alarm', run: auditPages},
  routes: {audit: 'http', afterRun: 'without alarm', run: auditRoutes},
  'proxy pages': {afterRun: 'without alarm', run: auditProxyPages},
  sizes: {audit: 'maintenance', afterRun: 'without alarm', run: auditSizes},
  tasks: {audit: 'watches', afterRun: 'without alarm', isChosen: awaitsTasks, run: auditTasks},
  purge: {afterRun: 'without alarm', isChosen: awaitsTasks, run: auditPurge},
  'last test': {afterRun: 'last', isChosen: ({choices}) => choices.last !== undefined, run: makeLastTest},
  'damaged value': {afterRun: 'last', isChosen: comparesHashes, run: auditDamagedValue},
  'damaged files': {afterRun: 'last', isChosen: damagesFiles, run: auditDamagedFiles},
  alone: {audit: 'members', afterRun: 'last', isChosen: losesQuorum, run: auditLoneMember},
  shutdown: {afterRun: 'last', run: shutDown},
  downgrade: {audit: 'members', run: auditDowngradeJob},
};
