// A stall becomes a sleep before the statement of its line, in a patch that git takes.

import {execFileSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {stallPatch} from './stall-patch.ts';

const SOURCE = `package shop

import "fmt"

func sell(item string) {
	switch item {
	case "tea":
		// gofail: var beforeSelling struct{}
		fmt.Println(
			item,
		)
	}
}
`;
const SLEEP = 'time.Sleep(300 * time.Millisecond)';

function patched(file: string, line: number) {
  const checkout = mkdtempSync(join(tmpdir(), 'etcdsim-stall-patch-'));
  onTestFinished(() => rmSync(checkout, {recursive: true}));
  const path = join(checkout, 'server/shop/sell.go');
  mkdirSync(join(checkout, 'server/shop'), {recursive: true});
  writeFileSync(path, SOURCE);
  const stack = [
    {file: '/usr/local/go/src/sync/mutex.go', line: 1},
    {file: file.replace('CHECKOUT', checkout), line},
  ];
  const patch = stallPatch([{delayUs: 600_000, stack}], checkout);
  if (patch === undefined) return undefined;
  execFileSync('git', ['apply'], {cwd: checkout, input: patch.text});
  const lines = readFileSync(path, 'utf8').split('\n');
  const next = lines[lines.findIndex((one) => one.trim() === SLEEP) + 1].trim();
  return {next, failpoint: patch.failpoint, hasImport: lines.includes('import "time"')};
}

test.each([
  ['CHECKOUT/server/shop/sell.go', 5, 'switch item {', undefined],
  ['go.etcd.io/etcd/server/v3/shop/sell.go', 7, '// gofail: var beforeSelling struct{}', undefined],
  ['go.etcd.io/etcd/server/v3@v3.7.5/shop/sell.go', 10, 'fmt.Println(', 'beforeSelling'],
])('%s:%i', (file, line, next, failpoint) => {
  expect(patched(file, line)).toEqual({next, failpoint, hasImport: true});
});

test.each(['go.etcd.io/bbolt/db.go', 'CHECKOUT/server/../server/shop/sell.go'])('%s gets no patch', (file) => {
  expect(patched(file, 5)).toBeUndefined();
});
