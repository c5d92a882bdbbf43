// One cause from night to night. The answers of its tasks are made up here, so nothing runs.
import {mkdtempSync, readdirSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {writeText} from '../../base/host/files.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {CampaignResults} from '../results/campaign-results.ts';
import {readState} from '../state/state.ts';
import {bug, fakeFile, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';

const SMALL = {scenario: 'swarm', plan: {}, releases: [], symptom: symptomOf(STALE), isReal: false, isSmall: true};

/** The number of operations tells explanations apart: it is also the seed of the reproduction, and the content of its file. */
function explained(task, {operations, isCutShort = false, certainty = 'proven'}) {
  const folder = join(task.out, 'causes', task.name);
  writeText(join(folder, 'index.html'), '');
  writeText(join(folder, 'small.json'), String(operations));
  const story = {title: 'Old data', small: {faults: 0, operations}};
  const lines = [`etcdsim replay ${join(folder, 'small.json')}`];
  return {
    diagnosis: {...bug('14370'), certainty},
    folder,
    story,
    lines,
    isCutShort,
    small: {...SMALL, seed: operations},
  };
}

function nights() {
  const root = mkdtempSync(join(tmpdir(), 'etcdsim-nights-'));
  onTestFinished(() => rmSync(root, {recursive: true}));
  const stateFolder = join(root, 'state');
  let day = 0;
  const night = ({replay = 'fails', code = 'fake', fails = true, turns, ...told} = {}) => {
    const spec = fakeSpec({id: `night-${++day}`, code});
    const out = join(root, spec.id);
    const earlier = {state: readState(stateFolder), stateFolder, accepted: new AcceptedFailures()};
    const results = new CampaignResults({...earlier, out, spec, local: {}, program: 'etcdsim', failOn: 'any'});
    const {causes} = results;
    for (const line of fakeLines(spec, (seed) => (seed === 1 && fails ? STALE : undefined))) results.add(line);
    const findings = [{...STALE, kind: 'violation'}];
    const run = {scenario: 'swarm', seed: 1, verdict: 'violation', findings, eventCount: 9, record: '{}'};
    const answers = {
      replay: {result: replay, run},
      attribute: {diagnosis: {...bug('14370'), certainty: 'possible'}, hasOther: false},
    };
    let from = 'nothing';
    for (let task = causes.take(600, turns); task !== undefined; task = causes.take(600, turns)) {
      if (task.kind === 'explain') from = task.run.record?.includes('replays') ? 'replay' : 'seed';
      causes.finish(task, {kind: task.kind, ...(answers[task.kind] ?? explained(task, told))});
    }
    const report = results.report(fakeFile(spec));
    results.record(fakeFile(spec));
    const [cause] = report.causes;
    const shown = cause?.small && Number(readFileSync(join(out, cause.small.path), 'utf8'));
    if (shown !== undefined) expect(readState(stateFolder).causes[0].small.seed).toBe(shown);
    return {from, shown, cause, out, report};
  };
  return {night, kept: join(stateFolder, 'causes')};
}

test('a later night reuses the explanation, with its proof and with paths into its own folder', () => {
  const {night} = nights();
  night({operations: 7});
  const {out, ...second} = night();
  const command = `etcdsim replay ${out}/causes/14370/small.json`;
  expect(second).toMatchObject({
    from: 'nothing',
    shown: 7,
    cause: {status: 'open', certainty: 'proven', command, lines: [command]},
  });
});

test("with other programs, the command replays tonight's record", () => {
  const {night} = nights();
  night({operations: 7});
  const {out, cause} = night({code: 'later'});
  expect(cause.command).toBe(`etcdsim replay ${out}/replays/14370/run.json`);
});

test('one that was cut short is continued from its reproduction, until it is finished', () => {
  const {night, kept} = nights();
  expect(night({operations: 88, isCutShort: true}).cause.small.isCutShort).toBe(true);
  expect(night({operations: 41, isCutShort: true})).toMatchObject({from: 'replay', shown: 41});
  expect(night({operations: 9})).toMatchObject({from: 'replay', shown: 9});
  expect(night()).toMatchObject({from: 'nothing', shown: 9});
  expect(readdirSync(kept)).toHaveLength(1);
});

test('a longer or less certain one replaces nothing, and after two such nights it is left as it is', () => {
  const {night} = nights();
  night({operations: 20, isCutShort: true});
  expect(night({operations: 30, isCutShort: true})).toMatchObject({from: 'replay', shown: 20});
  expect(night({operations: 5, isCutShort: true, certainty: 'possible'})).toMatchObject({from: 'replay', shown: 20});
  expect(night()).toMatchObject({from: 'nothing', shown: 20});
});

test('it is explained again if its reproduction is fixed and runs still fail, or if its files are lost', () => {
  const {night, kept} = nights();
  night({operations: 7});
  expect(night({replay: 'passes', operations: 30})).toMatchObject({from: 'seed', shown: 30});
  rmSync(kept, {recursive: true});
  expect(night({operations: 40})).toMatchObject({shown: 40});
  expect(night({replay: 'passes', fails: false}).cause.status).toBe('resolved');
  expect(readdirSync(kept)).toEqual([]);
});

test('an open cause that was not replayed is no pass, and keeps its explanation', () => {
  const {night} = nights();
  night({operations: 7});
  const reason = 'there was no time to replay 1 open cause; raise --time';
  expect(night({fails: false, turns: {replaySeconds: 0}}).report).toMatchObject({outcome: 'undecided', reason});
  expect(night()).toMatchObject({from: 'nothing', shown: 7});
});
