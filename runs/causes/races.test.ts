// Data races in a campaign whose runs are made up: each is a cause of its own, which hides no other and is hidden by none.

import {expect, test} from 'vitest';
import {checkProgram} from '../../checkers/program.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {failedBy, selectionOf} from '../../history/counted-findings.ts';
import {overridesFor, virtualEngineOf} from '../../history/engine.ts';
import {RACE_OUTPUT} from '../../history/findings/testing/race-output.ts';
import {inventedRace, shelfFrame} from '../../history/findings/testing/races.ts';
import {buildOverride} from '../../history/overrides.ts';
import {annotationLines} from '../../reports/campaign/annotations.ts';
import {optionsFor} from '../../reports/reproduce.ts';
import {verdictOfPair} from '../baseline/runs/judge-pair.ts';
import {AcceptedFailures, acceptedLines, parseAccepted} from '../results/accepted-failures.ts';
import {attributeAll, STALE} from '../testing/fake-shards.ts';
import {BASELINE, madeUpCampaign} from '../testing/made-up-campaign.ts';
import {nameOfFinding} from './names.ts';

const OLD = inventedRace('(*Shelf).Add', '(*Shelf).Take');
const NEW = inventedRace([shelfFrame('count', 20), shelfFrame('(*Shelf).Sell', 41)], 'Open');
const WRONG = {...STALE, kind: 'violation'};
const nameOf = (finding) => nameOfFinding(finding, 'swarm');

test('a name has both functions, and tells apart those that differ only in capitals', () => {
  expect(nameOf(OLD)).toMatch(/^data-race\.shelf-shelf-add-and-shelf-shelf-take-[\da-f]{4}$/);
  expect(nameOf(inventedRace('(*Shelf).add', '(*Shelf).Take'))).not.toBe(nameOf(OLD));
  const names = [OLD, inventedRace('Long'.repeat(60), 'Open')].map(nameOf);
  expect(parseAccepted(names.join('\n'), 'accepted.txt')).toEqual(names);
});

test('a run counts under each of its races and under its other failure, but only once in the totals', () => {
  const {causes, report} = madeUpCampaign([{findings: [WRONG, OLD, NEW]}, {findings: [OLD]}], {accept: [nameOf(OLD)]});
  attributeAll(causes, {cure: undefined, certainty: 'unknown'});
  const rows = report().causes.map(({name, status, runs}) => [name, [status, runs.length]]);
  expect(Object.fromEntries(rows)).toEqual({
    'stale-read': ['new', 1],
    [nameOf(NEW)]: ['new', 1],
    [nameOf(OLD)]: ['accepted', 2],
  });
  expect(report().scenarios).toMatchObject([{violationCount: 1, acceptedCount: 1}]);
});

test('a run is accepted only if each of its races and its other failure are', () => {
  const run = (...findings) => ({verdict: 'violation', findings, releases: ['3.4.20']});
  const accepts = (lines, ...findings) => new AcceptedFailures(lines).has(run(...findings));
  expect(accepts([nameOf(OLD)], OLD)).toBe(true);
  expect(accepts([nameOf(OLD)], OLD, NEW)).toBe(false);
  expect(accepts(['stale-read'], WRONG, NEW)).toBe(false);
  expect(accepts(['data-race'], WRONG, NEW)).toBe(false);
  expect(accepts(['data-race', 'stale-read'], WRONG, OLD, NEW)).toBe(true);
  expect(accepts(acceptedLines(run(WRONG, OLD)), OLD)).toBe(true);
});

test('a race is old once the baseline has shown it, and the other race of its run is compared by itself', () => {
  const {causes, report} = madeUpCampaign([{findings: [OLD, NEW]}, {findings: [OLD], old: [OLD]}], {
    baseline: BASELINE,
  });
  const task = causes.take(60, {explains: false});
  expect(task).toMatchObject({kind: 'trial', name: nameOf(NEW), run: {only: {as: 'race', about: NEW.expectation}}});
  expect(causes.take(60, {explains: false})).toBeUndefined();
  expect(report().causes.find(({name}) => name === nameOf(OLD)).comparison.verdict).toBe('old');
  expect(report().change.executedCount).toBe(2);
});

test.each([
  ['at another time', [OLD], [{...OLD, atUs: 7}], 'old'],
  ['under the former name of a function', [OLD], [inventedRace('(*Shelf).Put', '(*Shelf).Take')], 'old'],
  ['not at all', [OLD], [], undefined],
  [
    'only as another race of the build',
    [OLD, inventedRace('Open', '(*Shelf).Take')],
    [inventedRace('Open', '(*Shelf).Take')],
    undefined,
  ],
])('with the same seed, the baseline has a race %s', (_, own, other, verdict) => {
  expect(verdictOfPair(OLD, [{record: {findings: own}}, {record: {findings: other}}])).toBe(verdict);
});

test.each([
  [
    'on a changed line of a caller',
    [
      ['shelf.count', 19],
      ['shelf.(*Shelf).Sell', 41],
    ],
    41,
  ],
  ['at its access, if only a lock was removed there', [['shelf.count', 19]], 20],
  ['nowhere, if it is in no changed function', [['shelf.Close', 20]], undefined],
])('a race is annotated %s', (_, changed, expected) => {
  const lines = changed.map(([name, line]) => ({file: 'server/shelf/shelf.go', line, function: name, addresses: []}));
  const {report} = madeUpCampaign([{findings: [NEW]}], {baseline: {...BASELINE, diff: {lines, warnings: []}}});
  const annotation = annotationLines(report()).find((one) => one.includes(`${nameOf(NEW)}::`));
  expect(/file=server\/shelf\/shelf\.go,line=(\d+)/.exec(annotation ?? 'missing')?.[1]).toBe(expected?.toString());
  expect(annotation).toContain('shelf.count (shelf.go:20)');
});

test('the record of one race keeps other failures, and its engine and command name that race', () => {
  const record = {findings: [WRONG, OLD, NEW], overrides: [buildOverride('3.4.20', {...BASELINE.build, file: 'etcd'})]};
  const counted = failedBy(record, selectionOf(NEW));
  expect([mainFinding(record), mainFinding(counted), counted.findings]).toEqual([WRONG, NEW, [NEW, WRONG]]);
  const overrides = overridesFor(virtualEngineOf(counted));
  expect(optionsFor({overrides})).toContain("--fail-on 'race=shelf.Open and shelf.count'");
});

test.each([
  [{exitCode: 66, hasOnlyRaced: true}, []],
  [{exitCode: 2, hasOnlyRaced: false}, ['user-program-failed']],
  [{exitCode: 66, output: 'no input'}, ['user-program-failed']],
  [{exitCode: 66}, ['data-race', 'data-race']],
])('the exit of a program with %j gives %j', (exit, rules) => {
  const findings = checkProgram({program: {command: ['detector'], output: RACE_OUTPUT, ...exit}});
  expect(findings.map(({rule}) => rule)).toEqual(rules);
});
