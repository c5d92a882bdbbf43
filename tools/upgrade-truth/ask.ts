// tools/upgrade-truth/ask.ts: runs the command `etcdsim upgrade`, with what an operator has: directories, configuration files and releases.

import {readFileSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {temporaryFolder} from '../../deployment/files/temporary-folder.ts';
import {ROOT} from '../source-files.ts';
import {hasImage} from './config-forms.ts';
import {type RealMachines, run} from './machines.ts';
import {minorIn, presentRelease} from './past.ts';

/** The parts of `--json --steps` that the tool reads. */
export interface PrintedAnswer {
  /** Absent: the command rejected its input or failed, and `error` says why. */
  readonly safety?: string;
  readonly error?: string;
  readonly problems: readonly string[];
  readonly states: readonly {
    readonly kind: string;
    readonly alarm?: string;
    readonly severity?: string;
    readonly preventsVerdict: boolean;
  }[];
  /** The printed lines; empty if they have no command. */
  readonly plan: readonly string[];
  /** Its text. */
  readonly script?: string | undefined;
}

interface Printed extends Pick<Partial<PrintedAnswer>, 'safety' | 'states' | 'plan' | 'script'> {
  readonly problems?: readonly {readonly what: string; readonly condition?: string}[];
  readonly restartProblems?: readonly {readonly what: string; readonly condition?: string}[];
  readonly undecided?: readonly string[];
}

export function questionOf({past, members}: RealMachines): string[] {
  const via = past.route.slice(0, -1);
  return [
    ...(hasImage(past.form) ? [] : ['--from', presentRelease(past)]),
    ...(via.length === 0 ? [] : ['--via', via.join()]),
    ...['--to', past.route.at(-1) ?? ''],
    ...(past.by === undefined ? [] : ['--by', past.by]),
    ...members.flatMap(({dataDir}) => ['--data-dir', dataDir]),
    // The file does not show where a claim is mounted.
    ...members.flatMap(({walDir}) =>
      past.form === 'stateful-set' && walDir !== undefined ? ['--wal-dir', walDir] : [],
    ),
    ...[...new Set(members.map(({givenPath}) => givenPath))].flatMap((path) => ['--config', path]),
  ];
}

/** All patches of the minors on the way, because a workaround can need one. */
export function binaryOptions({past, site}: RealMachines): string[] {
  const minors = [presentRelease(past), ...past.route].map(minorIn);
  return [...site.binaries].flatMap(([release, folder]) =>
    minors.includes(minorIn(release)) ? ['--binary', join(folder, 'etcd')] : [],
  );
}

export async function ask(
  question: readonly string[],
  guard?: RealMachines['site']['watchdog'],
): Promise<PrintedAnswer> {
  const args = ['upgrade', ...question, '--steps', '--json', '--jobs', '1'];
  const cwd = temporaryFolder();
  const running = run(join(ROOT, 'bin/etcdsim'), args, {cwd, maxBuffer: 64 * 1024 * 1024});
  guard?.guard(running.child);
  const {stdout, stderr} = await running.catch((error: {stdout: string; stderr: string}) => error);
  if (!stdout.startsWith('{')) return {error: stderr.trim().slice(-1000), problems: [], states: [], plan: []};
  const {
    safety,
    problems = [],
    restartProblems = [],
    undecided = [],
    states = [],
    plan = [],
    script,
  } = JSON.parse(stdout) as Printed;
  return {
    ...(safety === undefined ? {} : {safety}),
    problems: [...problems, ...restartProblems]
      .map(({what, condition}) => (condition === undefined ? what : `if ${condition}: ${what}`))
      .concat(undecided),
    states,
    plan: plan.some((line) => line.startsWith('    ')) ? plan : [],
    script: script && readFileSync(resolve(cwd, script), 'utf8'),
  };
}
