// cluster/engines/binary/guest-programs.ts: etcd, its tools and the driver with any command line, on machines beside the members. An exit is a result,
// and only a data race is a finding.

import {posix} from 'node:path';
import {Promised} from '../../../base/env/sync.ts';
import {isCrashMessage} from '../../../history/findings/crash-site.ts';
import type {Build} from '../../../history/overrides.ts';
import {type LinuxProcess, ProgramExited, startLinuxProcess} from '../../../sim/linux/linux-process.ts';
import type {LinuxSpec} from '../../../sim/linux/supervision.ts';
import {ThreadSpins} from '../../../sim/linux/tracing/thread.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import type {World} from '../../../sim/world.ts';
import {CLIENT_PORT} from '../../control/members/member-program.ts';
import type {GuestCommand, GuestProcess, Guests} from '../../port.ts';
import {CERTIFICATE_FILES} from '../../setup/certificates.ts';
import {KEY_FILES} from '../../setup/token-key.ts';
import {unsupportedPlatform} from './binary-flags.ts';
import {locateBuild, locateDriver, requireGoProgram} from './build-file.ts';
import {coverageOf, functionSpecOf} from './etcd-functions.ts';
import {reasonOfExit} from './last-words.ts';
import {ProcessOutput} from './process-output.ts';
import type {RaceLog} from './race-log.ts';
import {toolNextTo} from './tool-commands.ts';

const FILES = new Map([...KEY_FILES, ...CERTIFICATE_FILES].map(([path, bytes]) => [posix.resolve('/', path), bytes]));

interface Running {
  readonly process: LinuxProcess;
  readonly isService: boolean;
  ended(end: ProcessEnd): void;
}

/** What the user can look at in a service, as in a member. */
export interface ServiceOutput extends Pick<LinuxSpec, 'beforeRun'> {
  logged(machine: Machine, line: string): void;
  /** For a comparison of two builds. */
  readonly onOutput?: ((host: string, atUs: number, call: number) => void) | undefined;
}

function exitOf(end: ProcessEnd): string {
  if (end.how === 'stop') return 'exit code 0';
  return end.how === 'panic' && end.error instanceof ProgramExited ? end.error.message : (end.message ?? end.how);
}

/** Otherwise etcdsim itself has failed. */
const isOfProgram = (end: ProcessEnd): boolean =>
  end.how !== 'panic' || end.error instanceof ProgramExited || end.error instanceof ThreadSpins;

function pathOf({program, release}: GuestCommand, build: Build): string {
  if (program === 'driver') return locateDriver(build);
  const etcd = locateBuild(build);
  return program === 'etcd' ? etcd : requireGoProgram(toolNextTo(etcd, {name: 'a command', release, tools: [program]}));
}

export class GuestPrograms implements Guests {
  private readonly world: World;
  private readonly buildOf: (release: string) => Build;
  private readonly races: RaceLog;
  private readonly output: ServiceOutput;
  private readonly machines = new Map<string, Machine>();
  private readonly running = new Map<string, Running>();

  /** `buildOf` throws InputError. */
  constructor(world: World, buildOf: (release: string) => Build, races: RaceLog, output: ServiceOutput) {
    this.output = output;
    this.world = world;
    this.buildOf = buildOf;
    this.races = races;
  }

  machine(host: string): Machine {
    return this.machines.getOrInsertComputed(host, () => this.world.addMachine(host));
  }

  start(command: GuestCommand): GuestProcess {
    const {host, release, program, args, variables, integers, input, givenFiles = FILES, printed, service} = command;
    const path = pathOf(command, this.buildOf(release));
    const machine = this.machine(host);
    const [serves, ended] = [new Promised<void>(), new Promised<string>()];
    const watchRaces = this.races.watch(host, path);
    const output = new ProcessOutput((line) => {
      watchRaces?.(line);
      printed?.(line);
      if (service !== undefined) this.output.logged(machine, line);
    });
    const {onOutput} = this.output;
    machine.kill();
    const process = startLinuxProcess(machine, program, {
      path,
      argv: [program, ...args],
      variables: {...unsupportedPlatform(release), ...variables},
      files: givenFiles,
      integers,
      input,
      savesWakeUps: true,
      functions: () => functionSpecOf(path),
      coverage: coverageOf(path),
      output: (text) => output.write(text),
      onOutput: service && onOutput && ((atUs, call) => onOutput(host, atUs, call)),
      accepts: (port) => void (port === CLIENT_PORT && serves.resolve()),
      ...(service && {dialled: service.dialled, beforeRun: this.output.beforeRun}),
    });
    let crash: string | undefined;
    const finish = (end: ProcessEnd): void => {
      output.end();
      const reason = reasonOfExit(output.text, exitOf(end));
      if (end.how === 'panic' && isCrashMessage(reason)) crash = reason;
      ended.resolve(exitOf(end));
      const isKilled = end.how === 'kill' || end.how === 'power-off' || !isOfProgram(end);
      service?.ended(isKilled ? undefined : {reason, stack: output.stack, output: output.text});
    };
    this.running.set(host, {process, isService: service !== undefined, ended: finish});
    return {serves, ended, crash: () => crash, terminate: () => process.terminate(), kill: () => machine.kill()};
  }

  /** Must be called when a process has ended. True: it was one of these, and etcdsim has not failed in a service. */
  ended(host: string, end: ProcessEnd): boolean {
    const guest = this.running.get(host);
    this.running.delete(host);
    guest?.ended(end);
    return guest !== undefined && (!guest.isService || isOfProgram(end));
  }

  get services(): [host: string, running: Pick<Running, 'process'>][] {
    return [...this.running].filter(([, {isService}]) => isService);
  }

  close(): void {
    for (const {process} of this.running.values()) process.release();
  }
}
