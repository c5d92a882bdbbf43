// commands/debug/delve.ts: the user's Delve: where it is, and the arguments and first commands with which it is started.
// Delve is told to use its backend for LLDB, with bin/debugserver in place of LLDB's server.
import {accessSync, constants, existsSync} from 'node:fs';
import {homedir} from 'node:os';
import {delimiter, join, resolve} from 'node:path';
import {writeText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import type {SourceRule} from './sources.ts';

const LOOPBACK = /^(?:(?:127(?:\.\d+){3}|localhost|\[::1\]):\d+|unix:.+)$/;

/**
 * The server refuses these commands too, but by then Delve has changed its own copy of the registers.
 * A panic is shown where it began, and not in the deferred function or the logger that has passed it on.
 */
const SCRIPT = `
def refuse():
    print("A recorded run cannot be changed. Use print to look at a value.")

def command_set(args):
    "Not available: a recorded run cannot be changed."
    refuse()

def command_call(args):
    "Not available: a recorded run cannot be changed."
    refuse()

def command_jump(args):
    "Not available: a recorded run cannot be changed."
    refuse()

PASSING = ("runtime.", "internal/", "sync.", "syscall.", "os.", "log.", "testing.", "go.uber.org/zap", "github.com/stretchr/")

def main():
    if state().State.SelectedGoroutine == None:
        return
    frames = stacktrace(-1, 100).Locations
    names = [frame.Function.Name_ if frame.Function != None else "runtime." for frame in frames]
    first = max([0] + [index for index, name in enumerate(names) if name == "runtime.gopanic"])
    for index in range(first, len(names)):
        if not names[index].startswith(PASSING) and not names[index].endswith((".Panicf", ".Fatalf")):
            dlv_command("frame %d" % index)
            return
`;

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** `go install` puts it into a folder that is often not on the PATH. Throws InputError. */
export function findDelve(): string {
  const {PATH = '', GOBIN = '', GOPATH = join(homedir(), 'go')} = process.env;
  const folders = [...PATH.split(delimiter), GOBIN, ...GOPATH.split(delimiter).map((one) => join(one, 'bin'))];
  const found = folders.flatMap((folder) => (folder === '' ? [] : resolve(folder, 'dlv'))).find(isExecutable);
  if (found !== undefined) return found;
  throw new InputError(
    'debug needs Delve, and dlv is not on the PATH; install it with: go install github.com/go-delve/delve/cmd/dlv@latest',
  );
}

export interface DelveOptions {
  readonly isHeadless: boolean;
  /** The user's file of commands, which follow ours. */
  readonly init: string | undefined;
  readonly others: readonly string[];
}

/** Reads the user's arguments for Delve. Throws InputError. */
export function delveOptionsOf(words: readonly string[]): DelveOptions {
  const others: string[] = [];
  let [isHeadless, init]: [boolean, string | undefined] = [false, undefined];
  for (let index = 0; index < words.length; index++) {
    const word = words[index] as string;
    const [, name = word, attached] = /^(--[\w-]+)=(.*)$/s.exec(word) ?? /^(-l)=?(.+)$/s.exec(word) ?? [];
    const takeValue = (): string => attached ?? words[++index] ?? '';
    if (name === '--backend' || name === '--')
      throw new InputError(`${name}: the record decides how the binary runs; remove it from the arguments for Delve`);
    if (name === '--headless') isHeadless = !/^(0|f|false)$/i.test(attached ?? '');
    if (name === '--init') init = requireFile(takeValue());
    else if (name === '--listen' || name === '-l') others.push(`--listen=${requireLoopback(takeValue())}`);
    else others.push(word);
  }
  if (isHeadless && init !== undefined)
    throw new InputError('--init: Delve ignores it with --headless; give it to `dlv connect` instead');
  return {isHeadless, init, others};
}

function requireFile(path: string): string {
  if (existsSync(path)) return resolve(path);
  throw new InputError(`--init ${path}: no such file; name a file with commands of Delve`);
}

function requireLoopback(address: string): string {
  if (LOOPBACK.test(address)) return address;
  const port = /:(\d+)$/.exec(address)?.[1] ?? '2345';
  throw new InputError(
    `--listen ${address}: Delve has no authentication, so it must listen on loopback; use --listen 127.0.0.1:${port}`,
  );
}

const quoted = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`;

/** Writes Delve's first commands into `folder`, and returns their path. `init`: the user's, which follow. */
export function writeCommands(rules: readonly SourceRule[], init: string | undefined, folder: string): string {
  const [script, commands] = [join(folder, 'etcdsim.star'), join(folder, 'init')];
  const lines = [
    ...rules.map(({inBinary, here}) => `config substitute-path ${quoted(inBinary)} ${quoted(here)}`),
    `source ${script}`,
    ...(init === undefined ? [] : [`source ${init}`]),
  ];
  writeText(script, SCRIPT);
  // A line break in the name of a folder would begin another command.
  writeText(commands, lines.flatMap((line) => (/[\n\r]/.test(line) ? [] : `${line}\n`)).join(''));
  return commands;
}

export function delveArguments(binary: string, {isHeadless, others}: DelveOptions, commands: string): string[] {
  return [
    ...['exec', binary, '--backend=lldb', '--allow-non-terminal-interactive'],
    // Old releases of etcd have an old Go, of which Delve then only warns.
    '--check-go-version=false',
    ...(isHeadless ? [] : ['--init', commands]),
    ...others,
  ];
}
