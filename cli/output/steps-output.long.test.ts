// The scripts of `upgrade` and `recover` pass ShellCheck, for each manager.
import {spawnSync} from 'node:child_process';
import {readdirSync} from 'node:fs';
import {join} from 'node:path';
import {beforeAll, describe, expect, test} from 'vitest';
import {findWorkflowChecks} from '../../base/testing/outside.ts';
import {answerOf} from '../../commands/recover/answer.ts';
import {outageStateOf} from '../../commands/recover/outage-state.ts';
import {stepsOf as recoverySteps} from '../../commands/recover/plan/instructions.ts';
import {filesOf, happen, outageIn, save} from '../../commands/recover/testing/outages.ts';
import {runbookFor} from '../../commands/upgrade/instructions.ts';
import {UNKNOWN_SITE} from '../../deployment/plan/site.ts';
import {stepsOf} from '../../deployment/steps/steps.ts';
import {writeScript} from './steps-output.ts';

const CHECKS = findWorkflowChecks();
const MANAGERS = [
  UNKNOWN_SITE.manager,
  {kind: 'static-pod', manifest: '/etc/kubernetes/manifests/etcd.yaml'},
  {kind: 'compose', file: '/opt/etcd/compose.yaml', services: ['a', 'b']},
  {kind: 'container', engine: 'docker'},
  {kind: 'stateful-set', name: 'etcd'},
];

/** The analysis of data flow would take several seconds for each script. */
function expectClean(runbooks) {
  const folder = save({});
  const paths = runbooks.map((runbook) => writeScript(runbook, folder).path);
  const options = ['--norc', '--extended-analysis=false'];
  const {status, stdout} = spawnSync(join(CHECKS, 'shellcheck'), [...options, ...paths], {encoding: 'utf8'});
  expect([stdout, status]).toEqual(['', 0]);
}

describe.runIf(CHECKS !== undefined)('ShellCheck', () => {
  const saved = {};
  beforeAll(() =>
    happen({release: '3.5.16'}, async ({cluster, client}) => {
      await client.put('key', 'value');
      for (const member of cluster.members) await member.stop();
      for (const member of cluster.members.slice(0, 2)) saved[member.name] = filesOf(member);
    }),
  );

  test('passes the files that they are made of', () => {
    const folder = join(import.meta.dirname, '../../deployment/plan/shell');
    const files = readdirSync(folder, {recursive: true}).filter((name) => name.endsWith('.sh'));
    expect(files).toContain(join('upgrade', 'lock.sh'));
    const {status, stdout} = spawnSync(join(CHECKS, 'shellcheck'), files, {cwd: folder, encoding: 'utf8'});
    expect([stdout, status]).toEqual(['', 0]);
  });

  test('passes the scripts of upgrade', () => {
    const route = [{release: '3.5.33', emptiesV2: true, urls: true}, {release: '3.6.14'}, {release: '3.5.33'}];
    const runbook = (by, site) => runbookFor(stepsOf(route, {by, flags: {}}), {...UNKNOWN_SITE, ...site});
    const members = [{name: 'm1', clientUrl: 'https://m1:2379'}, {name: 'm2'}];
    expectClean([
      ...MANAGERS.map((manager) => runbook('in-place', {manager, members, tls: {client: {}}, hasAuth: true})),
      ...['replacing', 'restoring'].map((by) => runbook(by, {})),
      runbook('in-place', {halfWay: {way: 'back', members: ['m1']}}),
    ]);
  });

  test.each([
    ['replace', MANAGERS],
    ['force-m1', MANAGERS.slice(-2)],
  ])('passes the scripts of the recovery %s', async (wanted, managers) => {
    const {outage} = await outageIn(save(saved), saved, {wanted});
    const {chosen} = await answerOf(outage, outageStateOf(outage), {wanted, onProgress: () => undefined});
    const deletions = [{key: 'a', rangeEnd: 'b', revision: 5, keyCount: 20}];
    expectClean(
      managers.map((manager) => recoverySteps({...outage, site: {...outage.site, manager}}, chosen, deletions).runbook),
    );
  });
});
