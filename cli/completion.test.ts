// The script for bash, in a real bash.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';

const PROGRAM = join(import.meta.dirname, '../bin/etcdsim');
const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-'));
writeFileSync(join(cwd, 'completion.sh'), spawnSync(PROGRAM, ['completion', 'bash']).stdout);
writeFileSync(join(cwd, 'my run.json'), '');

const COMPLETE = `source completion.sh; COMP_WORDS=(etcdsim "$@"); COMP_CWORD=$#; _etcdsim; printf '%s\\n' "\${COMPREPLY[@]}"`;

test.each([
  ['up', ['upgrade']],
  ['rea', []], // hidden
  ['known-bugs f', ['find']],
  ['known-bugs find 1955', ['19557']],
  ['known-bugs find 19557 --se', ['--seeds']],
  ['run swa', ['swarm']],
  ['run --seed 1 my', ['my run.json']],
  ['run --plant st', ['stale-read']],
  ['run --plant = st', ['stale-read']],
  ['run --seed ', []],
  ['run --release 3.5.16', ['3.5.16']],
  ['upgrade --by ', ['in-place', 'replacing', 'restoring']],
  ['upgrade --cluster-history prom', ['promoted-learner']],
  ['data-dir export --crash ', ['kill', 'power']],
  ['completion ', ['bash', 'zsh', 'fish']],
])('etcdsim %s<Tab>', (line, expected) => {
  const {stdout, stderr} = spawnSync('bash', ['-c', COMPLETE, 'bash', ...line.split(' ')], {cwd, encoding: 'utf8'});
  expect([stdout.split('\n').filter(Boolean), stderr]).toEqual([expected, '']);
});
