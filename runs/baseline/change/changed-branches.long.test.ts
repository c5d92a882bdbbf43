// Which changed lines of a small package with etcd's import path stand for a branch.
import {execFileSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {createTwoFilesPatch} from 'diff';
import {expect, onTestFinished, test} from 'vitest';
import {findGo} from '../../../base/testing/outside.ts';
import {tableOf} from '../../../sim/linux/executable/go-table.ts';
import {placeDiff} from './changed-lines.ts';
import {readDiff} from './source-diff.ts';

const go = findGo();
const FILE = 'server/shop/shop.go';
const MAIN = `package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/shop"
)

func main() { shop.Sell(len(os.Args)) }
`;
const BEFORE = `package shop

import "os"

//go:noinline
func Sell(count int) error {
	os.Chdir("first")
	// LIMIT
	os.Chdir("second")
	// CHECK
	return os.Chdir("last")
}
`;
const AFTER = BEFORE.replace('// LIMIT', 'if count > 50 {\n\t\tos.Remove("many")\n\t\tos.Remove("more")\n\t}').replace(
  '// CHECK',
  'if err := os.Remove("one"); err != nil {\n\t\treturn err\n\t}',
);

test.runIf(go && process.arch === 'x64')(
  'a new body counts, but not its condition or an error that is passed on',
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-branches-'));
    onTestFinished(() => rmSync(folder, {recursive: true}));
    mkdirSync(join(folder, 'server/shop'), {recursive: true});
    writeFileSync(join(folder, 'server/go.mod'), 'module go.etcd.io/etcd/server/v3\n\ngo 1.20\n');
    writeFileSync(join(folder, 'server/main.go'), MAIN);
    writeFileSync(join(folder, FILE), AFTER);
    const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: ''};
    execFileSync(go, ['build', '-o', '../shop', '.'], {cwd: join(folder, 'server'), env});
    const diff = readDiff(createTwoFilesPatch(`a/${FILE}`, `b/${FILE}`, BEFORE, AFTER), 'diff');
    const {lines} = placeDiff(diff, {before: undefined, after: tableOf(join(folder, 'shop'))}, new Set(['shop.Sell']));
    expect(lines.filter(({beginsBranch}) => beginsBranch).map(({text}) => text)).toEqual([
      'os.Remove("many")',
      'if err := os.Remove("one"); err != nil {',
    ]);
  },
  300_000,
);
