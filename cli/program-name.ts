// cli/program-name.ts: the name under which the user can start etcdsim, for every command that is printed to be pasted.
import {existsSync} from 'node:fs';
import {delimiter, dirname, join, relative} from 'node:path';
import {shellWord} from '../reports/reproduce.ts';

const COMMANDS = [
  'run',
  'campaign',
  'worker',
  'upgrade',
  'serve',
  'bisect',
  'new',
  'init',
  'scenarios',
  'replay',
  'logs',
  'debug',
  'stress',
  'check',
  'report',
  'compare',
  'data-dir',
  'disk-faults',
  'known-bugs',
  'explain',
  'bug-report',
  'diagnose',
  'recover',
  'completion',
  'demo',
  'pull-request',
];
/** `etcdsim COMMAND` in a message, not as a part of a path or a longer name, not after `npx`, and not in 'an etcdsim run record'. */
const MENTION = new RegExp(
  `(?<![\\w./\\\\-]|\\b(?:an|this|the|npx|no-install) )etcdsim (?=(?:${COMMANDS.join('|')}|\\[options\\])(?![\\w-]))`,
  'g',
);

/** What the name depends on. */
export interface Surroundings {
  /** The root of the checkout; undefined in an installed package. */
  readonly checkout: string | undefined;
  readonly folder: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

let name: string | undefined;

/** The program as a shell starts it from the current folder: `bin/etcdsim`, `npx --no-install etcdsim` or `etcdsim`. */
export function programName(): string {
  // A bundle has no .ts files: only a checkout runs them.
  const checkout = import.meta.url.endsWith('.ts') ? dirname(import.meta.dirname) : undefined;
  name ??= nameIn({checkout, folder: process.cwd(), env: process.env});
  return name;
}

/** As programName(), for any surroundings. */
export function nameIn({checkout, folder, env}: Surroundings): string {
  if (checkout !== undefined) {
    const path = join(checkout, 'bin', 'etcdsim');
    const short = relative(folder, path);
    if (short.length >= path.length) return shellWord(path);
    // A word without a slash is searched on the PATH.
    return shellWord(short === 'etcdsim' ? './etcdsim' : short);
  }
  // npx and npm scripts put node_modules/.bin on the PATH, where the user's shell does not have it.
  const isByNpm = env['npm_command'] !== undefined;
  // Without --no-install and a terminal, npx would run whatever package has this name in the registry.
  const folders = (env['PATH'] ?? env['Path'] ?? '').split(delimiter);
  return !isByNpm && folders.some((one) => existsSync(join(one, 'etcdsim'))) ? 'etcdsim' : 'npx --no-install etcdsim';
}

/** Replaces the commands in a message from another layer by commands that work here. */
export function withProgramName(text: string): string {
  return text.replaceAll(MENTION, () => `${programName()} `);
}
