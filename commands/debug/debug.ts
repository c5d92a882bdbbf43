// commands/debug/debug.ts: replays a record up to its first stop, starts Delve, and gives it a new replay for each restart.
// Guarantee: no process and no file outlives the command, however it ends.

import {type ChildProcess, spawn} from 'node:child_process';
import {once} from 'node:events';
import {readFileSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {createInterface} from 'node:readline';
import type {Readable} from 'node:stream';
import {fileURLToPath} from 'node:url';
import {must} from '../../base/assert.ts';
import {writeText} from '../../base/host/files.ts';
import {ROOT} from '../../base/host/package-root.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {locateBuild, sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {startWatchdog, type Watchdog} from '../../cluster/engines/binary/watchdog.ts';
import {folderOnDisk} from '../../cluster/engines/real/temporary-root.ts';
import {buildsIn} from '../../history/overrides.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isOn, type Lifetime} from '../../sim/linux/debugger/debug-session.ts';
import {type GoTable, tableOf} from '../../sim/linux/executable/go-table.ts';
import {type DelveOptions, delveArguments, writeCommands} from './delve.ts';
import {type FirstStop, firstStopOf, stopAtTime, type WantedStop} from './first-stop.ts';
import {Replay} from './replay.ts';
import {findSources} from './sources.ts';
import {clientLines, firstLine, stopOptions, whyDown} from './wording.ts';

export interface DebugRequest {
  /** This code repeats it exactly. */
  readonly record: RunRecord;
  readonly path: string;
  readonly wanted: WantedStop;
  /** The command that debugs this record, for messages. */
  readonly command: string;
  readonly delve: string;
  readonly options: DelveOptions;
  /** Throws InputError if Delve cannot read the binary. */
  requireReadable(binary: string): void;
  /** Reads the arguments of Delve's `restart`. Throws InputError. */
  wantedBy(words: readonly string[]): WantedStop;
  /** Delve has the terminal until the result is called. */
  lendTerminal(): () => void;
}

interface Stopped {
  readonly replay: Replay;
  readonly process: Lifetime;
  readonly nowUs: number;
  readonly why: string;
}

/** The time nearest to this one at which one of these processes runs. */
function nearestTimeUs(lifetimes: readonly Lifetime[], atUs: number): number | undefined {
  const times = lifetimes.map(({fromUs, untilUs = fromUs}) => Math.max(fromUs, Math.min(atUs, untilUs - 1)));
  return times.toSorted((a, b) => Math.abs(a - atUs) - Math.abs(b - atUs))[0];
}

class Debugging {
  private readonly request: DebugRequest;
  private readonly folder = folderOnDisk('etcdsim-debug-');
  private readonly watchdog: Watchdog = startWatchdog(this.folder);
  private readonly file = join(this.folder, 'run.json');

  constructor(request: DebugRequest) {
    this.request = request;
  }

  async run(): Promise<string | undefined> {
    const {record, wanted, options} = this.request;
    try {
      writeText(this.file, encodeRunRecord(record));
      const first = await this.replayTo(wanted);
      const {path} = first.process;
      this.request.requireReadable(path);
      // A driver lies in the cache, and has the source of its build.
      const builds = Object.values(buildsIn(record.overrides ?? []) ?? {}).filter(
        ({driver}) => driver?.sha256 === sha256Of(path),
      );
      const near = [path, ...builds.map((build) => locateBuild(build))].map((file) => dirname(file));
      const {rules, warning} = findSources(tableOf(path) as GoTable, [process.cwd(), ...near]);
      console.log(firstLine(first.process, first.nowUs, first.why));
      if (warning !== undefined) console.log(printable(warning));
      const commands = writeCommands(rules, options.init, this.folder);
      if (options.isHeadless) console.log(clientLines(rules, commands).join('\n'));
      const {replay} = await this.serveDelve(first, delveArguments(path, options, commands));
      replay.connect();
      const end = await replay.next();
      return end.kind === 'ended' ? end.digest : undefined;
    } finally {
      this.watchdog.close();
    }
  }

  /** Throws InputError. */
  private async replayTo(wanted: WantedStop, stop?: FirstStop): Promise<Stopped> {
    const {record, path, command} = this.request;
    const {place, why, momentUs} = stop ?? firstStopOf(record, wanted);
    const replay = new Replay({file: this.file, path, place, command}, this.watchdog);
    const report = await replay.next();
    if (report.kind === 'stopped') return {...report, replay, why};
    const all = must(report.kind === 'missed' ? report.lifetimes : undefined, 'a replay stops before it ends');
    const atUs = nearestTimeUs(
      all.filter((one) => isOn(place.machines, one)),
      momentUs,
    );
    if (atUs === undefined || wanted.atUs !== undefined || stop !== undefined)
      throw new InputError(whyDown(place.machines, momentUs, all));
    // An interceptor can reject a request before its handler, and a signal can end a process without a panic.
    return this.replayTo(wanted, stopAtTime(place.machines, atUs, 'shortly before the failure'));
  }

  /** Yarn keeps a package in a zip file, which only Node can read. Other paths stay, because a temporary folder may forbid programs. */
  private serverPath(): string {
    const path = fileURLToPath(new URL('bin/debugserver', ROOT));
    if (process.versions['pnp'] === undefined) return path;
    const copy = join(this.folder, 'debugserver');
    writeFileSync(copy, readFileSync(path), {mode: 0o700});
    return copy;
  }

  /** Returns the last replay, when Delve has exited. */
  private async serveDelve(first: Stopped, args: readonly string[]): Promise<Stopped> {
    const {delve, options, lendTerminal} = this.request;
    const takeTerminal = lendTerminal();
    // With a terminal as its input, a headless Delve would put its server into the foreground, and miss Ctrl-C.
    const child: ChildProcess = spawn(delve, args, {
      stdio: [options.isHeadless ? 'ignore' : 'inherit', 'inherit', 'inherit', 'pipe'],
      // Only with this does Delve leave out its colours.
      env: {
        ...process.env,
        ...(!process.stdout.isTTY && {TERM: 'dumb'}),
        DELVE_DEBUGSERVER_PATH: this.serverPath(),
      },
    });
    this.watchdog.guard(child);
    const endInterrupts = this.watchdog.divertInterrupts(() => options.isHeadless && child.kill('SIGINT'));
    const starts = createInterface({input: child.stdio[3] as Readable});
    const exited = once(child, 'exit')
      .catch((error: Error) => [error.message])
      .finally(() => {
        starts.close();
        child.stdio[3]?.destroy();
      });
    let [present, isConnected] = [first, false];
    for await (const line of starts) {
      const [port, ...words] = line.trim().split(/\s+/);
      if (isConnected) present = await this.restart(present, words);
      present.replay.connect(Number(port));
      isConnected = true;
    }
    const [code, signal] = await exited;
    endInterrupts();
    takeTerminal();
    if (code === 0 && isConnected) return present;
    const how = typeof code === 'number' ? `exit code ${code}` : (code ?? signal);
    throw new InputError(`${delve} has ended with ${how}, so the digest was not compared; see its messages above`);
  }

  /** Delve would be left without a process after an error, so a mistake only leads to the first stop. */
  private async restart(before: Stopped, words: readonly string[]): Promise<Stopped> {
    const {wanted, wantedBy} = this.request;
    before.replay.kill();
    const moved = words.length === 0 ? undefined : await this.tryReplay(before, () => wantedBy(words));
    const stopped = moved ?? (await this.replayTo(wanted));
    console.log(firstLine(stopped.process, stopped.nowUs, stopped.why));
    return stopped;
  }

  private async tryReplay({process}: Stopped, wantedOf: () => WantedStop): Promise<Stopped | undefined> {
    try {
      const {member = process.machine, atUs} = wantedOf();
      const stopped = await this.replayTo({member, atUs});
      if (stopped.process.path === process.path) return stopped;
      stopped.replay.kill();
      const options = stopOptions({...stopped.process, fromUs: stopped.nowUs});
      throw new InputError(
        `that process has another binary, so it needs another Delve: ${this.request.command} ${options}`,
      );
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      console.log(`restart: ${error.message}. Delve has left its process already, so this is the first stop:`);
      return undefined;
    }
  }
}

/** Returns the digest of the last replay. Throws InputError. */
export const debugRecord = (request: DebugRequest): Promise<string | undefined> => new Debugging(request).run();
