// The stored signatures still fit what the runs print. If this fails, run `npm run tool -- log-signatures`.
import {expect, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {provoke} from '../../commands/diagnose/provoke.ts';
import {fittingCauses} from '../../commands/diagnose/rank.ts';
import {allPhrases, readSignatures} from '../../commands/diagnose/signatures.ts';
import {situationOf} from '../../commands/diagnose/situation.ts';
import {HEALTHY_RUNS, TROUBLES} from '../../commands/diagnose/troubles.ts';
import {evidenceIn} from '../../deployment/examination/logs/evidence.ts';
import {runOfBug} from './runs.ts';

const RELEASE = '3.6.18';
const BINARIES = new Map(
  [...findRealBinaries(), ...findCurrentBinaries()].filter(([release]) => /^3\.[56]/.test(release)),
);
const signatures = readSignatures();

async function causesOf(texts, isMessage = false) {
  const sources = [...texts].map((text) => ({name: 'log', open: () => [Buffer.from(text)]}));
  const evidence = await evidenceIn(sources, allPhrases(signatures));
  return fittingCauses(situationOf({...evidence, ...(isMessage && {isMessage})}), signatures).map(({id}) => id);
}

const withBinaries = test.skipIf(BINARIES.size < 2);

withBinaries.each([...TROUBLES].filter(([, {provocations}]) => provocations !== undefined))(
  'the logs of %s name it first',
  async (id, {provocations: [first]}) => {
    const logs = await provoke(first, RELEASE, BINARIES);
    expect((await causesOf(logs.values(), signatures.troubles[id].other.length === 0))[0]).toBe(id);
  },
);

withBinaries('the logs of a cluster with restarts name nothing', async () => {
  expect(await causesOf((await provoke(HEALTHY_RUNS[0], RELEASE, BINARIES)).values())).toEqual([]);
});

test.each(['19557', '20809', '13937', '9775'])('what the case of %s prints names it', async (id) => {
  const {complaints} = await runOfBug(id);
  expect(await causesOf(complaints.map(({text}) => text))).toContain(id);
});
