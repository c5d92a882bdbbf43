// base/testing/go-build.ts: builds the Go programs of tests, with the settings that .ci/install-go-programs has cached.
import {spawnSync} from 'node:child_process';

/** `words`: a command of Go that builds, with its arguments. Throws with the compiler's messages. */
export function buildGo(
  go: string,
  cwd: string,
  [command = '', ...args]: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): void {
  const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: '', ...variables};
  const {status, stderr} = spawnSync(go, [command, '-trimpath', ...args], {cwd, env, encoding: 'utf8'});
  if (status !== 0) throw new Error(`go ${command} in ${cwd}: ${stderr}`);
}
