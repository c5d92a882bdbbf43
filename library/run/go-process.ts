// library/run/go-process.ts: a Go program that a case has started next to its binaries.

import {basename} from 'node:path';
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import type {ProgramStart} from '../../cluster/clients/outside/go-programs.ts';
import {inspectProgram} from '../../cluster/engines/binary/program-file.ts';
import type {UserProcess} from '../../cluster/engines/binary/user-process.ts';
import type {Signal} from '../../cluster/port.ts';
import type * as api from '../api/go-process.ts';
import type {Driver} from '../journal/driver.ts';
import type {ChangedRun} from './changed-run.ts';
import {toUs} from './duration.ts';
import {checkNames} from './names.ts';
import {WaitedInVain} from './step-failed.ts';

const OPTIONS: Readonly<Record<keyof api.ExecOptions, true>> = {name: true, env: true, files: true, mayFail: true};
const HOST_NAME = /^[a-z](?:[a-z\d-]*[a-z\d])?$/;
/** A shell adds the number of the signal to this. */
const EXIT_BY_SIGNAL = 128;
const SIGKILL = 9;
const PORT_MAX = 65_535;

/** Where a case starts its programs. */
interface ExecPlace {
  readonly driver: Driver;
  readonly changed: ChangedRun;
  readonly members: readonly string[];
  /** Of relative paths. */
  readonly directory: string;
}

export class GoProcess implements api.GoProcess {
  readonly name: string;
  private readonly driver: Driver;
  private readonly start: ProgramStart;

  /** Throws InputError. */
  constructor({driver, changed, members, directory}: ExecPlace, command: readonly string[], options: api.ExecOptions) {
    checkNames(options, Object.keys(OPTIONS), 'exec');
    if (!Array.isArray(command) || command.length === 0 || command.some((word) => typeof word !== 'string'))
      throw new InputError("exec: takes the program and its arguments as a list of texts: ['./controller', '-v']");
    if (driver.routes.intermediary !== undefined)
      throw new InputError('exec: a case with the option through cannot start Go programs; remove one of the two');
    const {env: variables = {}, files = [], mayFail = false} = options;
    const program = inspectProgram({command, variables, files, directory}, changed.programs);
    // A program that replaces another one may have another name, and the case knows the machine by the old one.
    const {name = hostNameOf(command[0] ?? '')} = options;
    if (!HOST_NAME.test(name))
      throw new InputError(`exec: name: '${name}' is no host name; use lower-case letters, digits and hyphens`);
    this.name = name;
    this.driver = driver;
    this.start = {name, program, members, mayFail};
    driver.perform({do: 'start-program', ...this.start});
  }

  /** A fault can have restarted it. */
  private get process(): UserProcess {
    return must(this.driver.programs?.processOf(this.name), 'it was started');
  }

  http(
    port: number,
    path: string,
    {method = 'GET', body = '', headers = {}, ...rest}: Parameters<api.GoProcess['http']>[2] = {},
  ): ReturnType<api.GoProcess['http']> {
    checkNames(rest, ['method', 'body', 'headers'], 'http');
    if (!Number.isInteger(port) || port < 1 || port > PORT_MAX || typeof path !== 'string' || !path.startsWith('/'))
      throw new InputError("http: takes a port and a path, as in http(8080, '/leader')");
    const lower = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
    return this.driver.perform({do: 'http', member: `${this.name}:${port}`, path, method, body, headers: lower});
  }

  get output(): string {
    return this.process.output.text;
  }

  get isRunning(): boolean {
    return !this.process.ended.ready();
  }

  async exited({within = '10m', ...rest}: Parameters<api.GoProcess['exited']>[0] = {}): Promise<number> {
    checkNames(rest, ['within'], 'exited');
    const {process} = this;
    await this.driver.time.until(() => process.ended.ready(), toUs(within, 'within'));
    if (!process.ended.ready()) throw new WaitedInVain(`the program ${this.name} did not exit within ${within}`);
    if (process.obstacle !== undefined) throw process.obstacle;
    const {status = {signal: SIGKILL}} = process;
    return 'code' in status ? status.code : EXIT_BY_SIGNAL + status.signal;
  }

  stop(): Promise<number> {
    this.resume();
    this.signal('SIGTERM');
    return this.exited();
  }

  kill(): void {
    this.signal('SIGKILL');
  }

  pause(): void {
    this.signal('SIGSTOP');
  }

  resume(): void {
    this.signal('SIGCONT');
  }

  restart(): void {
    this.kill();
    this.driver.perform({do: 'start-program', ...this.start});
  }

  private signal(signal: Signal): void {
    if (this.isRunning) this.driver.perform({do: 'signal-program', name: this.name, signal});
  }
}

function hostNameOf(file: string): string {
  const words = basename(file)
    .toLowerCase()
    .match(/[a-z][a-z\d]*/g);
  return words?.join('-') ?? 'program';
}
