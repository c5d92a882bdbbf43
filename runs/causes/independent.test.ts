// Independent findings in campaigns whose runs are made up. No code outside of history/findings/ knows the check that is used here.

import {createHash} from 'node:crypto';
import {expect, test} from 'vitest';
import {RunView} from '../../cluster/evidence/specification/run-view.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {countFindings, failedBy, selectionOf} from '../../history/counted-findings.ts';
import {overridesFor, virtualEngineOf} from '../../history/engine.ts';
import {finding} from '../../history/findings/finding.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import {inventedCrash} from '../../history/findings/testing/crashes.ts';
import {inventedRace} from '../../history/findings/testing/races.ts';
import {optionsFor} from '../../reports/reproduce.ts';
import {verdictOfPair} from '../baseline/runs/judge-pair.ts';
import {AcceptedFailures, parseAccepted} from '../results/accepted-failures.ts';
import {attributeAll, STALE} from '../testing/fake-shards.ts';
import {BASELINE, madeUpCampaign} from '../testing/made-up-campaign.ts';
import {nameOfFinding, printedNameOf} from './names.ts';

const [ADD, TAKE] = [inventedCrash('Add'), inventedCrash('Take')];
const RACE = inventedRace('Open', 'Close');
const WRONG = {...STALE, kind: 'violation'};
const DIFFERENCE = finding('start-hangs', {member: 'm1', expectation: 'start'});
const WARNING = finding('stays-on-dead-member', {
  replica: undefined,
  atUs: 9,
  call: 'watch',
  member: 'm1',
  waitedUs: 5,
});
const nameOf = (one) => nameOfFinding(one, 'swarm');

test.each([
  [{}, [WRONG, ADD, RACE], [WARNING]],
  [{warnings: {fails: true, off: []}}, [WRONG, ADD, WARNING, RACE], []],
  [{warnings: {fails: true, off: [WARNING.rule]}}, [WRONG, ADD, RACE], []],
  [{only: [selectionOf(ADD)]}, [ADD, WRONG], [WARNING]],
  [{only: [selectionOf(TAKE)]}, [WRONG], [WARNING]],
  [{only: [selectionOf(WARNING)]}, [WARNING, WRONG], []],
  [{only: [selectionOf(DIFFERENCE), selectionOf(RACE)]}, [DIFFERENCE, RACE, WRONG], [WARNING]],
])('the choice %j decides which findings count', (counting, findings, warnings) => {
  expect(countFindings([ADD, DIFFERENCE, WARNING, WRONG, RACE], counting)).toEqual({findings, warnings});
});

test.each([
  [DIFFERENCE, 'engine:difference', 'difference=start'],
  [RACE, 'engine:race', "'race=shelf.Close and shelf.Open'"],
  [
    TAKE,
    'engine:finding',
    "'finding=intermediary-crash: intermediary-exited: grpc-proxy: runtime error: index out of range [#] with length #: shelf.Take'",
  ],
])('the record and the command of one finding select it (%#)', (one, path, value) => {
  const record = failedBy({findings: [WRONG, ADD, TAKE, RACE], differences: [DIFFERENCE]}, selectionOf(one));
  expect([mainFinding(record), record.findings]).toEqual([one, [one, WRONG]]);
  const overrides = overridesFor(virtualEngineOf(record));
  expect([overrides.map((stored) => stored.path), optionsFor({overrides})]).toEqual([[path], [`--fail-on ${value}`]]);
});

test('each crash is a cause with a name and a title, beside the other failure of its run', () => {
  const {causes, report} = madeUpCampaign([{findings: [WRONG, ADD, TAKE]}, {findings: [ADD]}], {accept: [nameOf(ADD)]});
  attributeAll(causes, {cure: undefined, certainty: 'unknown'});
  const rows = report().causes.map(({name, status, runs}) => [name, [status, runs.length]]);
  expect(Object.fromEntries(rows)).toEqual({
    'stale-read': ['new', 1],
    [nameOf(TAKE)]: ['new', 1],
    [nameOf(ADD)]: ['accepted', 2],
  });
  expect(nameOf(TAKE)).toMatch(/^intermediary-exited-grpc-proxy-.*\.shelf-take$/);
  expect(report().causes.find(({name}) => name === nameOf(TAKE)).title).toBe(
    'grpc-proxy crashed in shelf.Take: index out of range [3] with length 3',
  );
});

test('a run is accepted only if each of its failures is', () => {
  const accepts = (lines, ...findings) =>
    new AcceptedFailures(parseAccepted(lines.join('\n'), 'file')).has({verdict: 'violation', findings});
  expect(accepts([printedNameOf(nameOf(ADD))], ADD)).toBe(true);
  expect(accepts([nameOf(ADD)], ADD, TAKE)).toBe(false);
  expect(accepts([nameOf(ADD)], WRONG, ADD)).toBe(false);
  expect(accepts(['stale-read'], WRONG, ADD)).toBe(false);
  expect(accepts(['stale-read'], WRONG, WARNING)).toBe(false);
  expect(accepts(['stale-read', nameOf(ADD), nameOf(TAKE)], WRONG, ADD, TAKE)).toBe(true);
});

test('a hash of etcdsim 0.7 still accepts a run whose warning counts', () => {
  const text = `3.4 ${[WRONG, WARNING].map(signatureOf).sort().join('\n')}`;
  const accept = [createHash('sha256').update(text).digest('hex')];
  const {report} = madeUpCampaign([{findings: [WRONG, WARNING]}], {accept});
  expect(report().causes.map(({status}) => status)).toEqual(['accepted', 'accepted']);
});

test('a crash that the baseline has too does not hide one in another function', () => {
  const {causes, report} = madeUpCampaign([{findings: [ADD, TAKE], old: [ADD]}], {baseline: BASELINE});
  const task = causes.take(60, {explains: false});
  expect(task).toMatchObject({kind: 'trial', name: nameOf(TAKE), run: {only: selectionOf(TAKE)}});
  expect(causes.take(60, {explains: false})).toBeUndefined();
  expect(report().causes.find(({name}) => name === nameOf(ADD)).comparison.verdict).toBe('old');
});

test.each([
  ['at another time', [ADD], [inventedCrash('Add', 5_000_000)], 'old'],
  ['under the former name of its function', [ADD], [TAKE], 'old'],
  ['not at all', [ADD], [], 'new'],
  ['only as another crash of the build', [ADD, TAKE], [TAKE], 'new'],
])('with the same seed, the baseline has a crash %s', (_, own, other, verdict) => {
  const runOf = (findings) => ({
    record: {findings, verdict: findings.length === 0 ? 'ok' : 'violation', timeline: [], statistics: {}},
    view: new RunView(),
  });
  expect(verdictOfPair(ADD, [runOf(own), runOf(other)])).toBe(verdict);
});

test('together they count as one for --stop-after', () => {
  const races = ['Close', 'Read', 'Write'].map((name) => inventedRace('Open', name));
  const {causes} = madeUpCampaign([...races, WRONG].map((one) => ({findings: [one]})));
  attributeAll(causes, {cure: undefined, certainty: 'unknown'});
  expect([causes.found.causes.length, causes.failingCount]).toEqual([4, 2]);
});
