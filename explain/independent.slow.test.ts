// Independent findings in whole runs. The test reports two invented crashes: one in every run, and one when a member is killed.

import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, afterEach, beforeEach, expect, test, vi} from 'vitest';
import {Recorder} from '../cluster/evidence/recorder.ts';
import {failedBy, selectionOf} from '../history/counted-findings.ts';
import {inventedCrash} from '../history/findings/testing/crashes.ts';
import {decodeRunRecord} from '../history/record-text.ts';
import {LOST_WRITE, runStored, runUntil} from '../scenarios/testing/plans.ts';
import {reproductionOf} from './fix/recorded-failure.ts';
import {FixTrials} from './fix/try-fix.ts';
import {Budget} from './repeat/budget.ts';
import {explainRecord} from './save-explanation.ts';

const PLAN = {
  scenario: 'healthy',
  cluster: {memberCount: 3, release: '3.6.0'},
  traffic: {clientCount: 1, operationsPerSecond: 5},
  faults: ['pause', 'kill', 'pause'].map((kind, at) => ({
    kind,
    atUs: (2 + at) * 1_000_000,
    durationUs: 100_000,
    target: {who: 'leader'},
  })),
  safetyUs: 5_000_000,
};
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-independent-'));
const detailsOf = ({findings}) => findings.map(({detail, rule}) => detail ?? rule);
let isFixed: boolean;

beforeEach(() => {
  isFixed = false;
  const {event} = Recorder.prototype;
  vi.spyOn(Recorder.prototype, 'event').mockImplementation(function (this: Recorder, one) {
    event.call(this, one);
    if (one.kind === 'start') this.report(inventedCrash('Open', one.atUs));
    if (one.kind === 'stop' && !isFixed) this.report(inventedCrash('Take', one.atUs));
  });
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => rmSync(folder, {recursive: true, force: true}));

test('a run goes on after them, and has each once, after its other failure', () => {
  const record = runStored(PLAN, {seed: 1});
  expect([record.verdict, detailsOf(record)]).toEqual(['violation', ['shelf.Open', 'shelf.Take']]);
  expect(record.statistics.simulatedUs).toBeGreaterThan(PLAN.safetyUs);
  const lost = runUntil(LOST_WRITE, ({findings}) => findings.some(({check}) => check !== 'intermediary-crash'));
  expect(detailsOf(lost).slice(-2)).toEqual(['shelf.Open', 'shelf.Take']);
});

test('one is shrunk by itself, and is fixed although the other one remains', {timeout: 120_000}, async () => {
  const record = failedBy(runStored(PLAN, {seed: 1}), selectionOf(inventedCrash('Take')));
  const output = {program: 'etcdsim', progress: {show: () => {}, clear: () => {}}, warn: expect.fail};
  await explainRecord(record, 'run.json', join(folder, 'out'), output);
  const place = join(folder, 'out/small.json');
  const small = decodeRunRecord(readFileSync(place, 'utf8'), place);
  expect([detailsOf(small), small.plan.faults.map(({kind}) => kind)]).toEqual([['shelf.Take'], ['kill']]);
  const answer = async () => {
    const reproduction = await reproductionOf([small], {place, budget: new Budget(1_000_000)});
    return (await new FixTrials(reproduction).decide(() => 2, 2)).verdict;
  };
  expect(await answer()).toBe('still-fails');
  isFixed = true;
  expect(await answer()).toBe('fixed');
});
