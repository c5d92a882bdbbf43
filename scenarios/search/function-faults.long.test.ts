// Random faults at functions find known bugs in Debian's binaries, without the cases that were written for them.
import {describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {NO_EXEMPTIONS_OVERRIDE} from '../../history/overrides.ts';
import {runScenario} from '../run-scenario.ts';
import {runStored} from '../testing/plans.ts';

const real = findRealBinaries();
const SEEDS = Array.from({length: 150}, (_, at) => at + 1);

/**
 * A run of a single member that violates one of these rules. `known` is a seed that has found it, and is tried first to save
 * a minute. If a change moves the failure, the other seeds are searched.
 */
function runWith(rules, release, known, {settings = [], fits = (_record) => true} = {}) {
  const builds = overridesFor(onBuilds(findBuilds([{path: real.get(release), place: 'the test'}])));
  const overrides = [...builds, {path: 'cluster.memberCount', value: 1}, ...settings];
  for (const seed of new Set([known, ...SEEDS])) {
    const record = runScenario('function-faults', {seed, overrides});
    if (record.findings.some(({rule}) => rules.test(rule)) && fits(record)) return record;
  }
  return expect.fail(`no run shows ${rules} with ${SEEDS.length} seeds`);
}

describe.runIf(real.size > 0)('without its case', () => {
  test('#14370: after a crash at a function, a single member of 3.3.25 lacks an entry that it had committed', () => {
    const fits = ({timeline}) => timeline.some(({about}) => about?.kind === 'function-hit' && about.how !== 'stall');
    const {verdict} = runWith(/write-lost|two-writes|other-entry-committed/, '3.3.25', 67, {fits});
    expect(verdict).toBe('violation');
  });

  test('#15220: a progress notification of 3.4.23 overtakes events', () => {
    const {verdict} = runWith(/event-after-progress/, '3.4.23', 2, {settings: [NO_EXEMPTIONS_OVERRIDE]});
    expect(verdict).toBe('violation');
  });
});

test.runIf(real.size > 0)('a fault at a random function waits until Go has initialized its packages', () => {
  const engine = onBuilds(findBuilds([{path: real.get('3.5.16'), place: 'the test'}]));
  const during = {atUs: 1_500_000, target: {who: 'all'}};
  const stall = {
    kind: 'function',
    name: '*',
    oneIn: 2,
    pick: 0,
    afterHits: 1,
    how: 'stall',
    delayUs: 5_000,
    durationUs: 1_000_000,
  };
  const faults = [
    {kind: 'kill', durationUs: 100_000, ...during},
    {...stall, ...during, atUs: 1_550_000},
  ];
  const plan = {cluster: {release: '3.5.16', memberCount: 1}, faults, safetyUs: 2_000_000};
  const {stack} = runStored(plan, {seed: 1, engine}).timeline.find(({about}) => about?.kind === 'function-hit');
  expect(stack.map(({name}) => name)).toContain('main.main');
});
