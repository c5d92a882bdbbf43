// The limits of changed lines in a small program, and what it does once they are lowered.
import {execFileSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {createTwoFilesPatch} from 'diff';
import {expect, onTestFinished, test} from 'vitest';
import {findGo} from '../../../base/testing/outside.ts';
import {tableOf} from '../../../sim/linux/executable/go-table.ts';
import {placesOfInteger} from '../../../sim/linux/executable/go-variables.ts';
import {placeDiff} from './changed-lines.ts';
import {readDiff} from './source-diff.ts';

const go = findGo();
const AFTER = `package main

import (
	"fmt"
	"os"
	"time"
)

var queueMax, queueCount = 20000, 512

//go:noinline
func send(rest []byte) {
	for len(rest) > 1<<20 { // new
		fmt.Print(string(rest[:1<<20]), " ") // new
		rest = rest[1<<20:] // new
	} // new
	fmt.Println(string(rest))
}

func main() {
	count := len(os.Args)
	if count > 70000 {
		os.Exit(3)
	}
	if count > 50 || count == 123457 { // new
		<-time.After(5 * time.Minute) // new
		time.Sleep(3 * time.Second) // new
	} // new
	if count > queueMax*queueCount { // new
		queueCount++ // new
		fmt.Println(&queueMax)
	} // new
	send([]byte("abcdefghij"))
}
`;

test.runIf(go && process.arch === 'x64')(
  'large round numbers of changed lines are limits, and all uses of one are lowered together',
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-limits-'));
    onTestFinished(() => rmSync(folder, {recursive: true}));
    writeFileSync(join(folder, 'go.mod'), 'module shop\n\ngo 1.20\n');
    writeFileSync(join(folder, 'main.go'), AFTER);
    execFileSync(go, ['build', '.'], {cwd: folder, env: {...process.env, CGO_ENABLED: '0', GOFLAGS: ''}});
    const [path, lowered] = [join(folder, 'shop'), join(folder, 'lowered')];
    const patch = createTwoFilesPatch('a/main.go', 'b/main.go', AFTER.replace(/.*\/\/ new\n/g, ''), AFTER);
    const table = tableOf(path);
    const {limits} = placeDiff(readDiff(patch, 'diff'), {before: undefined, after: table}, new Set(['main.send']));
    expect(limits).toEqual([
      {name: 'main:1048576', value: 2 ** 20},
      {name: 'main:300000000000', value: 300e9},
      {name: 'main.queueMax', value: 20_000, factors: ['main.queueCount']},
    ]);

    const file = readFileSync(path);
    for (const {address, bytes, sign} of placesOfInteger(path, 'main:1048576'))
      file.writeIntLE(sign * 4, table.file.offsetOf(address), bytes);
    writeFileSync(lowered, file, {mode: 0o755});
    expect(execFileSync(lowered, {encoding: 'utf8'})).toBe('abcd efgh ij\n');
  },
  300_000,
);
