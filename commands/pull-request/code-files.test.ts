// Which changes need no build.
import {expect, test} from 'vitest';
import {differsOnlyInComments, isNoCode} from './code-files.ts';

test.each([
  ['Dockerfile', true],
  ['scripts/release.sh', true],
  ['contrib/raftexample/raft.go', true],
  ['tools/benchmark/cmd/put.go', true],
  ['etcd.conf.yml.sample', true],
  ['scripts/build_lib.sh', false],
  ['Makefile', false],
  ['.go-version', false],
  ['etcdutl/ctl.go', false],
  ['server/tools/a.go', false],
])('%s has no code: %s', (file, expected) => {
  expect(isNoCode(file)).toBe(expected);
});

test('a script that the build command names can change the binary', () => {
  expect(isNoCode('scripts/mine.sh', 'sh scripts/mine.sh')).toBe(false);
});

test.each([
  ['a comment', 'a := 1\nb()', '// Why.\na := 1 // one\n\n/* so */ b()', true],
  ['a text that looks like one', 'a := "http://x"', 'a := "http://y"', false],
  ['a line of a raw text', 'a := `\n// x\n`', 'a := `\n// y\n`', false],
  ['an empty line of a raw text', 'a := `x\ny`', 'a := `x\n\ny`', false],
  ['a directive', '//go:build linux\npackage a', '//go:build unix\npackage a', false],
  ['a failpoint', '// gofail: var a struct{}\nb()', '// gofail: var a struct{}\n// return\nb()', false],
  ['code that becomes a comment', 'a()\nb()', '// a()\nb()', false],
  ['a line end that ends a statement', 'return a', 'return\na', false],
])('%s', (_, before, after, expected) => {
  expect(differsOnlyInComments(before, after)).toBe(expected);
});
