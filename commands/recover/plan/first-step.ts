// commands/recover/plan/first-step.ts: the step that changes nothing. It checks on each machine all that the later steps need there.

import {hasUnusedWal, type Machine} from '../../../deployment/examination/stored/members.ts';
import {type Command, onlyIf} from '../../../deployment/plan/lines.ts';
import {linesOf} from '../../../deployment/plan/manager.ts';
import {certificateChecks} from '../../../deployment/plan/shell/checks.ts';
import {fileTool} from '../../../deployment/plan/shell/restore.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import {forcedIn, keptIn, sourceIn} from '../steps.ts';
import type {Plan} from './plan.ts';

const MIB = 2 ** 20;
/** A member preallocates a segment of its WAL, and then the next one. */
const SEGMENT_MIB = 64;

/** The machine on which the temporary member runs. */
export function aloneOn({outage, steps}: Plan): Machine | undefined {
  const name = forcedIn(steps)?.member;
  if (name !== undefined) return outage.machines.find((one) => one.name === name);
  const restore = steps.find((step) => step.kind === 'restore');
  return restore?.file === undefined ? outage.machines.find((one) => one.name === restore?.members[0]) : undefined;
}

/** The steps leave its files as they are. */
const isUnchanged = ({steps}: Plan, {name}: Machine): boolean =>
  keptIn(steps).includes(name) &&
  forcedIn(steps)?.member !== name &&
  !steps.some((step) => step.kind === 'repair' && step.member === name);

/** What the directory must be before the member is stopped. Members that keep serving have more than their copies. */
export function comparisonOn(plan: Plan, machine: Machine): string {
  if (!keptIn(plan.steps).includes(machine.name)) return 'is_not_newer';
  return plan.keepsServing ? 'runs_or_is_examined' : 'is_examined';
}

function roomOn(plan: Plan, machine: Machine): string {
  const {outage, steps, stopsAll} = plan;
  const inMib = (bytes: number): number => Math.ceil(bytes / MIB);
  const files = inMib(
    [...((machine.input ?? machine.foreign)?.files.values() ?? [])].reduce((sum, one) => sum + one.length, 0),
  );
  const database = inMib(Math.max(0, ...outage.history.map(({survey}) => survey.db?.sizeBytes ?? 0)));
  const isAlone = aloneOn(plan) === machine;
  const isInPlace = steps.some(({kind}) => kind === 'force-in-place');
  const temporary = isAlone ? Math.max(files, database) + 2 * SEGMENT_MIB : 0;
  const freesSpace = steps.some((step) => step.kind === 'clean' && step.cleaning.freesSpace);
  const brings = steps.some(
    (step) => step.kind === 'restore' || step.kind === 'repair' || sourceIn(step) !== undefined,
  );
  const inShell = (stopsAll || freesSpace ? files : 0) + (brings ? database : 0) + (isInPlace ? 0 : temporary);
  const changed = isInPlace && isAlone ? temporary : database + 2 * SEGMENT_MIB;
  const inDirectory = isUnchanged(plan, machine) ? SEGMENT_MIB + (freesSpace ? database : 0) : changed;
  return `has_room "$dir" ${inDirectory}${inShell > 0 ? ` "$PWD" ${inShell}` : ''}`;
}

export function checksOn(plan: Plan, machine: Machine): Command[] {
  const {outage, site, steps, stopsAll} = plan;
  const {release} = outage;
  const files = [machine.config?.tls, machine.config?.peerTls].flatMap((one) => [one?.caFile, one?.certFile]);
  const certificates = certificateChecks(site.tls, files);
  const comparison = comparisonOn(plan, machine);
  const readsFiles = comparison !== 'runs_or_is_examined';
  // The operator is then told to stop the member, whose files may not have those keys.
  const compared = plan.savesV2Keys ? `if ! ${comparison}; then save_v2_keys; false; fi` : comparison;
  const isAlone = aloneOn(plan) === machine;
  const tools = new Set([
    'etcdctl',
    ...(readsFiles ? [fileTool(release)] : []),
    ...(isAlone ? ['etcd'] : []),
    ...linesOf(site.manager).tools,
    ...(certificates.length > 0 ? ['openssl'] : []),
  ]);
  const restores = steps.some((step) => step.kind === 'restore' && step.members.includes(machine.name));
  const user = machine.config?.runner === undefined ? machine.config?.environment.user : undefined;
  const needsFiles = user !== undefined && !/^(root|0)(:|$)/.test(user) && isUnchanged(plan, machine);
  return [
    `has_tools ${[...tools].join(' ')}`,
    'has_gnu_tools',
    ...(restores ? [`has_release ${minorOf(release)} ${fileTool(release)} version`] : []),
    ...(isAlone ? [`has_release ${minorOf(release)} etcd --version`] : []),
    ...certificates,
    'knows_member',
    'has_owner',
    ...(hasUnusedWal(machine) ? ['has_one_wal'] : []),
    // The data changes on purpose once the steps have begun, and each step that replaces data compares again.
    onlyIf('! has_begun', 'is_this_machine', compared, roomOn(plan, machine)),
    ...(needsFiles ? ['owns_files'] : []),
    'reaches_members',
    ...(stopsAll ? [onlyIf('[ ! -d "$work" ]', 'may_stop')] : []),
  ];
}
