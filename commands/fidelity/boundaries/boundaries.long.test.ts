// Each change of the ledger is visible where it begins and ends, and the simulation answers like the real servers that were recorded.

import {readFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {describe, expect, test} from 'vitest';
import {must} from '../../../base/assert.ts';
import {sampled} from '../../../base/testing/sample.ts';
import {loadCases} from '../../../library/file/load-case.ts';
import {releasesIn} from '../../../library/file/release-range.ts';
import type {Change} from '../../../server-core/release/ledger/change.ts';
import type {Part} from '../../../server-core/release/ledger/ledger.ts';
import {LEDGER} from '../../../server-core/release/ledger/ledger.ts';
import type {NotShown, Probe, ShownByCase} from './probe.ts';
import {answerOf, boundariesOf} from './probe.ts';
import {PROBES} from './tables.ts';

type Recorded = Readonly<Record<string, Readonly<Record<string, string>>>>;
const RECORDED = JSON.parse(readFileSync(new URL('recorded.json', import.meta.url), 'utf8')) as Recorded;

const ROWS = (Object.keys(LEDGER) as Part[]).flatMap((part) => {
  const probes: Readonly<Record<string, Probe | ShownByCase | NotShown>> = PROBES[part];
  return Object.entries<Change>(LEDGER[part])
    .filter(([, {notSimulated}]) => notSimulated === undefined)
    .map(([name, change]) => ({name, change, probe: must(probes[name], 'a switch has a probe', {name})}));
});

const probed = ROWS.flatMap(({name, change, probe}) => ('show' in probe ? [{name, change, probe}] : []));

test.each(sampled(probed, 40))(
  '$name is visible at its newest boundary, and as recorded',
  async ({name, change, probe}) => {
    const boundary = boundariesOf(change).at(-1) ?? [];
    const recorded = RECORDED[name] ?? {};
    const releases = new Set([...boundary, ...Object.keys(recorded)]);
    const answers = new Map<string, string>();
    for (const release of releases) answers.set(release, await answerOf(probe, release));
    expect(new Set(boundary.map((release) => answers.get(release))).size, [...answers].join('\n')).toBe(2);
    for (const [release, answer] of Object.entries(recorded))
      expect([release, answers.get(release)]).toEqual([release, answer]);
  },
);

test('real servers have shown at least 80 changes on both sides of a boundary', () => {
  const isShown = ({name, change}: (typeof probed)[number]): boolean => {
    const answers = RECORDED[name] ?? {};
    return boundariesOf(change).some(([before, after]) => {
      const [old, changed] = [answers[before], answers[after]];
      return old !== undefined && changed !== undefined && old !== changed;
    });
  };
  expect(probed.filter(isShown).length).toBeGreaterThanOrEqual(80);
});

describe('cases', () => {
  const shown = ROWS.flatMap(({name, change, probe}) => ('case' in probe ? [{name, change, file: probe.case}] : []));
  // `known-bugs verify` and the tests of the cases run them on both sides.
  test.each(sampled(shown, 10))('$name begins and ends where $file fails and passes', async ({change, file}) => {
    const path = fileURLToPath(new URL(`../../../scenarios/cases/${file}.case.ts`, import.meta.url));
    const {options} = must((await loadCases(path))[0], 'a file has a case', {file});
    const broken = new Set(releasesIn(options.brokenIn ?? '', 'brokenIn'));
    const applies = new Set(releasesIn(options.appliesTo ?? '3.0-3.7', 'appliesTo'));
    if (boundariesOf(change).length === 0) {
      // A bug that every release has.
      expect([...broken]).toEqual([...applies]);
      return;
    }
    const boundaries = boundariesOf(change).filter((pair) => pair.every((release) => applies.has(release)));
    expect(boundaries.length).toBeGreaterThan(0);
    const differing = boundaries.filter(([before, after]) => broken.has(before) !== broken.has(after));
    expect(differing).toEqual(boundaries);
  });
});
