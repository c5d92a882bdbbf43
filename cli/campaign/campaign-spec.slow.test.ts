// What the arguments of `etcdsim campaign` mean, and which of them are mistakes.

import {mkdtempSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, relative} from 'node:path';
import {expect, test} from 'vitest';
import type {Address} from '../../commands/campaign/queue/postgres-address.ts';
import {binaryOverride} from '../../history/overrides.ts';
import {allInOrder} from '../../runs/all.ts';
import {Tally} from '../../runs/results/tally.ts';
import {scenariosOf} from '../../runs/spec.ts';
import {SCENARIOS} from '../../scenarios/catalog.ts';
import {newestOf, PLAYABLE_MINORS} from '../../server-core/release/released.ts';
import {workerLine} from './campaign-queue.ts';
import {type SpecArguments, wantedCampaign} from './campaign-spec.ts';
import {targetsOf} from './campaign-targets.ts';

const wanted = (names: string[], given: Partial<SpecArguments> = {}, env = {}) =>
  wantedCampaign(names, {release: [], realTime: [], set: [], stopAfter: '10', ...given}, env);

test('without arguments: ten minutes of all scenarios, each once before any comes again, on three releases', async () => {
  const {targets, limits} = (await wanted([])).specFor(undefined);
  const first = targets.slice(0, SCENARIOS.length);
  expect(first.map(({scenario}) => scenario)).toEqual(allInOrder());
  const releases = PLAYABLE_MINORS.slice(-3).map((minor) => newestOf(minor));
  expect(first.map(({release}) => release)).toEqual(expect.arrayContaining(releases));
  expect(targets.flatMap(({scenario, release}) => (scenario === 'swarm' ? release : [])).sort()).toEqual(releases);
  expect(limits).toEqual({timeMs: 600_000, stopAfter: 10});
});

test('all with --release has upgrades, downgrades, and the cases that each release must pass, in turns', async () => {
  const spec = (await wanted(['all'], {release: ['3.5.4,3.6.14']})).specFor('id');
  const of = (part: string) => spec.targets.filter(({scenario}) => scenario.includes(part));
  expect(of('chain-upgrade').map(({release}) => release)).toHaveLength(2);
  expect(of('chain-downgrade')).toEqual([{scenario: 'chain-downgrade', release: '3.6.14'}]);
  expect(of('14370')).toEqual([{scenario: expect.any(String), release: '3.6.14', takesTurns: true}]);
  expect(spec.cases.map(({name}) => name)).toContain(of('14370')[0]?.scenario);
  // A shard has only some of them, and that is enough.
  const demanded = (changes: object) => new Tally({...spec, ...changes}).scenarios.map(({scenario}) => scenario).join();
  const limits = {requireAll: true};
  expect(demanded({})).not.toContain('14370');
  expect(demanded({limits, shard: {index: 2, count: 2}})).not.toContain('14370');
  expect(demanded({limits})).toContain('14370');
  expect([...scenariosOf(spec), ...spec.skipped]).toEqual(expect.arrayContaining(allInOrder()));
  expect(workerLine({shown: 'URL'} as Address, spec)).toMatch(/worker --queue URL$/);
});

test('the id comes from the option, the CI system, the folder, or chance', async () => {
  const idOf = async (given: Partial<SpecArguments>, env: object, kept?: string) =>
    (await wanted(['healthy'], given, env)).specFor(kept).id;
  expect(await idOf({id: 'a'}, {GITHUB_RUN_ID: '1'}, 'kept')).toBe('a');
  expect(await idOf({shard: '2/3'}, {GITHUB_RUN_ID: '1'}, 'kept')).toBe('1');
  expect(await idOf({}, {GITHUB_RUN_ID: '', CI_PIPELINE_ID: '2'})).toBe('2');
  expect(await idOf({}, {}, 'kept')).toBe('kept');
  expect(await idOf({}, {})).not.toBe(await idOf({}, {}));
  expect(await idOf({shard: '1/2', seeds: '1..9'}, {})).toBe(await idOf({shard: '2/2', seeds: '1..9'}, {}));
});

test('a case is named from here, travels with its contents, and runs where it makes sense', async () => {
  const path = join(mkdtempSync(join(tmpdir(), 'etcdsim-')), 'a.case.yaml');
  const text = "title: a\nappliesTo: '3.5'\nsteps:\n  - put: {key: a, value: b}\n";
  writeFileSync(path, text);
  const {specFor, notes} = await wanted(['healthy', path], {release: ['3.4.20,3.5.16'], seeds: '1..2'});
  const name = relative('.', path);
  expect(specFor('id')).toMatchObject({
    targets: [
      {scenario: 'healthy', release: '3.4.20'},
      {scenario: name, release: '3.5.16'},
      {scenario: 'healthy', release: '3.5.16'},
    ],
    cases: [{name, text}],
  });
  expect(specFor('id').limits.timeMs).toBeUndefined();
  expect(notes).toEqual([expect.stringMatching(/^Skipping 1 scenario .*--verbose/)]);
});

test('real binaries get no scenario whose faults they cannot have', async () => {
  const overrides = [binaryOverride('3.5.16', 'etcd')];
  const {targets, notes} = await targetsOf(['all'], {releases: [], overrides});
  const names = targets.map(({scenario}) => scenario);
  expect(['swarm', 'failpoints', 'power-loss'].map((name) => names.includes(name))).toEqual([true, false, false]);
  expect(names.join()).not.toMatch(/chain-overlaps|chain-losses/);
  expect(notes.join()).toMatch(/Skipping \d+ scenarios/);
  await expect(targetsOf(['swarm', 'failpoints'], {releases: [], overrides})).rejects.toThrow('needs the simulation');
});

test.each([
  [{shard: '17/16', id: 'a'}, '--shard 17/16: use 1/16 to 16/16'],
  [{shard: '3'}, 'write it as 3/16'],
  [{shard: '3/16'}, 'give each the same --id'],
  [{shard: '1/4', seeds: '1..3'}, 'each shard needs a seed'],
  [{id: ' '}, '--id: takes 1 to 100 characters'],
  [{stopAfter: '0'}, '--stop-after 0: takes a whole number'],
  [{minRuns: 'many'}, '--min-runs many: takes a whole number'],
  [{time: '20'}, '--time 20: takes a duration'],
  [{release: ['3.5,9.9']}, '--release'],
  [{realTime: ['3.5.16=no-such-file']}, 'no such file or folder'],
  [{set: ['nothing=1']}, 'nothing'],
])('%j is rejected', async (given, message) => {
  await expect(wanted(['healthy'], given)).rejects.toThrow(message);
});
