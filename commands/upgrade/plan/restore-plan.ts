// commands/upgrade/plan/restore-plan.ts: the backup before the first move, its restore, and `--by restoring`.
// The old cluster need not answer any command of a restore. etcd: "Disaster recovery".

import {byHand, type Command, prose} from '../../../deployment/plan/lines.ts';
import {afterStart, linesOf} from '../../../deployment/plan/manager.ts';
import type {Due} from '../../../deployment/plan/parts.ts';
import {COPY_BEFORE_RESTORE} from '../../../deployment/plan/recover-first.ts';
import {fileTool, restoreCommand} from '../../../deployment/plan/shell/restore.ts';
import type {Site} from '../../../deployment/plan/site.ts';
import {type Restore, revisionBumpOf} from '../../../deployment/steps/steps.ts';
import type {PlanLine} from '../../../reports/upgrade/upgrade-page.ts';
import {ALL_HEALTHY, clusterCommands, listCheck, releaseCheck} from './cluster-commands.ts';
import {BACKUP, BACKUP_MEMBERS} from './functions.ts';
import {MachineLines, putBackOf} from './machine.ts';
import {type Draft, heading, type Item, onEach, onOne} from './numbered.ts';
import {NEW_URLS, releaseOfTool, WAL_MIB} from './set-up.ts';

const WITHOUT_PROBES = byHand(
  'unless podManagementPolicy is Parallel, remove the probes until all pods run: the first has no quorum',
);

export function backupItems(release: string, site: Site): Item[] {
  return [
    prose('Not simulated, because it only reads: the backup. Keep a copy on another machine.'),
    onOne(),
    'save_backup',
    {leaves: ['has_backup']},
    onEach(),
    "within 'its state' note_state",
    ...(linesOf(site.manager).backUp?.(`${release}.backup`) ?? []),
  ];
}

interface Restoring {
  readonly release: string;
  readonly skipsHashCheck: boolean;
  /** Bring the backup and the list of its members to a machine. */
  readonly files: readonly PlanLine[];
  /** For a stopped member. */
  readonly changes: readonly Item[];
  /** The members of the backup are on other machines than those that run now. */
  readonly isReplaced: boolean;
}

/** A member that already has the backup may have started, and then has newer data on purpose. */
const unlessRestored = (...commands: readonly Command[]): Command[] =>
  commands.map((command) => ['unless_restored', command].flat());

/** Only with a quorum do the members serve, so this cannot be part of their start. */
function dependentItems({manager}: Site, due: Due | undefined): Item[] {
  const commands = afterStart(manager);
  return commands.length === 0 ? [] : [{where: "On each member's machine", due}, ...commands];
}

function restoreItems({release, skipsHashCheck, files, changes, isReplaced}: Restoring, site: Site): Item[] {
  const isStatefulSet = site.manager.kind === 'stateful-set';
  const options = {file: '"$backup"', initialCluster: '"$cluster"', token: 'restored', skipsHashCheck};
  const restore = restoreCommand({...options, bump: revisionBumpOf(release)});
  // A StatefulSet has stopped all.
  const closed: Item[] = isStatefulSet ? [] : [{from: ['old_cluster_is_down']}];
  const tool = releaseOfTool(fileTool(release), release);
  const room = `has_room_for_backup ${WAL_MIB}`;
  // A new machine is not among the members of the backup, and only stops.
  const ofRunning = (...commands: string[]): Item[] => (isReplaced ? commands : unlessRestored(...commands));
  // With other machines, only the operator knows which of them a step is for.
  const onAll = (where: string, scope: 'each' | 'offline' = 'offline'): Item => ({
    where,
    due: isReplaced ? undefined : {scope},
  });
  const ofBackup = `For each member${isReplaced ? ' of the backup, on its old machine' : ''}`;
  return [
    ...(isReplaced
      ? [heading(`${ofBackup}, before any is stopped`), ...files, tool, ...unlessRestored('is_not_newer', room)]
      : []),
    onAll('For each member, before any is stopped', 'each'),
    ...files,
    tool,
    ...(isReplaced ? ['is_not_newer'] : ofRunning('is_not_newer', room)),
    onAll('For each member'),
    ...ofRunning('is_not_newer', 'stop_member'),
    {leaves: [isReplaced ? 'is_stopped' : 'is_stopped_for_restore']},
    onAll(`${ofBackup}, when all have stopped`),
    ...closed,
    ...(isReplaced ? [NEW_URLS] : []),
    ...changes,
    ...unlessRestored('rm -f "$(state_file)"', restore),
    {leaves: ['has_backup_data']},
    onAll('For each member, without waiting for the one before it'),
    ...(isStatefulSet ? [WITHOUT_PROBES] : []),
    ...startItems(site, isStatefulSet),
    onOne('After the last member'),
    releaseCheck(release),
  ];
}

function startItems(site: Site, isTogether: boolean): Item[] {
  return [
    {from: ['has_backup_data']},
    ...(isTogether ? ['start_member'] : new MachineLines(site, '').startChanged([])),
  ];
}

/** `release`: what the members ran when the backup was taken. */
export function restorePart(release: string, site: Site, isReplaced: boolean): Draft {
  const putBack = putBackOf(site)?.(`${release}.backup`);
  const changes = putBack ?? [byHand(`put back etcd ${release} and your copy of its configuration`)];
  const files = [byHand(`copy ${BACKUP} and ${BACKUP_MEMBERS} into the folder of this shell`)];
  const tools = [...new Set(['etcdctl', fileTool(release)])].map((tool) => `${tool} ${release}`);
  const items = [
    prose(
      'These commands were not simulated. The cluster is down while they run. The backup contains no keys of the v2 API. Restart clients with a cache afterwards.',
    ),
    prose(COPY_BEFORE_RESTORE),
    prose(`Put ${tools.join(' and ')} on the PATH.`),
    ...restoreItems({release, skipsHashCheck: false, files, changes: isReplaced ? [] : changes, isReplaced}, site),
    ALL_HEALTHY,
    listCheck(true),
    ...dependentItems(site, isReplaced ? undefined : {scope: 'offline'}),
  ];
  return {title: `Only to restore the backup: return to ${release} and lose all later writes`, items};
}

export function restorePlan({from, release, skipsHashCheck, configure, steps}: Restore, site: Site): Item[] {
  const machine = new MachineLines(site, from);
  const copies = configure.flatMap((step) =>
    step.kind === 'replace-binary' ? machine.replaceBinary(step.release) : machine.changeFlags(step),
  );
  const files = [
    byHand(`copy your snapshot, unpacked, to ${BACKUP} in the folder of this shell`),
    // The list in a snapshot can lack names, and the new cluster can have other machines.
    byHand(
      `write ${BACKUP_MEMBERS} there, one line for each member as in \`etcdctl member list\`: 0, started, NAME, PEER-URL, CLIENT-URL`,
    ),
  ];
  const changes = [...copies, ...machine.changes()];
  return [
    prose(
      'The cluster is down during these steps. It loses all writes after the snapshot, and all keys of the v2 API.',
    ),
    prose(COPY_BEFORE_RESTORE),
    ...restoreItems({release, skipsHashCheck, files, changes, isReplaced: false}, site),
    ...steps.flatMap(clusterCommands),
    ...dependentItems(site, {scope: 'offline'}),
    prose(
      'Restart clients with a cache. The old data is in restore-… in each data directory: keep it until you are sure that you will not go back.',
    ),
  ];
}
