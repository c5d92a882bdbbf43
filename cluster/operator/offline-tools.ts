// cluster/operator/offline-tools.ts: etcd's tools for the files of members, repeated when a fault interrupts them.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs, until} from '../../base/env/fiber.ts';
import type {FileData} from '../../base/env/file-image.ts';
import type {Promised} from '../../base/env/sync.ts';
import {InputError} from '../../base/input-error.ts';
import type {BackupLack, StepFailure} from '../../history/findings/step-failure.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {V2_TOOL_CHANGES} from '../../server-core/release/ledger/v2-tools.ts';
import {isOf0} from '../../server-core/release/release.ts';
import {LOOK_EVERY_US} from '../control/members/expectations.ts';
import type {Members} from '../control/members/members.ts';
import type {ClusterPort, MigrateSpec, RestoreSpec} from '../port.ts';
import {ToolInterrupted} from '../port.ts';
import type {StepOf} from '../setup/steps/steps.ts';

export interface MemberMachines {
  readonly port: ClusterPort;
  readonly members: Members;
  /** How long a tool may be repeated. */
  readonly limitUs: number;
}

/** What a tool said when it failed; undefined: it has done its work. */
type Failure = string | InputError | ToolInterrupted | undefined;

/** Runs a tool on a machine until a fault no longer interrupts it; `clean` is called before each repetition. */
function* repeated(
  env: Env,
  {members, limitUs}: MemberMachines,
  name: string,
  {run, clean}: {readonly run: () => Promised<Failure>; readonly clean?: () => void},
): Fiber<Failure> {
  const isOff = () => members.everyone.some((one) => one.name === name && one.down.isActive);
  const endUs = env.clock.monotonicUs() + limitUs;
  for (;;) {
    const failure = yield* until(run());
    if (!(failure instanceof ToolInterrupted) || env.clock.monotonicUs() >= endUs) return failure;
    while (isOff()) yield* sleepUs(env.clock, LOOK_EVERY_US);
    clean?.();
  }
}

/** A tool that is missing, or of another release, has not failed: the set-up is wrong. */
function textOf({recorder}: ClusterPort, failure: string | Error): string {
  if (failure instanceof InputError) recorder.obstacle ??= failure;
  return typeof failure === 'string' ? failure : failure.message;
}

/** etcdutl snapshot restore on a new machine. It begins again with an empty folder if a fault interrupts it. */
export function* restoreOnMachine(
  env: Env,
  machines: MemberMachines,
  name: string,
  {snapshot, ...spec}: RestoreSpec & {readonly snapshot: Uint8Array},
): Fiber<StepFailure | undefined> {
  const failure = yield* repeated(env, machines, name, {
    run: () => machines.port.restore(name, snapshot, spec),
    clean: () => machines.port.files.remove(name, ''),
  });
  return failure === undefined ? undefined : {kind: 'tool-failed', error: textOf(machines.port, failure)};
}

/** `etcdctl migrate` on the files of a member. */
export function* migrateOnMachine(
  env: Env,
  machines: MemberMachines,
  member: string,
  spec: MigrateSpec,
): Fiber<StepFailure | undefined> {
  const failure = yield* repeated(env, machines, member, {run: () => machines.port.migrate(member, spec)});
  return failure === undefined ? undefined : {kind: 'tool-failed', member, error: textOf(machines.port, failure)};
}

/** The files of a backup. */
export type Backup = ReadonlyMap<string, FileData>;

/** Why etcdctl of that release cannot back a member up; undefined: it can. */
export function backupProblem(release: string, withV3: boolean, isUp: boolean): StepFailure | undefined {
  const without = (lacks: BackupLack): StepFailure => ({kind: 'backup-impossible', release, lacks});
  if (isOf0(release)) return without('tool');
  const {hasV2Backup, backsUpLockedSegments, backsUpWithV3} = switchesOf(V2_TOOL_CHANGES, release);
  if (!hasV2Backup) return without('v2-backup');
  if (withV3 && !backsUpWithV3) return without('with-v3');
  if (isUp && withV3) return without('free-database');
  return isUp && !backsUpLockedSegments ? without('free-log') : undefined;
}

/** `etcdctl backup` of a member, which may run. */
export function* saveBackup(
  {port, members}: MemberMachines,
  name: string,
  {withV3 = false}: StepOf<'backup-save'>,
): Fiber<Backup | StepFailure> {
  const {release, isUp} = members.named(name);
  const problem = backupProblem(release, withV3, isUp);
  if (problem !== undefined) return problem;
  const saved = yield* until(port.backup(name, {release, withV3}));
  return saved instanceof Error || typeof saved === 'string'
    ? {kind: 'tool-failed', error: textOf(port, saved)}
    : saved;
}
