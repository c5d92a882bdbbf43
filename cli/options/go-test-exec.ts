// cli/options/go-test-exec.ts: what `go test -exec` needs. Go deletes the binary of a test after it has run, and a test
// expects its folder `testdata`.
import {copyFileSync, existsSync, mkdirSync, renameSync} from 'node:fs';
import {basename, dirname, join, resolve} from 'node:path';
import {explained} from '../../base/host/file-failure.ts';
import {sha256Of} from '../../cluster/engines/binary/build-file.ts';

/** cmd/go builds each package in a folder of its own, such as /tmp/go-build123/b001. */
const BUILT_BY_GO = /\/go-build\d+\/b\d+\/(?:exe\/)?[^/]+$/;
const TEST_DATA = 'testdata';

export const isBuiltByGoTest = (program: string): boolean => BUILT_BY_GO.test(program);

/** The path under which a later command finds this program. `out`: the folder for results. Throws InputError. */
export function lastingPath(program: string, out: string): string {
  const sha256 = isBuiltByGoTest(program) ? sha256Of(program) : undefined;
  if (sha256 === undefined) return program;
  const kept = resolve(join(out, 'programs', sha256.slice(0, 16), basename(program)));
  if (sha256Of(kept) === sha256) return kept;
  explained(kept, 'write', () => {
    mkdirSync(dirname(kept), {recursive: true});
    // Go tests several packages at the same time.
    copyFileSync(program, `${kept}.${process.pid}`);
    renameSync(`${kept}.${process.pid}`, kept);
  });
  return kept;
}

/** The files that a program gets without `--file`. */
export const usualFiles = (program: string): string[] =>
  isBuiltByGoTest(program) && existsSync(TEST_DATA) ? [TEST_DATA] : [];
