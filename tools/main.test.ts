// `npm run tool`, and the names of scripts and tools that the project mentions.
import {spawnSync} from 'node:child_process';
import {existsSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {markdownFiles, ROOT, sourceFiles} from './source-files.ts';
import {TOOLS} from './tool-table.ts';

const tools = Object.values(TOOLS).flatMap((group) => Object.entries(group));
const names = tools.map(([name]) => name);
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const run = (...args: string[]) =>
  spawnSync(process.execPath, [join(ROOT, 'tools/main.ts'), ...args], {encoding: 'utf8'});

test('without a name, it lists every tool, and each has its file', () => {
  expect(run().stdout.match(/(?<=^ {2})\S+/gm)).toEqual(names);
  expect(tools.filter(([, {file}]) => !existsSync(join(ROOT, 'tools', file)))).toEqual([]);
});

test('a tool that also is a module starts, gets its options, and sets the exit code', () => {
  expect(run('oracle', 'nothing')).toMatchObject({status: 2, stdout: expect.stringContaining('tool -- oracle raft')});
});

test('an unknown name is an error', () => {
  expect(run('mutant')).toMatchObject({status: 2, stderr: expect.stringContaining("no tool 'mutant'")});
});

test('each script and tool that code, pages or CI name exists', () => {
  const scripts = Object.keys(JSON.parse(read('package.json')).scripts);
  const ofCi = ['.ci/run', '.ci/check-driver', '.github/workflows/site.yml'].map((path) => ({path, text: read(path)}));
  const missing = [...sourceFiles(), ...markdownFiles(), ...ofCi].flatMap(({path, text}) =>
    [...text.matchAll(/npm run (?:-s )?(?:tool -- ([a-z][\w-]*)|([a-z][\w:-]*))/g)]
      .filter(([, tool, script]) => (tool === undefined ? !scripts.includes(script) : !names.includes(tool)))
      .map(([command]) => `${path}: ${command}`),
  );
  expect(missing).toEqual([]);
});
