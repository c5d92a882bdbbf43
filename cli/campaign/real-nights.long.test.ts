// Two short nights of `all` on the newest binary, as a public repository runs them: the template, the installed package and a secret.
// They can meet problems of etcd that are not public. So no test expects a cause, and none may print one if it fails.
import {existsSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findCurrentBinaries, findNpms} from '../../base/testing/outside.ts';
import {findBuildWithDriver} from '../../cluster/engines/binary/driver/testing/with-driver.ts';
import {readFound} from '../../runs/causes/found.ts';
import {readManifest} from '../../runs/output/manifest.ts';
import {readKeptBuilds} from '../../runs/state/kept-builds.ts';
import {readState} from '../../runs/state/state.ts';
import {readStoredPlans} from '../../runs/state/stored-plans.ts';
import {resultsIn} from '../testing/campaigns.ts';
import {CiSystem} from '../testing/ci-system.ts';
import {FIXED_SECRET} from '../testing/fixed-secret.ts';

const npm = [...findNpms().values()].at(-1);
const build = await findBuildWithDriver('3.7.5');
const older = findCurrentBinaries().get('3.6.18');

/** How far a night gets depends on the machine. So a campaign without a time limit first gives the state a cause and a plan. */
const BEGINNING = 'wrong.case.yaml healthy --for 100ms --members 1 --seeds 1..1';
const WRONG_CASE = 'title: wrong\ncluster: {members: 1}\nsteps:\n  - {get: {key: a}, expect: {count: 1}}\n';
const isOfCase = ({name}) => name.startsWith('case-wrong');

describe.runIf(npm && build && older)('the template for a binary', () => {
  let ci: CiSystem | undefined;
  const jobs = [];
  beforeAll(async () => {
    const variables = {BUILD: `mkdir bin && cp '${dirname(build.file)}'/* bin/`, OLDER: join(older, 'etcd')};
    ci = new CiSystem({npm, variables, repository: {'wrong.case.yaml': WRONG_CASE}});
    const night = {SCENARIOS: 'all', TIME: '60s'};
    for (const [id, own] of [{SCENARIOS: BEGINNING}, night, night].entries()) {
      const {status, folder} = await ci.github('github-binary.yml', 'campaign', {
        id,
        secret: FIXED_SECRET,
        variables: own,
      });
      jobs.push({status, out: join(folder, 'report'), state: join(folder, '.etcdsim')});
    }
  });
  afterAll(() => ci?.remove());

  test.each([1, 2])('night %i ends at its time, after runs of the search, and etcdsim fails in none', (id) => {
    const {status, out} = jobs[id];
    const {ended, selfCheck, spec} = readManifest(out);
    const lines = resultsIn(out);
    expect([0, 1, 3]).toContain(status);
    expect([ended, selfCheck.isFound, spec.secrecy.secret !== undefined]).toEqual(['time', true, true]);
    expect(lines.some(({run}) => run.startsWith('search/'))).toBe(true);
    expect(lines.filter(({verdict}) => verdict === 'error').length).toBe(0);
    expect(['index.html', 'junit.xml', 'summary.md'].filter((name) => !existsSync(join(out, name)))).toEqual([]);
  });

  test.each([1, 2])('night %i has the explanation of the known cause, and each page that it names', (id) => {
    const {out} = jobs[id];
    const {causes, standing = []} = readFound(out);
    const all = [...causes, ...standing];
    const pages = all.flatMap(({explanation, firstPage}) =>
      explanation === undefined ? (firstPage?.page ?? []) : join(explanation.folder, 'index.html'),
    );
    expect(all.some((cause) => isOfCase(cause) && cause.explanation !== undefined)).toBe(true);
    expect(pages.filter((page) => !existsSync(join(out, page))).length).toBe(0);
  });

  test('the state keeps the causes, the plans and the build', () => {
    const [, first, second] = jobs.map(({state}) => readState(state));
    const {state} = jobs[2];
    expect(second.nights.map(({id}) => id)).toEqual(['0', '1', '2']);
    const names = second.causes.flatMap(({name, formerNames}) => [name, ...formerNames]);
    expect([first.causes.some(isOfCase), first.causes.every(({name}) => names.includes(name))]).toEqual([true, true]);
    expect(readKeptBuilds(state).map(({build: {sha256}, night}) => [sha256, night])).toEqual([[build.sha256, '0']]);
    expect(readStoredPlans(state).length).toBeGreaterThan(0);
  });
});
