// cluster/engines/model/offline-tools.ts: etcdctl and etcdutl on the machine of a simulated member: commands that read or write its files, in the place of etcd.
import {must} from '../../../base/assert.ts';
import {DEFAULTS} from '../../../base/defaults.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {ProgramPanic} from '../../../base/env/program-panic.ts';
import {Promised, resolved} from '../../../base/env/sync.ts';
import {InputError} from '../../../base/input-error.ts';
import {BackendError} from '../../../server-core/backend/backend-error.ts';
import {backupV2} from '../../../server-core/datadir/backup-v2.ts';
import type {DataFiles} from '../../../server-core/datadir/memory-disk.ts';
import {migrateProgram} from '../../../server-core/datadir/migrate-v2.ts';
import {RestorePanic, restoreProgram} from '../../../server-core/datadir/restore-snapshot.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import type {BackupSpec, DataDirectory, MigrateSpec, RestoreSpec} from '../../port.ts';
import {RESTORED_TOKEN, ToolInterrupted} from '../../port.ts';

export interface OfflineToolsOptions {
  readonly machine: (member: string) => Machine;
  readonly files: DataDirectory;
  readonly dataDir: string;
  /** Size of a WAL segment; undefined: as in the tools. */
  readonly walSegmentBytes: number | undefined;
}

/** The message of a tool that failed; undefined: it succeeded. */
type ToolResult = string | ToolInterrupted | undefined;

interface RunningTool {
  readonly name: 'etcdctl' | 'etcdutl';
  readonly done: Promised<ToolResult>;
}

export class OfflineTools {
  private readonly options: OfflineToolsOptions;
  /** By machine. */
  private readonly running = new Map<string, RunningTool>();

  constructor(options: OfflineToolsOptions) {
    this.options = options;
  }

  /** `snapshot restore`. `begins` is called before it writes, and `ends` when it has succeeded. */
  restore(
    name: string,
    snapshot: Uint8Array,
    spec: RestoreSpec,
    begins: () => void,
    ends: () => void,
  ): Promised<ToolResult> {
    const {dataDir, walSegmentBytes} = this.options;
    const {release, initialCluster, bumpRevision, markCompacted} = spec;
    try {
      const program = restoreProgram('snapshot.db', snapshot, {
        name,
        release,
        dataDir,
        ...(walSegmentBytes === undefined ? {} : {walSegmentBytes}),
        clusterToken: spec.token ?? RESTORED_TOKEN,
        initialCluster: initialCluster.map((one) => ({name: one.name, peerUrls: [one.peerUrl]})),
        bumpRevision,
        markCompacted,
        skipHashCheck: spec.skipsHashCheck === true,
      });
      begins();
      return this.start(name, 'etcdutl', function* (env) {
        yield* program(env);
        ends();
      });
    } catch (error) {
      if (!(error instanceof InputError || error instanceof BackendError)) throw error;
      return resolved(error.message);
    }
  }

  /** `etcdctl migrate`. */
  migrate(name: string, spec: MigrateSpec): Promised<ToolResult> {
    return this.start(name, 'etcdctl', migrateProgram({...spec, dataDir: this.options.dataDir}));
  }

  /** `etcdctl backup`, of the files as they are in this moment. */
  backup(name: string, spec: BackupSpec): Promised<DataFiles | string> {
    const {files, machine, walSegmentBytes = DEFAULTS.cluster.walSegmentBytes} = this.options;
    const source = files.list(name).map((path) => [path, must(files.read(name, path), 'a listed file')] as const);
    try {
      return resolved(backupV2(new Map(source), {...spec, walSegmentBytes, wallUs: machine(name).clock.wallUs()}));
    } catch (error) {
      if (!(error instanceof ProgramPanic || error instanceof BackendError)) throw error;
      return resolved(error.message);
    }
  }

  private start(member: string, name: RunningTool['name'], program: (env: Env) => Fiber<void>): Promised<ToolResult> {
    const done = new Promised<ToolResult>();
    this.running.set(member, {name, done});
    this.options.machine(member).start(name, program);
    return done;
  }

  /** Must be called when a process has ended. True: it was one of these tools. */
  ended(name: string, end: ProcessEnd): boolean {
    const tool = this.running.get(name);
    this.running.delete(name);
    tool?.done.resolve(resultOf(tool, end));
    return tool !== undefined;
  }
}

/** A tool can reject the files that it reads. Everything else comes from outside: a fault of the disk, a kill. */
function resultOf({name}: RunningTool, end: ProcessEnd): ToolResult {
  if (end.how === 'stop') return undefined;
  if (end.how === 'panic' && end.error instanceof RestorePanic) return end.error.message;
  if (name === 'etcdctl' && end.how === 'panic' && end.error instanceof ProgramPanic) return end.error.message;
  return new ToolInterrupted(end.message ?? end.how);
}
