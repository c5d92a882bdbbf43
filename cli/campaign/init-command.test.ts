// `etcdsim init` writes what a project lacks, and changes nothing that the project has.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {parse} from 'yaml';

function projectWith(files: Readonly<Record<string, string>>) {
  const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-init-'));
  onTestFinished(() => rmSync(cwd, {recursive: true}));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  return {
    read: (path: string): string => readFileSync(join(cwd, path), 'utf8'),
    init(...options: string[]): string {
      const program = join(import.meta.dirname, '../../bin/etcdsim');
      const {status, stdout, stderr} = spawnSync(program, ['init', ...options], {cwd, encoding: 'utf8'});
      expect(status, stderr).toBe(0);
      return stdout;
    },
  };
}

test('the workflow installs the commit that the project has installed, and a second call changes nothing', () => {
  const resolved = 'git+https://example.com/etcdsim.git#0123abc';
  const {read, init} = projectWith({
    'package-lock.json': JSON.stringify({packages: {'node_modules/etcdsim': {resolved}}}),
    '.gitignore': 'bin\n/.etcdsim',
  });
  init('--ci', 'github');
  expect(parse(read('.github/workflows/etcdsim-nightly.yml')).env.ETCDSIM_PACKAGE).toBe(resolved);
  expect(read('first.case.ts')).toContain('defineCase(');
  expect(init('--ci', 'github').match(/^kept /gm)).toHaveLength(3);
  expect(read('.gitignore')).toBe('bin\n/.etcdsim\netcdsim-out/\netcdsim-campaign/\netcdsim-pull-request/\n');
});

test("the user's case and pipeline stay as they are", () => {
  const {read, init} = projectWith({'first.case.yaml': 'mine', '.gitlab-ci.yml': 'mine'});
  const output = init('--yaml', '--ci', 'gitlab');
  expect([read('first.case.yaml'), read('.gitlab-ci.yml')]).toEqual(['mine', 'mine']);
  expect(parse(read('etcdsim.gitlab-ci.yml'))).toHaveProperty('etcdsim-shard');
  expect(output).toContain('include: etcdsim.gitlab-ci.yml');
  expect(output).toContain('set ETCDSIM_PACKAGE');
});
