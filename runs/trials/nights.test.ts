// Sequences of nights with one state. The runs are made up, and each trial tells the truth or gets no time.
import {mkdtempDisposableSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {nightsText} from '../../reports/campaign/cause-words.ts';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {CampaignResults} from '../results/campaign-results.ts';
import {readKeptBuilds, testedBuildOf} from '../state/kept-builds.ts';
import {readState} from '../state/state.ts';
import {fakeFile, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {NEW, OLD} from '../testing/trials.ts';
import {tryBuilds} from './try-builds.ts';

const SMALL = {scenario: 'swarm', seed: 1, releases: [], symptom: '', isReal: true, isSmall: false};

/** All builds have one binary, and differ in their client. */
const named = (number) => ({sha256: 'etcd', version: String(number), key: String(number).padStart(12, '0')});

async function answerTo(task, hasBug, {build, hasTime}) {
  if (task.kind === 'attribute') return {kind: 'attribute', diagnosis: {certainty: 'unknown'}};
  if (!hasTime) return undefined;
  if (task.kind === 'replay') return hasBug(build) ? undefined : {kind: 'replay', result: 'passes'};
  if (task.kind !== 'trial') return undefined;
  const compare = async ({name}) => ({comparison: hasBug(Number(name.version)) ? OLD : NEW});
  return {kind: 'trial', ...(await tryBuilds(task, compare))};
}

/** `lost`: the builds that the state lacks tonight. */
async function night(folder, hasBug, given) {
  const {id, build, meetsBug = true, isAccepted = false, lost = []} = given;
  const stateFolder = join(folder, 'state');
  const kept = readKeptBuilds(stateFolder).map(testedBuildOf);
  const earlier = kept.filter(({key}) => key !== named(build).key);
  const past = {
    build: named(build),
    earlier,
    change: kept[0]?.key === named(build).key ? 'none' : 'unknown',
    accepts: [],
  };
  const spec = fakeSpec({id: `night ${id}`, past, seeds: {first: 1, last: 1}});
  const results = new CampaignResults({
    ...{out: join(folder, 'out'), program: 'etcdsim', command: '', spec, failOn: 'regression'},
    ...{state: readState(stateFolder), stateFolder, accepted: new AcceptedFailures(isAccepted ? ['stale-read'] : [])},
    local: {earlier: earlier.filter(({version}) => !lost.includes(Number(version))).map((name) => ({name}))},
  });
  const {causes} = results;
  for (const line of fakeLines(spec, () => (meetsBug && hasBug(build) ? STALE : undefined))) results.add(line);
  for (let task = causes.take(60); task !== undefined; task = causes.take(60))
    causes.finish(task, await answerTo(task, hasBug, {hasTime: true, ...given}));
  for (const group of causes.found.causes) group.small = SMALL;
  const report = results.report(fakeFile(spec));
  results.record(fakeFile(spec));
  return report;
}

const step = fc.record({
  isNewBuild: fc.boolean(),
  meetsBug: fc.boolean(),
  hasTime: fc.boolean(),
  isAccepted: fc.constantFrom(false, false, true),
  lost: fc.subarray([0, 1, 2], {maxLength: 2}),
});

test('no regression is green unless a replay shows its fix, or it is accepted now; and no old bug is a regression', async () => {
  const seen = new Set();
  const bug = fc.record({from: fc.integer({min: 0, max: 2}), count: fc.integer({min: 1, max: 4})});
  const judged = async ({from, count}, steps) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-nights-'));
    const hasBug = (number) => number >= from && number < from + count;
    await night(folder.path, hasBug, {id: 0, build: 0, meetsBug: false});
    let [build, isOpen] = [0, false];
    for (const [at, one] of steps.entries()) {
      // So the first build is still among the kept ones.
      build = Math.min(4, build + Number(one.isNewBuild));
      const {outcome, causes} = await night(folder.path, hasBug, {id: at + 1, build, ...one});
      isOpen = hasBug(build) ? isOpen || one.meetsBug : isOpen && !one.hasTime;
      seen.add(outcome);
      if (from === 0) expect(causes.filter(({regression}) => regression !== undefined)).toEqual([]);
      else expect(outcome === 'passed', `night ${at + 1}`).toBe(!isOpen || one.isAccepted);
    }
  };
  await fc.assert(fc.asyncProperty(bug, fc.array(step, {minLength: 3, maxLength: 7}), judged));
  expect([...seen].sort()).toEqual(['failed', 'passed', 'undecided']);
});

test('a comparison that a missing build has prevented is made once it is back', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-nights-'));
  const reports = [];
  for (const [build, lost] of [[], [0], [0], []].entries())
    reports.push(await night(folder.path, (number) => number > 0, {id: build, build, lost}));
  expect(reports.map(({outcome}) => outcome)).toEqual(['passed', 'undecided', 'undecided', 'failed']);
  expect(reports[3].causes[0].regression).toMatchObject({without: {version: '0'}, first: {version: '1'}});
});

test.each([0, 1])('the table does not grow with the nights, if the bug comes with the build %i', async (from) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-nights-'));
  const sizes = [];
  for (let build = 0; build < 12; build++) {
    await night(folder.path, (number) => number >= from, {id: build, build});
    const {causes, builds} = readState(join(folder.path, 'state'));
    sizes.push(builds.length + causes.flatMap(({trials}) => trials).length);
  }
  expect(new Set(sizes.slice(8)).size).toBe(1);
});

test('a cause that the second campaign of a day does not meet was not first seen tonight', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-nights-'));
  const texts = [];
  for (const meetsBug of [true, false]) {
    const report = await night(folder.path, () => true, {id: meetsBug, build: 0, meetsBug});
    texts.push(nightsText(report.causes[0], report));
  }
  expect(texts).toEqual(['first seen tonight', '1 of 2 nights, first 3 December']);
});
