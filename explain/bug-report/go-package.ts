// explain/bug-report/go-package.ts: the file that makes an exported test a package of its own. For a failure of etcd's Go client,
// it also has the application that uses the client, which is the driver.

import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {DRIVER_SOURCE} from '../../cluster/engines/binary/driver/driver-file.ts';
import {goFilesIn} from '../../cluster/engines/binary/driver/features.ts';
import type {Through} from '../../history/through.ts';

export const MAIN_FILE = 'etcdsim_main_test.go';
/** It has pairs such as `m1:2379=localhost:21000`, and makes the program of the test be the application. */
export const ADDRESSES_VARIABLE = 'CLIENT_ADDRESSES';

const FRAMEWORK = '"go.etcd.io/etcd/tests/v3/framework/e2e"';
const RUN_TESTS = '\te2e.InitFlags()\n\tos.Exit(m.Run())\n}\n';

export const PLAIN_MAIN = `package e2e

import (
	"os"
	"testing"

	${FRAMEWORK}
)

func TestMain(m *testing.M) {
${RUN_TESTS}`;

const MAIN_OF_CLIENT = `func TestMain(m *testing.M) {
	if addresses, isApplication := os.LookupEnv("${ADDRESSES_VARIABLE}"); isApplication {
		for _, pair := range strings.Fields(addresses) {
			name, address, _ := strings.Cut(pair, "=")
			resolved.Store(name, address)
		}
		main()
	}
${RUN_TESTS}`;

/** The flags of the driver use its table of isolation levels. */
const ALWAYS_NEEDED = 'stm';
const IMPORTS = /^import (?:\(\n([^)]*)\)|(.+))$/m;

/** `features`: the build tags of the driver that the run has used. */
export function mainWithClient({flags = {}}: Through, features: readonly string[]): string {
  const isUsed = (name: string): boolean =>
    [undefined, ALWAYS_NEEDED, flags['package']].includes(/^package_(\w+)\.go$/.exec(name)?.[1]);
  const texts = goFilesIn(DRIVER_SOURCE)
    .filter(isUsed)
    .map((name) => readFileSync(join(DRIVER_SOURCE, name), 'utf8'))
    .filter((text) => [undefined, ...features].includes(/^\/\/go:build (\w+)$/m.exec(text)?.[1]));
  const imports = texts.flatMap((text) => (IMPORTS.exec(text)?.slice(1).join('') ?? '').split('\n'));
  const paths = new Set([...imports.map((line) => line.trim()), '"os"', '"strings"', '"testing"', FRAMEWORK]);
  const pathOf = (line: string): string => line.slice(line.indexOf('"'));
  const sorted = [...paths].filter((line) => line !== '').sort((a, b) => (pathOf(a) < pathOf(b) ? -1 : 1));
  const parts = texts.map((text) => text.replace(IMPORTS, '').replaceAll(/^(?:\/\/go:build|package) .*\n/gm, ''));
  return [
    '// The application of the test. It serves the API of etcd, and makes each call that it gets with the public methods of',
    '// clientv3, or of the package that its flag --package names. It judges nothing.',
    'package e2e',
    '',
    `import (${sorted.map((path) => `\n\t${path}`).join('')}\n)`,
    '',
    MAIN_OF_CLIENT,
    ...parts.map((part) => `${part.trim().replaceAll(/\n{3,}/g, '\n\n')}\n`),
  ].join('\n');
}
