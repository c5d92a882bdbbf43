// Printed commands work on another computer, and never repeat the seed of another version.
import {join, relative} from 'node:path';
import {expect, test} from 'vitest';
import {CODE_VERSION} from '../base/code-version.ts';
import {buildOverride, planFileOverride} from '../history/overrides.ts';
import {ANYWHERE, repeatLine, reproduceLine, scenarioWord} from './reproduce.ts';

test.each([
  [`${CODE_VERSION} (abc1234)`, 'etcdsim run swarm --seed 37'],
  ['0.3.0 (8f5e6ef)', 'etcdsim replay run.json'],
])('a run of etcdsim %s', (codeVersion, line) => {
  expect(repeatLine({scenario: 'swarm', seed: 37, plan: {}, codeVersion}, ANYWHERE)).toBe(line);
});

test.each([
  [{file: '/cache/v3.3.25/etcd', source: '3.3.25'}, '3.3.25'],
  [{file: `${process.cwd()}/bin/etcd`}, './bin/etcd'],
  [{file: '/usr/bin/etcd'}, '/usr/bin/etcd'],
])('the binary %j', (build, word) => {
  const overrides = [buildOverride('3.3.25', build)];
  expect(reproduceLine({scenario: 'swarm', seed: 1, overrides})).toBe(`etcdsim run swarm --seed 1 --binary ${word}`);
});

test('a shipped case is named without the place of the package', () => {
  const scenario = '../../usr/lib/node_modules/etcdsim/scenarios/cases/a.case.ts';
  expect(reproduceLine({scenario, seed: 1})).toBe('etcdsim run a --seed 1');
  const own = join(import.meta.dirname, '../scenarios/cases/a.case.ts#2');
  for (const path of [own, relative('.', own)]) expect(scenarioWord(path)).toBe("'a#2'");
  expect(scenarioWord('/other/scenarios/cases/a.case.ts')).toBe('/other/scenarios/cases/a.case.ts');
});

test('an experiment is repeated from its record, wherever that is', () => {
  const overrides = [planFileOverride('run.json', {})];
  const record = {scenario: 'experiments', seed: 1, plan: {}, codeVersion: CODE_VERSION, overrides};
  expect(repeatLine(record, {...ANYWHERE, record: 'out/run.json'})).toBe('etcdsim replay out/run.json');
});
