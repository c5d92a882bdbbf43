// cluster/engines/binary/driver/testing/small-checkout.ts: what the build of a driver needs of a checkout of etcd 3.7.5. It has a
// workspace, an editable copy of the client, and the installed binary in bin/. All else comes from Go's module cache.
import {execFileSync} from 'node:child_process';
import {copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {ROOT} from '../../../../../base/host/package-root.ts';

const MODULE = fileURLToPath(new URL('.ci/etcd/3.7.5', ROOT));
const CLIENT = 'go.etcd.io/etcd/client/v3';

/** `installed`: the folder of the release. Returns the path of the checkout's etcd. */
export function writeSmallCheckout(folder: string, installed: string): string {
  for (const name of ['api/version', 'bin', 'server']) mkdirSync(join(folder, name), {recursive: true});
  const client = execFileSync('go', ['list', '-m', '-f', '{{.Dir}}', CLIENT], {cwd: MODULE, encoding: 'utf8'}).trim();
  cpSync(client, join(folder, 'client/v3'), {recursive: true});
  execFileSync('chmod', ['-R', 'u+w', folder]);
  for (const name of ['go.mod', 'go.sum']) copyFileSync(join(MODULE, name), join(folder, 'server', name));
  const [goLine] = /^go .*/m.exec(readFileSync(join(MODULE, 'go.mod'), 'utf8')) ?? [];
  // With its own requirements, Go would need modules that .ci/install-etcd has not downloaded.
  writeFileSync(join(folder, 'client/v3/go.mod'), `module ${CLIENT}\n\n${goLine}\n`);
  writeFileSync(join(folder, 'go.work'), `${goLine}\n\nuse (\n\t./client/v3\n\t./server\n)\n`);
  writeFileSync(join(folder, 'api/version/version.go'), 'package version\n\nvar (\n\tVersion = "3.7.5"\n)\n');
  copyFileSync(join(installed, 'etcd'), join(folder, 'bin/etcd'));
  return join(folder, 'bin/etcd');
}
