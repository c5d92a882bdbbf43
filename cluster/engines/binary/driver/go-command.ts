// cluster/engines/binary/driver/go-command.ts: runs the user's `go` for the build of a driver, and keeps its output in a log.
import {spawn} from 'node:child_process';
import {appendFileSync} from 'node:fs';
import {withoutRepository} from '../../../../base/host/git.ts';

/** The driver cannot be built. The message follows "because". */
export class NoDriver extends Error {}

/** Go was started, and has failed. */
export class FailedBuild extends NoDriver {}

/** A slow machine compiles the client in a few minutes. A download that hangs must not take the whole night. */
const TIMEOUT_MINUTES = 20;

export interface GoCommand {
  readonly folder: string;
  readonly variables: Readonly<Record<string, string>>;
  /** The path of the log. */
  readonly log: string;
  readonly signal?: AbortSignal | undefined;
}

/** Returns the standard output. Throws NoDriver. */
export function runGo({folder, variables, log, signal}: GoCommand, args: readonly string[]): Promise<string> {
  const settings = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  appendFileSync(log, `# in ${folder}: ${[...settings, 'go', ...args].join(' ')}\n`);
  const child = spawn('go', args, {
    cwd: folder,
    env: {...withoutRepository(), ...variables, PWD: folder},
    stdio: ['ignore', 'pipe', 'pipe'],
    signal,
  });
  let problem = 'failed';
  const timer = setTimeout(() => {
    problem = `took more than ${TIMEOUT_MINUTES} minutes`;
    child.kill();
  }, TIMEOUT_MINUTES * 60_000);
  const said = {stdout: '', stderr: ''};
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('utf8').on('data', (text: string) => {
      said[name] += text;
    });
  return new Promise<string>((done, failed) => {
    child.once('error', ({code, message}: NodeJS.ErrnoException) =>
      failed(new NoDriver(code === 'ENOENT' ? '`go` is not on the PATH' : `\`go\` cannot be run (${message})`)),
    );
    child.once('close', (code) => {
      if (code === 0) done(said.stdout);
      else failed(new FailedBuild(`the build of its driver ${problem} (see ${log})`));
    });
  }).finally(() => {
    clearTimeout(timer);
    appendFileSync(log, said.stderr);
  });
}
