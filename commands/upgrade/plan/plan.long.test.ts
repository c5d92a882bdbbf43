// The printed plan, followed with bash on a real member with TLS and users.
import {mkdtempSync, readdirSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import {reservePorts} from '../../../cluster/real/free-ports.ts';
import {flagsOfConfigs} from '../../../deployment/config/on-route.ts';
import {configsOf} from '../../../deployment/config/read-config.ts';
import {siteOf} from '../../../deployment/plan/site-of.ts';
import {stepsOf} from '../../../deployment/steps/steps.ts';
import {planLines} from '../instructions.ts';
import {follow, PASSWORD, realPods} from './testing/real-pods.ts';

const BINARIES = findRealBinaries();

test.runIf(BINARIES.has('3.4.23') && BINARIES.has('3.5.16'))(
  'a static pod is started as often as the steps say, with the flags of the diffs, and its backup is restored',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-plan-'));
    const {ports, release} = await reservePorts(2);
    const pods = realPods(folder, '3.4.23', [...ports], (one) => BINARIES.get(one) ?? '');
    onTestFinished(async () => {
      await pods.stop();
      release();
      rmSync(folder, {recursive: true});
    });
    const tools = BINARIES.get('3.4.23') ?? '';
    await pods.enableAuth(tools);
    const configs = configsOf([{path: 'etcd.yaml', form: 'static-pod', text: pods.manifests[0]}]);
    const {flags} = flagsOfConfigs(configs, ['3.4.23']);
    const steps = stepsOf([{release: '3.4.23', snapshot: true, urls: true}, {release: '3.5.16'}], {
      by: 'in-place',
      flags,
    });
    const plan = planLines(
      steps,
      siteOf({upgrade: {flags}, configs, facts: {sources: [], cannotShow: [], hasAuth: true}}),
    );
    const [rollbackAt, restoreAt] = ['roll back', 'restore'].map((verb) =>
      plan.findIndex((line) => line.includes(`Only to ${verb}`)),
    );
    const output = await follow(plan.toSpliced(rollbackAt, restoreAt - rollbackAt), pods, tools);
    const [{starts, home}] = pods.machines;
    expect(starts).toEqual([
      '3.4.23 --snapshot-count=10000',
      '3.4.23 --snapshot-count=10',
      '3.5.16 --snapshot-count=10000',
      '3.4.23 --snapshot-count=10000',
    ]);
    expect(readdirSync(join(home, 'manifests'))).toEqual(['etcd.yaml']);
    expect(readFileSync(join(home, 'etcd.yaml.3.4.23'), 'utf8')).toContain('etcd:3.4.23-0');
    expect(readdirSync(join(home, 'data/member.old/snap')).some((file) => file.endsWith('.snap'))).toBe(true);
    expect(output).toContain('"etcdcluster":"3.5.0"');
    expect(output).not.toContain(PASSWORD);
  },
);
