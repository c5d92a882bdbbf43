// A mapped file must not replace memory that the program has. Since Go 1.26, the heap can be at any address.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findGo} from '../../../base/testing/outside.ts';
import {runProgram} from '../testing/run-program.ts';
import {MAPPINGS_BASE} from './layout.ts';

const go = findGo();
const SOURCE = `package main

import ("fmt"; "os"; "syscall"; "unsafe")

func main() {
	const flags = syscall.MAP_PRIVATE | syscall.MAP_ANON
	address, _, _ := syscall.Syscall6(syscall.SYS_MMAP, ${MAPPINGS_BASE + 2 ** 20}, 4096, 3, flags, ^uintptr(0), 0)
	own := (*byte)(unsafe.Pointer(address))
	*own = 7
	os.WriteFile("/db", []byte("file"), 0o600)
	file, _ := os.Open("/db")
	mapped, err := syscall.Mmap(int(file.Fd()), 0, 1<<30, syscall.PROT_READ, syscall.MAP_SHARED)
	fmt.Println(address, *own, string(mapped[:4]), err)
}
`;

test.runIf(go !== undefined)('a file is mapped elsewhere if the program has memory at its usual place', () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-mapping-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  writeFileSync(join(folder, 'main.go'), SOURCE);
  const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: ''};
  expect(spawnSync(go, ['build', '-o', 'maps', 'main.go'], {cwd: folder, env, encoding: 'utf8'}).stderr).toBe('');
  const {output} = runProgram({path: join(folder, 'maps')});
  expect(output).toBe(`${MAPPINGS_BASE + 2 ** 20} 7 file <nil>\n`);
});
