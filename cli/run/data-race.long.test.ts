// A Go program that was built with -race, next to a real member: its races are findings, and its exit code is none.
import {rmSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {buildGo} from '../../base/testing/go-build.ts';
import {findCompiler, findGo, findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {inspectProgram} from '../../cluster/engines/binary/program-file.ts';
import {playRecord} from '../../explain/repeat/repeat-record.ts';
import {raceHappenings} from '../../explain/story/causality/races.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {runStored} from '../../scenarios/testing/plans.ts';
import {baselineOf} from '../campaign/campaign-baseline.ts';
import {newFolder} from '../testing/campaigns.ts';

const go = findCompiler() && findGo();
const binary = findRealBinaries().get('3.5.16');
const directory = newFolder();
afterAll(() => rmSync(directory, {recursive: true, force: true}));

const PLAN = {
  scenario: 'quiet',
  cluster: {memberCount: 1, release: '3.5.16'},
  traffic: {clientCount: 1, watcherCount: 0, operationsPerSecond: 1, workloads: {}},
  safetyUs: 3_000_000,
};
const [COUNTER, TABLE] = ['main.account.deposit and main.account.withdraw', 'main.insert and main.table'];

describe.runIf(go && binary)('a program with the race detector', () => {
  const builds = () => findBuilds([{path: binary, place: 'the test'}]);

  function run(parts: readonly string[], race?: string) {
    const program = inspectProgram({command: ['./detector', ...parts], variables: {}, files: [], directory});
    return runStored(PLAN, {seed: 1, engine: onBuilds(builds(), race && [{as: 'race', about: race}], program)});
  }

  beforeAll(() => {
    const words = ['build', '-race', '-o', join(directory, 'detector'), 'detector.go'];
    buildGo(go, join(import.meta.dirname, '../../sim/linux/testing'), words, {CGO_ENABLED: '1'});
  }, 300_000);

  test('has one finding for each race and none for its exit code, in a record that replays', async () => {
    const record = decodeRunRecord(JSON.stringify(run(['counter', 'table'])), 'run.json');
    expect(record.program.exitCode).toBe(66);
    expect(record.findings.map(({rule, member, expectation}) => [rule, member, expectation])).toEqual([
      ['data-race', 'program', COUNTER],
      ['data-race', 'program', TABLE],
    ]);
    expect((await playRecord(record, 'run.json')).record).toMatchObject({
      digest: record.digest,
      findings: record.findings,
    });
    const events = raceHappenings({record, finding: record.findings[0]});
    expect(events.map(({stack}) => stack[0].name).sort()).toEqual([
      'main.(*account).deposit',
      'main.(*account).withdraw',
    ]);
  });

  test('has only the race that is asked for, and still fails by a panic', () => {
    const {findings} = run(['counter', 'table', 'no such part'], TABLE);
    expect(findings.map(({expectation}) => expectation)).toEqual([TABLE, 'exit code 2']);
  });

  test('a build without the detector can neither show a race nor be the baseline of one with it', () => {
    const engine = onBuilds(builds(), [{as: 'race', about: TABLE}]);
    expect(() => runStored(PLAN, {seed: 1, engine})).toThrow('no binary was built with -race');
    const {file, sha256} = inspectProgram({command: ['./detector'], variables: {}, files: [], directory});
    const racing = onBuilds({'3.5.16': {file, sha256, version: '3.5.16'}});
    expect(() => baselineOf(['3.5.16', builds()['3.5.16']], overridesFor(racing))).toThrow('build both with -race');
  });
});
