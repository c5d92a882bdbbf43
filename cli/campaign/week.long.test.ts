// Seven nights with one state and the template's options, each on another release. #14370 is in those of the third to the fifth.

import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {LOST_WRITE, planText} from '../../scenarios/testing/plans.ts';
import {newFolder} from '../testing/campaigns.ts';
import {etcdsim} from '../testing/stored.ts';

test.runIf(isFullSweep)(
  'a bug is new once, explained once and resolved once, and every night runs its seeds',
  async () => {
    const root = newFolder();
    const plan = join(root, 'lost.json');
    const traffic = {...LOST_WRITE.traffic, operationsPerSecond: 100};
    writeFileSync(plan, planText({...LOST_WRITE, faults: LOST_WRITE.faults.slice(0, 1), traffic, safetyUs: 4_000_000}));
    const nights = [];
    for (const [at, patch] of [21, 22, 18, 19, 20, 23, 24].entries()) {
      const out = join(root, `report-${at}`);
      const own = ['--release', `3.4.${patch}`, '--id', `night-${at}`, '--seeds', `${3 * at + 1}..${3 * at + 3}`];
      const options = ['--state', join(root, 'state'), '--fail-on', 'new', '--out', out, '--jobs', '1', '--json'];
      const {status, stdout} = await etcdsim('campaign', plan, ...own, ...options);
      const {causes, time, scenarios} = JSON.parse(stdout);
      expect(scenarios).toMatchObject([{runCount: 3}]);
      nights.push([status, ...causes.map((one) => `${one.status} ${one.name}`), time.seconds.explanations > 0]);
      if (causes[0]?.status !== 'open') continue;
      expect(causes).toMatchObject([{isExplained: true, certainty: 'proven'}]);
      expect(readFileSync(join(out, causes[0].page), 'utf8')).not.toContain('report-2');
      expect((await etcdsim('replay', causes[0].command.split(' ').at(-1))).status).toBe(1);
    }
    expect(nights).toEqual([
      [0, false],
      [0, false],
      [1, 'new 14370', true],
      [0, 'open 14370', false],
      [0, 'open 14370', false],
      [0, 'resolved 14370', false],
      [0, false],
    ]);
  },
  600_000,
);
