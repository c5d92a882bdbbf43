// Every case in scenarios/cases/ behaves as its `brokenIn` says, at both sides of each boundary. Where the simulation is known to be wrong, the
// case says so with `notSimulated`, and this test fails as soon as that is no longer true.
// The cases of known bugs run on their releases in `etcdsim known-bugs verify --all`, which CI calls with --edges; here they are only replayed.

import {readdirSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {describe, expect, test} from 'vitest';
import {sampled} from '../base/testing/sample.ts';
import {decodeRunRecord, encodeRunRecord} from '../history/record-text.ts';
import type {Case} from '../library/api/case.ts';
import {isAsExpected} from '../library/file/bisect.ts';
import {loadCases} from '../library/file/load-case.ts';
import {releasesIn} from '../library/file/release-range.ts';
import {recordOf} from '../library/journal/record.ts';
import {replayCase} from '../library/journal/replay.ts';
import {defaultRelease, releasesFor} from '../library/run/define-case.ts';
import {type CaseRun, runCase} from '../library/run/simulate.ts';
import {sweepOutcomes} from '../library/run/sweep-outcomes.ts';
import {minorOf} from '../server-core/release/release.ts';
import {KNOWN_BUGS} from './known-bugs/catalogue.ts';

const FOLDER = fileURLToPath(new URL('cases/', import.meta.url));
const files = readdirSync(FOLDER).filter((name) => name.includes('.case.'));
const loaded = await Promise.all(
  files.map(async (file) => (await loadCases(`${FOLDER}${file}`)).map((one) => ({file, one}))),
);
const cases = loaded.flat();

/** First and last release of every stretch in which the case should behave in one way, and the last one of each minor. */
function boundariesOf(one: Case): string[] {
  const {brokenIn, notSimulated} = one.options;
  const broken = new Set(brokenIn === undefined ? [] : releasesIn(brokenIn, one.title));
  const wrong = new Set(notSimulated === undefined ? [] : releasesIn(notSimulated.releases, one.title));
  const all = releasesFor(one);
  const kindOf = (release: string | undefined) =>
    release === undefined ? '' : `${broken.has(release)} ${wrong.has(release)}`;
  return all.filter(
    (release, i) =>
      kindOf(all[i - 1]) !== kindOf(release) ||
      kindOf(all[i + 1]) !== kindOf(release) ||
      minorOf(all[i + 1] ?? release) !== minorOf(release),
  );
}

const verified = new Set([...KNOWN_BUGS.values()].map((bug) => `${bug.case}.case.ts`));

describe.each(
  sampled(
    cases.map(({file, one}) => [one.title, file, one] as const),
    16,
  ),
)('%s', (title, file, one) => {
  const {options} = one;
  const release = defaultRelease(one);
  /** The run on the default release, if the first test has made it for the second. */
  let made: CaseRun | undefined;

  if (!verified.has(file))
    test('fails where etcd has the bug, and only there', async () => {
      const surprises: string[] = [];
      for await (const swept of sweepOutcomes(one, {releases: boundariesOf(one).join(',')})) {
        if (!isAsExpected(swept)) surprises.push(`${swept.release}: ${swept.verdict} ${swept.reason}`);
        if (swept.release === release) made = swept.run;
      }
      expect(surprises).toEqual([]);
    });

  test('runs again from its record alone', async () => {
    const done = made ?? (await runCase({...options, release}, one.run));
    made = undefined;
    const record = recordOf(done, {title, name: title, options, seed: options.seed ?? 1, isBroken: false});
    const read = decodeRunRecord(encodeRunRecord(record), title);
    expect(replayCase(read, title, {}).sim.digest()).toBe(done.digest);
  });
});
