// cluster/operator/offline-steps.ts: steps of an operator with files of members: offline tools of etcd, repeated when a fault interrupts them.
import type {InputError} from '../../base/input-error.ts';
import type {Env} from '../../env/env.ts';
import type {Fiber} from '../../env/fiber.ts';
import {sleepUs, until} from '../../env/fiber.ts';
import type {FileData} from '../../env/file-image.ts';
import type {Promised} from '../../env/sync.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {V2_TOOL_CHANGES} from '../../server-core/release/ledger/v2-tools.ts';
import {isOf0} from '../../server-core/release/release.ts';
import {LOOK_EVERY_US} from '../members/expectations.ts';
import type {Members} from '../members/members.ts';
import type {ClusterPort, RestoreSpec} from '../port.ts';
import {TOOL_INTERRUPTED} from '../port.ts';
import type {StepOf} from '../steps/steps.ts';

export interface Machines {
  readonly port: ClusterPort;
  readonly members: Members;
  /** How long a tool may be repeated. */
  readonly limitUs: number;
}

/** What a tool said when it failed; undefined: it has done its work. */
type Failure = string | InputError | undefined;

/** Runs a tool on a machine until a fault no longer interrupts it; `clean` is called before each repetition. */
function* repeated(
  env: Env,
  {members, limitUs}: Machines,
  name: string,
  {run, clean}: {readonly run: () => Promised<Failure>; readonly clean?: () => void},
): Fiber<Failure> {
  const isOff = () => members.everyone.some((one) => one.name === name && one.down.isActive);
  const endUs = env.clock.monotonicUs() + limitUs;
  for (;;) {
    const failure = yield* until(run());
    const isInterrupted = typeof failure === 'string' && failure.startsWith(TOOL_INTERRUPTED);
    if (!isInterrupted || env.clock.monotonicUs() >= endUs) return failure;
    while (isOff()) yield* sleepUs(env.clock, LOOK_EVERY_US);
    clean?.();
  }
}

/** etcdutl snapshot restore on a new machine. It begins again with an empty folder if a fault interrupts it. */
export const restoreOnMachine = (
  env: Env,
  machines: Machines,
  name: string,
  {snapshot, ...spec}: RestoreSpec & {readonly snapshot: Uint8Array},
): Fiber<Failure> =>
  repeated(env, machines, name, {
    run: () => machines.port.restore(name, snapshot, spec),
    clean: () => machines.port.files.remove(name, ''),
  });

/** `etcdctl migrate` for each of these members, with the tool of its release. All members must be down. */
export function* migrate(env: Env, machines: Machines, step: StepOf<'migrate'>): Fiber<string | undefined> {
  const {port, members} = machines;
  const running = members.all.find(({isUp}) => isUp);
  if (running !== undefined) return `${running.name} runs; stop all members first`;
  const {noTtl = false} = step;
  for (const name of step.members) {
    const {release} = members.named(name);
    if (isOf0(release)) return `${name}: etcd ${release} has no v3 store`;
    const failure = yield* repeated(env, machines, name, {run: () => port.migrate(name, {release, noTtl})});
    if (failure !== undefined) return `${name}: ${typeof failure === 'string' ? failure : failure.message}`;
  }
  port.startLineage(true);
  return undefined;
}

/** The files of a backup. */
export type Backup = ReadonlyMap<string, FileData>;

/** Why etcdctl of that release cannot back a member up; undefined: it can. */
export function backupProblem(release: string, withV3: boolean, isUp: boolean): string | undefined {
  if (isOf0(release)) return `etcd ${release} has no backup; 2.0 brought it`;
  const {hasV2Backup, backsUpLockedSegments, backsUpWithV3} = switchesOf(V2_TOOL_CHANGES, release);
  if (!hasV2Backup) return `etcd ${release} has no backup of its own for the v2 API; save a snapshot`;
  if (withV3 && !backsUpWithV3) return `etcdctl ${release} has no --with-v3; 3.3 brought it`;
  if (isUp && withV3) return 'the member runs; stop it first: --with-v3 waits until the database is free';
  if (isUp && !backsUpLockedSegments)
    return `the member runs; stop it first: etcdctl ${release} does not read a log in use`;
  return undefined;
}

/** `etcdctl backup` of a member, which may run. Returns the tool's message if it fails. */
export function* saveBackup(
  {port, members}: Machines,
  name: string,
  {withV3 = false}: StepOf<'backup-save'>,
): Fiber<Backup | string> {
  const {release, isUp} = members.named(name);
  const problem = backupProblem(release, withV3, isUp);
  if (problem !== undefined) return problem;
  const saved = yield* until(port.backup(name, {release, withV3}));
  return saved instanceof Error ? saved.message : saved;
}
