import {existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {folderOfBuild, keepInState, readKeptBuilds} from './kept-builds.ts';

function newState() {
  const folder = mkdtempSync(join(tmpdir(), 'kept-builds-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const [state, file] = [join(folder, 'state'), join(folder, 'etcd')];
  writeFileSync(join(folder, 'etcdutl'), 'tool');
  const keep = (text, night = text, sha256 = undefined) => {
    writeFileSync(file, text);
    keepInState(state, {file}, {sha256: sha256 ?? sha256Of(file), version: '3.7.5'}, night);
  };
  return {state, keep};
}

test('the state keeps the last five builds with their tools, each with its first night', () => {
  const {state, keep} = newState();
  for (const text of ['a', 'bb', 'ccc', 'dddd', 'eeeee', 'ffffff']) keep(text);
  keep('ffffff', 'again');
  const builds = readKeptBuilds(state);
  expect(builds.map(({night}) => night)).toEqual(['ffffff', 'eeeee', 'dddd', 'ccc', 'bb']);
  expect(readdirSync(join(state, 'builds')).sort()).toEqual(builds.map(({key}) => key).sort());
  expect(readFileSync(join(folderOfBuild(state, builds[4].key), 'etcdutl'), 'utf8')).toBe('tool');
});

test('a binary that was built again during the campaign is not kept under the name of the tested one', () => {
  const {state, keep} = newState();
  expect(() => keep('a', 'night', '0'.repeat(64))).toThrow('was replaced during the campaign');
  const kept = readKeptBuilds(state).map(({key}) => existsSync(folderOfBuild(state, key)));
  expect(kept, 'the next night must know that it is missing').toEqual([false]);
});

test('a list cannot name a folder outside of the state', () => {
  const {state, keep} = newState();
  keep('a');
  const path = join(state, 'builds.json');
  writeFileSync(path, readFileSync(path, 'utf8').replace(/"key":"\w+"/, '"key":"../.."'));
  expect(() => readKeptBuilds(state)).toThrow('builds.json');
});

test('a build whose files no shard has delivered is listed, so that the next night misses it', () => {
  const {state} = newState();
  const build = {sha256: 'a'.repeat(64), version: '3.7.5'};
  keepInState(state, undefined, build, 'night');
  expect(readKeptBuilds(state)).toEqual([{key: 'a'.repeat(12), build, night: 'night'}]);
});
