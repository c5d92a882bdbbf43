// cluster/engines/binary/supervised-tools.ts: etcdctl and etcdutl as real processes in the virtual world. A command that changes a
// member's files runs on its machine, so the faults of that machine act on it.

import {basename} from 'node:path';
import {must} from '../../../base/assert.ts';
import {Promised, resolved} from '../../../base/env/sync.ts';
import {InputError} from '../../../base/input-error.ts';
import type {Build} from '../../../history/overrides.ts';
import {type LinuxProcess, ProgramExited, startLinuxProcess} from '../../../sim/linux/linux-process.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import {DATA_DIR, type MemberProgram, type ProgramPlace} from '../../control/members/member-program.ts';
import {type BackupSpec, type MigrateSpec, type RestoreSpec, ToolInterrupted} from '../../port.ts';
import type {Launch} from '../../setup/deployment.ts';
import {locateBuild, requireGoProgram, supervisedOutput} from './build-file.ts';
import {isDiskExit} from './last-words.ts';
import {ProcessOutput} from './process-output.ts';
import type {RaceLog} from './race-log.ts';
import {
  backupCommand,
  migrateCommand,
  requireToolVersion,
  restoreCommand,
  type ToolCommand,
  toolFailureIn,
  toolNextTo,
  versionArgument,
} from './tool-commands.ts';

const SNAPSHOT_FILE = '/snapshot.db';
const BACKUP_DIR = '/backup';

/** Undefined: it succeeded. */
type ToolResult = string | InputError | ToolInterrupted | undefined;

type ToolInputs = Partial<Pick<Launch, 'files' | 'variables'>>;

interface ClientEnd {
  readonly result: ToolResult;
  /** Empty if it succeeded. */
  readonly output: string;
}

interface RunningTool {
  readonly process: LinuxProcess;
  ended(end: ProcessEnd): void;
}

export class SupervisedTools {
  private readonly cluster: ProgramPlace;
  private readonly buildOf: (release: string) => Build;
  private readonly races: RaceLog;
  private readonly wallOffsetUs: number;
  /** By machine. */
  private readonly running = new Map<string, RunningTool>();
  private readonly checked = new Set<string>();
  private backupCount = 0;
  private clientCount = 0;

  /** `buildOf` throws InputError. */
  constructor(cluster: ProgramPlace, buildOf: (release: string) => Build, races: RaceLog, wallOffsetUs = 0) {
    this.wallOffsetUs = wallOffsetUs;
    this.cluster = cluster;
    this.buildOf = buildOf;
    this.races = races;
  }

  restore(name: string, snapshot: Uint8Array, spec: RestoreSpec): Promised<ToolResult> {
    const member = {name, ...this.cluster.urls(name)};
    const command = restoreCommand(member, {file: SNAPSHOT_FILE, dataDir: DATA_DIR}, spec);
    return this.run(this.cluster.sim.machine(name), command, new Map([[SNAPSHOT_FILE, snapshot]]));
  }

  migrate(name: string, spec: MigrateSpec): Promised<ToolResult> {
    return this.run(this.cluster.sim.machine(name), migrateCommand(DATA_DIR, spec));
  }

  /** The member may be running, and a machine has one process. So the tool gets a copy of the files on a new machine. */
  backup(name: string, spec: BackupSpec): ReturnType<MemberProgram['backup']> {
    const {sim, files} = this.cluster;
    const source = sim.machine(name).disk;
    const machine = sim.addMachine(`backup-${++this.backupCount}`);
    const {disk} = machine;
    for (const path of files.list(name).map((one) => `${DATA_DIR}/${one}`))
      disk.importFile(path, must(source.peek(path), 'a listed file', {path}));
    const done: ReturnType<MemberProgram['backup']> = new Promised();
    const command = backupCommand(DATA_DIR, BACKUP_DIR, spec);
    this.start(machine, command, {}, (result) => {
      if (result !== undefined) return done.resolve(result instanceof ToolInterrupted ? result.message : result);
      const written = disk.paths().filter((path) => path.startsWith(`${BACKUP_DIR}/`));
      const read = (path: string): Uint8Array => must(disk.peek(path), 'a listed file', {path});
      return done.resolve(new Map(written.map((path) => [path.slice(BACKUP_DIR.length + 1), read(path)])));
    });
    return done;
  }

  /** A command that calls members, from a new machine. */
  asClient(command: ToolCommand, inputs: ToolInputs): Promised<ClientEnd> {
    const machine = this.cluster.sim.addMachine(`etcdctl-${++this.clientCount}`);
    machine.clock.stepWall(this.wallOffsetUs);
    const done = new Promised<ClientEnd>();
    this.start(machine, command, inputs, (result, output = '') => done.resolve({result, output}));
    return done;
  }

  private run(machine: Machine, command: ToolCommand, files = new Map<string, Uint8Array>()): Promised<ToolResult> {
    if (machine.process !== undefined) return resolved(new InputError(`${command.name}: ${machine.name} is running`));
    const done = new Promised<ToolResult>();
    this.start(machine, command, {files}, (result) => done.resolve(result));
    return done;
  }

  private start(
    machine: Machine,
    command: ToolCommand,
    {files = new Map(), variables: given}: ToolInputs,
    finish: (result: ToolResult, output?: string) => void,
  ): void {
    const variables = {...given, ETCDCTL_API: command.api};
    let path: string;
    try {
      path = this.toolFor(command, variables);
    } catch (error) {
      if (error instanceof InputError) return finish(error);
      throw error;
    }
    let output = '';
    let hasDiskFailed = false;
    const lines = new ProcessOutput(this.races.watch(machine.name, path));
    const process = startLinuxProcess(machine, basename(path), {
      path,
      argv: [basename(path), ...command.args],
      variables,
      files,
      output: (text) => {
        output += text;
        lines.write(text);
      },
      diskFailed: () => {
        hasDiskFailed = true;
      },
    });
    const ended = (end: ProcessEnd): void => {
      if (end.how === 'stop') return finish(undefined);
      const isOwnExit = end.how === 'panic' && end.error instanceof ProgramExited;
      const reason = isOwnExit ? toolFailureIn(output) : (end.message ?? end.how);
      finish(isOwnExit && !(hasDiskFailed && isDiskExit(output, false)) ? reason : new ToolInterrupted(reason), output);
    };
    this.running.set(machine.name, {process, ended});
  }

  private toolFor(command: ToolCommand, variables: Readonly<Record<string, string>>): string {
    const build = this.buildOf(command.release);
    const path = toolNextTo(locateBuild(build), command);
    if (!this.checked.has(path)) {
      const output = supervisedOutput(requireGoProgram(path), [basename(path), versionArgument(command)], variables);
      requireToolVersion(command, path, output, build.version);
      this.checked.add(path);
    }
    return path;
  }

  /** Must be called when a process has ended. True: it was one of these tools. */
  ended(machine: string, end: ProcessEnd): boolean {
    const tool = this.running.get(machine);
    this.running.delete(machine);
    tool?.ended(end);
    return tool !== undefined;
  }

  close(): void {
    for (const {process} of this.running.values()) process.release();
  }
}
