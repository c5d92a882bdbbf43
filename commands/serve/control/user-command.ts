// commands/serve/control/user-command.ts: the user's command, which runs while the cluster is served.
import type {ChildProcess} from 'node:child_process';
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import type {Socket} from 'node:net';
import type {Writable} from 'node:stream';
import {StringDecoder} from 'node:string_decoder';
import {setTimeout as sleep} from 'node:timers/promises';
import {stripVTControlCharacters} from 'node:util';
import {onEndSignals} from '../../../base/host/end-signals.ts';
import {InputError} from '../../../base/input-error.ts';
import {printable} from '../../../base/printable.ts';
import {PROGRAM_OUTPUT_MAX} from '../../../history/program-log.ts';
import type {ServedProgram} from '../session/served-program.ts';
import {ProcessTree} from './process-tree.ts';
import {isInForeground} from './terminal.ts';

/** A process that the command has left behind may keep its output open for ever. */
const LAST_OUTPUT_MS = 500;

/** One of the two is null. */
export interface CommandEnd {
  readonly exitCode: number | null;
  readonly signal: string | null;
}

export interface RunningCommand extends ServedProgram {
  /** Rejects with an InputError if it cannot be started. `output`: the end of what it has printed. */
  readonly ended: Promise<CommandEnd & {readonly output: string}>;
  terminate(): void;
}

/**
 * Without a shell. `output`: the file descriptor for its standard output. Signals go to the command and end nothing here, because it may need etcd
 * to clean up; the second one kills it.
 */
export function runUserCommand(
  words: readonly string[],
  variables: Readonly<Record<string, string>>,
  output: 1 | 2,
): RunningCommand {
  let child: ChildProcess | undefined;
  let tree: ProcessTree | undefined;
  let signalCount = 0;
  // A paused process handles no signal, and none may stay paused when etcdsim has ended.
  const stopPausing = (): void => {
    tree?.setPaused(false);
    tree = undefined;
  };
  const terminate = (): void => {
    stopPausing();
    child?.kill('SIGTERM');
  };
  const stopSignals = onEndSignals((signal) => {
    stopPausing();
    if (++signalCount > 1) child?.kill('SIGKILL');
    // A terminal has sent Ctrl-C to the command, too.
    else if (signal !== 'SIGINT' || !isInForeground()) child?.kill(signal);
  });
  // If etcdsim itself fails.
  process.on('exit', terminate);
  const ended = endOf(words[0] ?? '', output === 1 ? process.stdout : process.stderr, (program) => {
    const stdio = isInteractiveShell(words) ? [0, output, 2] : [0, 'pipe' as const, 'pipe' as const];
    child = spawn(program, words.slice(1), {stdio, env: {...process.env, ...variables}});
    tree = child.pid === undefined ? undefined : new ProcessTree(child.pid);
    // Another process can get its number.
    return child.once('exit', stopPausing);
  }).finally(() => {
    stopSignals();
    process.off('exit', terminate);
  });
  return {
    ended,
    terminate,
    setPaused: (isPaused) => tree?.setPaused(isPaused),
    ownerOf: (socket) => tree?.ownerOf(socket),
  };
}

/** It needs the terminal itself, so its output is not recorded. */
const isInteractiveShell = (words: readonly string[]): boolean =>
  process.stdin.isTTY === true && words.length === 1 && /(^|\/)(ba|da|fi|k|z)?sh$/.test(words[0] ?? '');

async function endOf(
  program: string,
  output: Writable,
  start: (program: string) => ChildProcess,
): RunningCommand['ended'] {
  try {
    const child = start(program);
    const lastOutput = passOutput(child, output);
    const closed = new Promise((done) => child.once('close', done));
    const [exitCode, signal] = await once(child, 'exit');
    await Promise.race([closed, sleep(LAST_OUTPUT_MS, undefined, {ref: false})]);
    for (const pipe of [child.stdout, child.stderr]) (pipe as Socket | null)?.unref();
    return {exitCode, signal, output: lastOutput()};
  } catch (error) {
    const {code} = error as NodeJS.ErrnoException;
    const solution = /[\s=]/.test(program) ? "for a line of a shell, write -- sh -c '…'" : 'check its name and PATH';
    const problem = code === 'ENOENT' ? `there is no such program; ${solution}` : `cannot be started (${code})`;
    throw new InputError(`-- ${printable(program)}: ${problem}`);
  }
}

/** Returns what gives the end of both streams. */
function passOutput({stdout, stderr}: ChildProcess, output: Writable): () => string {
  let last = '';
  for (const [from, to] of [
    [stdout, output],
    [stderr, process.stderr],
  ] as const) {
    const decoder = new StringDecoder();
    from?.on('data', (chunk: Buffer) => {
      last = (last + decoder.write(chunk)).slice(-PROGRAM_OUTPUT_MAX);
      to.write(chunk);
    });
  }
  return () => stripVTControlCharacters(last).toWellFormed();
}
