import {mkdtempSync, readdirSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {binaryOverride, buildOverride} from '../../../history/overrides.ts';
import type {CampaignSpec} from '../../../runs/spec.ts';
import {emptySpec} from './testing/empty-runs.ts';
import {acceptCampaign} from './worker-files.ts';

const root = mkdtempSync(join(tmpdir(), 'etcdsim-worker-files-'));
afterAll(() => rmSync(root, {recursive: true}));
const own = {cases: new Map([['aa', '/here/mine.case.ts']]), binaries: new Map([['bb', '/here/etcd']])};

function accept(more: Partial<CampaignSpec>, folder = mkdtempSync(join(root, 'cases-'))) {
  const spec = {...emptySpec('night', 1), ...more};
  return acceptCampaign({code: spec.code, spec}, own, folder).local;
}

test('code and binaries are found by their hash, whatever their names are', () => {
  const campaign = {
    targets: [{scenario: 'there/a.case.ts#2'}],
    cases: [{name: 'there/a.case.ts', hash: 'aa'}],
    binaries: [{release: '3.5.16', hash: 'bb'}],
  };
  expect(accept(campaign)).toEqual({
    cases: {'there/a.case.ts': '/here/mine.case.ts'},
    binaries: {'3.5.16': '/here/etcd'},
  });
});

test('a case that is data comes with the campaign, and stays in the folder of the worker', () => {
  const [name, folder] = ['../../a b.case.yaml', mkdtempSync(join(root, 'cases-'))];
  const path =
    accept({targets: [{scenario: name}], cases: [{name, hash: 'cc', text: 'title: a'}]}, folder).cases?.[name] ?? '';
  expect([dirname(path), readFileSync(path, 'utf8')]).toEqual([folder, 'title: a']);
});

test.each<[Partial<CampaignSpec>, string]>([
  [{code: '9.0.0 (1234567)'}, 'it needs etcdsim 9.0.0 (1234567), and the worker is '],
  [{cases: [{name: 'mine.case.ts', hash: 'cc'}]}, 'it needs the case mine.case.ts with SHA-256 cc'],
  [{cases: [{name: 'a.case.js', hash: 'cc', text: 'export default 1'}]}, 'it needs the case a.case.js'],
  [{binaries: [{release: '3.5.16', hash: 'cc'}]}, 'give the worker that binary with --real-time 3.5.16=PATH'],
  [{targets: [{scenario: '/here/other.case.ts'}]}, 'is damaged'],
  [{overrides: [binaryOverride('3.5.16', '/here/other')]}, 'is damaged'],
  [{targets: []}, 'is damaged'],
])('%j is rejected', (campaign, message) => {
  const folder = mkdtempSync(join(root, 'cases-'));
  expect(() => accept(campaign, folder)).toThrow(message);
  expect(readdirSync(folder)).toEqual([]);
});

test("a binary for the virtual clock is the worker's own file with that hash, never the campaign's path", () => {
  const overridesFor = (sha256: string) => {
    const overrides = [buildOverride('3.5.16', {file: '/there/etcd', sha256, version: '3.5.16'})];
    const spec = {...emptySpec('night', 1), overrides};
    return acceptCampaign({code: spec.code, spec}, own, root).spec.overrides;
  };
  expect(overridesFor('bb')).toMatchObject([{value: {file: '/here/etcd'}}]);
  expect(() => overridesFor('cc')).toThrow('give the worker that binary with --binary PATH');
});

test("a worker needs the campaign's driver, and executes its own file", () => {
  const build = {file: '/there/etcd', sha256: 'bb', version: '3.5.16'};
  const driver = {file: '/there/driver', sha256: 'dd', features: []};
  const spec = {...emptySpec('night', 1), overrides: [buildOverride('3.5.16', {...build, driver})]};
  const overridesWith = (sha256: string) => {
    const builds = [{...build, driver: {...driver, file: '/here/driver', sha256}}];
    return acceptCampaign({code: spec.code, spec}, {...own, builds}, root).spec.overrides;
  };
  expect(overridesWith('dd')).toMatchObject([{value: {driver: {file: '/here/driver'}}}]);
  expect(() => overridesWith('ee')).toThrow('it needs the driver for the Go client of etcd 3.5.16');
});
