import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {writeText} from '../../base/host/files.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {CampaignResults} from '../results/campaign-results.ts';
import {readState} from '../state/state.ts';
import {attributeAll, fakeFile, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';

test('a cause without an explanation has its page and a command in a night that does not see it', () => {
  const root = mkdtempSync(join(tmpdir(), 'etcdsim-nights-'));
  onTestFinished(() => rmSync(root, {recursive: true}));
  const stateFolder = join(root, 'state');
  const nightOf = (id: string, fails: boolean) => {
    const past = {build: {sha256: 'ab'.repeat(32), version: '3.4.20'}, change: 'unknown', earlier: []};
    const [spec, out] = [fakeSpec({id, past}), join(root, id)];
    const earlier = {state: readState(stateFolder), stateFolder, accepted: new AcceptedFailures()};
    const results = new CampaignResults({...earlier, out, spec, program: 'etcdsim', failOn: 'regression'});
    for (const line of fakeLines(spec, (seed) => (seed === 1 && fails ? STALE : undefined))) results.add(line);
    attributeAll(results.causes, {cure: undefined, certainty: 'unknown'});
    return {results, out, file: fakeFile(spec)};
  };

  const first = nightOf('night-1', true);
  const [page, record] = ['runs/swarm-1/stale-read.html', 'runs/swarm-1/run.json'];
  writeText(join(first.out, page), 'the page');
  writeText(join(first.out, record), '{}');
  const small = {scenario: 'swarm', seed: 1, plan: {}, releases: [], symptom: symptomOf(STALE)};
  const {causes, waiting} = first.results.causes.found;
  Object.assign([...causes, ...waiting][0], {
    firstPage: {page, record, events: []},
    small: {...small, isReal: true, isSmall: false},
  });
  first.results.record(first.file);
  rmSync(first.out, {recursive: true});

  const {results, out, file} = nightOf('night-2', false);
  const [cause] = results.report(file).causes;
  expect([cause.isUnseen, readFileSync(join(out, cause.page), 'utf8')]).toEqual([true, 'the page']);
  expect(cause.command).toBe(`etcdsim replay ${out}/runs/earlier-stale-read/run.json`);
});
