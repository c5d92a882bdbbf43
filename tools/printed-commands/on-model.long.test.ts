// Each kind of command that etcdsim prints is taken from a real output, and works in a shell.

import {rmSync} from 'node:fs';
import {afterAll, expect, test} from 'vitest';
import {Terminal} from './testing/terminal.ts';
import {ON_MODEL} from './treatments.ts';

const terminal = new Terminal();
afterAll(() => rmSync(terminal.folder, {recursive: true}));

test.each(Object.entries(ON_MODEL))('%s', (_kind, treatment) => terminal.expectToWork(treatment));

test('a shipped case is listed and repeated by its name, and JSON keeps its path', () => {
  const name = 'txn-future-revision-18667';
  const listed = terminal.outputOf(
    `etcdsim campaign ${name} --release 3.5.16 --seeds 1..1 --out named; cat named/*.md named/*.xml`,
  );
  expect(listed).not.toContain('scenarios/cases/');
  for (const text of [`${name} seed 1`, `| ${name} |`, `<testsuite name="${name}"`, `run ${name} --seed 1`])
    expect(listed).toContain(text);
  expect(terminal.outputOf('cat named/results.jsonl')).toContain(`scenarios/cases/${name}.case.ts/1"`);
});
