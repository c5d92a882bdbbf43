// Which stages `.ci/run --changed` chooses for files of this repository.
import {expect, test} from 'vitest';
import {sourceFiles} from '../source-files.ts';
import {affectedStages} from './affected-stages.ts';

const sources = sourceFiles();

test.each<[string[], string[]]>([
  [[], []],
  [['CONTRIBUTING.md', 'tools/tidy.test.ts', 'sim/deleted.long.test.ts'], []],
  [['README.md'], ['newcomer', 'site']],
  [['docs/disk-faults.md'], ['newcomer', 'site', 'slow']],
  [['driver/main.go'], ['go', 'nights']],
  [['runs/spec.ts'], ['long', 'newcomer', 'site', 'known-bugs', 'mutants', 'upgrades', 'outages']],
  [
    ['reports/run/page.browser.long.test.ts', 'cli/start.slow.test.ts'],
    ['pages', 'slow'],
  ],
  [['commands/recover/new.ts'], ['long', 'newcomer', 'site', 'upgrades', 'outages']],
])('%j affect the checks, the quick tests and %j', (paths, stages) => {
  expect(affectedStages(paths, sources)).toEqual(['checks', 'quick', ...stages]);
});

test.each(['sim/kernel.ts', 'base/testing/outside.ts', 'package.json', '.ci/run', 'new-folder/a.ts'])(
  '%s can affect all stages',
  (path) => expect(affectedStages(['README.md', path], sources)).toEqual(['all']),
);
