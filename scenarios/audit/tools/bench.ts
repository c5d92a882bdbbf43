// scenarios/audit/tools/bench.ts: runs etcdctl and etcdutl on a machine beside a cluster that has been through a run. Whatever the
// command is, it must not crash or hang.

import {must} from '../../../base/assert.ts';
import {after, type Fiber, select} from '../../../base/env/fiber.ts';
import {InputError} from '../../../base/input-error.ts';
import type {Random} from '../../../base/random.ts';
import {CLIENT_PORT} from '../../../cluster/control/members/member-program.ts';
import {stackIn} from '../../../cluster/engines/binary/process-output.ts';
import {toolFailureIn} from '../../../cluster/engines/binary/tool-commands.ts';
import type {GuestCommand, GuestProcess, Guests} from '../../../cluster/port.ts';
import {crashSiteOf} from '../../../history/findings/crash-site.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {Machine} from '../../../sim/machine.ts';
import {type AuditorAfterRun, Untestable} from '../auditor-after-run.ts';

export interface Command extends Partial<Pick<GuestCommand, 'host' | 'input' | 'variables'>> {
  readonly program: 'etcdctl' | 'etcdutl' | 'etcd';
  /** The subcommand, which is part of the name of a cause. */
  readonly words: readonly string[];
  readonly args?: readonly string[];
  /** Default: the tested member, and root if the run has users. */
  readonly connection?: readonly string[];
}

/** How a finding names a command. */
export interface Named {
  readonly tool: string;
  readonly line: string;
}

export interface Started extends Named {
  readonly guest: GuestProcess;
  readonly lines: string[];
}

export interface Ended extends Named {
  /** `running`: it has not ended in time, and was killed. */
  readonly how: 'succeeded' | 'failed' | 'running';
  readonly output: string;
}

const HOST = 'tools';

export class Bench {
  readonly auditor: AuditorAfterRun;
  readonly random: Random;
  readonly member: string;
  readonly release: string;
  readonly guests: Guests;

  constructor(auditor: AuditorAfterRun, random: Random) {
    this.auditor = auditor;
    this.random = random;
    this.member = auditor.stopped;
    this.release = auditor.cluster.specOf(this.member).release;
    this.guests = must(auditor.site.port.guests, 'the members are binaries');
  }

  /** That of the commands which name no other. */
  get machine(): Machine {
    return this.guests.machine(HOST);
  }

  get endpoint(): string {
    return `--endpoints=${this.member}:${CLIENT_PORT}`;
  }

  oneIn(count: number): boolean {
    return this.random.below(count) === 0;
  }

  report(found: Finding): void {
    this.auditor.report(found);
  }

  /** Throws Untestable if the build lacks the tool. */
  start({program, words, args = [], connection, host = HOST, ...more}: Command): Started {
    const {root} = this.auditor.cluster.recorder;
    const usual = [this.endpoint, ...(root === undefined ? [] : [`--user=${root.name}:${root.password}`])];
    const own = [...words, ...args];
    const lines: string[] = [];
    const all = [...(program === 'etcdctl' ? (connection ?? usual) : []), ...own];
    const command = {...more, host, program, release: this.release, args: all};
    const input = more.input === undefined ? [] : [`<<< $'${more.input.replaceAll('\n', '\\n')}'`];
    const named = {tool: [program, ...words].join(' '), line: [program, ...own.map(quoted), ...input].join(' ')};
    try {
      return {...named, lines, guest: this.guests.start({...command, printed: (line) => void lines.push(line)})};
    } catch (error) {
      throw error instanceof InputError ? new Untestable(error.message) : error;
    }
  }

  /** Judges nothing. */
  *awaitEnd({guest, lines, ...named}: Started, limitUs = this.auditor.site.waits.patienceUs): Fiber<Ended> {
    const {env} = this.auditor;
    yield* select(env, {ended: guest.ended, late: after(env.clock, limitUs)});
    const output = lines.join('\n');
    if (!guest.ended.ready()) {
      guest.kill();
      return {...named, output, how: 'running'};
    }
    return {...named, output, how: guest.ended.take() === 'exit code 0' ? 'succeeded' : 'failed'};
  }

  reportCrash({tool, line, guest, lines}: Started): void {
    const stack = stackIn(lines);
    // A server also refuses its settings with a panic.
    const isPanic = stack !== undefined && !tool.startsWith('etcd ');
    const error = guest.crash() ?? (isPanic ? toolFailureIn(lines.join('\n')) : undefined);
    if (error !== undefined)
      this.report(finding('tool-crashed', {tool, line, error, stack, site: crashSiteOf(error, stack)}));
  }

  reportHang({tool, line, how}: Ended): void {
    if (how === 'running') this.report(finding('tool-hangs', {tool, line}));
  }

  /** For a command that ends by itself. */
  *run(command: Command): Fiber<Ended> {
    const started = this.start(command);
    const ended = yield* this.awaitEnd(started);
    this.reportCrash(started);
    this.reportHang(ended);
    return ended;
  }

  /** The settings of a run can make a member reject any request, so an error says nothing about the tool. Throws Untestable. */
  *succeed(command: Command): Fiber<Ended> {
    const ended = yield* this.run(command);
    if (ended.how !== 'succeeded') throw new Untestable(`${ended.line}: ${ended.output}`);
    return ended;
  }
}

const quoted = (word: string): string => (/^[\w=:/,.+-]+$/.test(word) ? word : `'${word}'`);

/** The result of `--write-out=json`. Warnings of the client are JSON too, and have a level. Throws Untestable. */
export function jsonIn<Result>({output, line}: Ended): Result {
  const text = output.split('\n').findLast((one) => one.startsWith('{') && !one.startsWith('{"level"'));
  if (text === undefined) throw new Untestable(`${line} has printed no JSON`);
  return JSON.parse(text);
}

export interface PrintedPair {
  readonly key: string;
  readonly value?: string;
}

/** etcdctl prints bytes in base64. */
export const pairsOf = (kvs: readonly PrintedPair[] = []): string[] =>
  kvs.map(({key, value = ''}) => `${atob(key)}=${atob(value)}`);
