// The printed plan, followed with bash on real members with TLS and users, also by an operator who makes mistakes.
import {copyFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../../base/testing/outside.ts';
import {reservePorts} from '../../../cluster/real/free-ports.ts';
import {flagsOfConfigs} from '../../../deployment/config/on-route.ts';
import {configsOf} from '../../../deployment/config/read-config.ts';
import {siteOf} from '../../../deployment/plan/site-of.ts';
import {stepsOf} from '../../../deployment/steps/steps.ts';
import {planParts} from '../instructions.ts';
import {PASSWORD, PodOperator, realPods} from './testing/real-pods.ts';

const BINARIES = new Map([...findRealBinaries(), ...findCurrentBinaries()]);
const HAS_BINARIES = ['3.4.23', '3.5.16', '3.6.18'].every((release) => BINARIES.has(release));
/** The first wait uses up its time. */
const IMPATIENT = 'sleep() { SECONDS=$((SECONDS + 300)); }';

async function clusterFor(route, {size = 1, by = 'in-place', hasHttpUrl = false} = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-plan-'));
  const {ports, release} = await reservePorts(2 * size + 1);
  const http = `https://127.0.0.1:${ports.at(-1)}`;
  const [{release: first}] = route;
  const more = hasHttpUrl ? {'listen-client-http-urls': http} : {};
  const pods = realPods(folder, first, ports.slice(0, -1), (one) => BINARIES.get(one), more);
  const close = async () => {
    await pods.stop();
    release();
    rmSync(folder, {recursive: true});
  };
  await pods.enableAuth(BINARIES.get(first));
  const configs = configsOf([{path: 'etcd.yaml', form: 'static-pod', text: pods.manifests[0]}]);
  const {flags} = flagsOfConfigs(configs, [first]);
  const site = siteOf({upgrade: {flags}, configs, facts: {sources: [], cannotShow: [], hasAuth: true}});
  const tools = BINARIES.get(by === 'restoring' ? route[1].release : first);
  const operator = new PodOperator(planParts(stepsOf(route, {by, flags}), site), pods, tools);
  return {operator, machines: pods.machines, http, close};
}

const isParked = ({home}) => !existsSync(join(home, 'manifests/etcd.yaml'));

// Each cluster has its own folder and ports, and mostly waits for its members, so all run at once.
describe.runIf(HAS_BINARIES).concurrent('one static pod', () => {
  test('it is started as often as the steps say, with the flags of the diffs, and its backup is restored', async ({
    onTestFinished,
  }) => {
    const route = [{release: '3.4.23', snapshot: true, urls: true}, {release: '3.5.16'}];
    const {operator, machines, close} = await clusterFor(route);
    onTestFinished(close);
    const [machine] = machines;
    const {starts, home} = machine;
    let output = '';
    for (const part of [2, 3, 4, 5]) output += await operator.follow(part);
    await expect(operator.follow(6)).rejects.toThrow('STOP: too late: the cluster version is 3.5');
    // The upgrade has written keys.
    for (const step of ['7.1', '7.2'])
      await expect(operator.run(machine, [operator.step(step)])).rejects.toThrow(
        /STOP: the backup has revision 2, and cp1 has \d\d.*discard_writes=yes/s,
      );
    expect(isParked(machine)).toBe(false);
    await operator.run(machine, ['stop_member']);
    await expect(operator.run(machine, [operator.step('7.3')])).rejects.toThrow('STOP: the backup has revision 2');
    output += await operator.follow(7, ['discard_writes=yes']);
    await operator.run(machine, ['etcdctl put after restore']);
    expect(await operator.follow(7, ['discard_writes=yes'])).toContain('already has this backup');
    expect(await operator.run(machine, ['etcdctl get after'])).toContain('after\nrestore');

    expect(starts).toEqual([
      '3.4.23 --snapshot-count=10000',
      '3.4.23 --snapshot-count=10',
      '3.5.16 --snapshot-count=10000',
      '3.4.23 --snapshot-count=10000',
    ]);
    expect(readdirSync(join(home, 'manifests'))).toEqual(['etcd.yaml']);
    const work = readdirSync(join(home, 'data')).find((name) => name.startsWith('restore-'));
    expect(readdirSync(join(home, 'data', work, 'old/member/snap')).some((file) => file.endsWith('.snap'))).toBe(true);
    expect(output).not.toContain(PASSWORD);
  });

  test('a member that comes back without its data ends the plan, also if the turn is repeated', async ({
    onTestFinished,
  }) => {
    const {operator, machines, close} = await clusterFor([{release: '3.5.16', again: true}]);
    onTestFinished(close);
    await operator.follow(2);
    const lose = 'stop_member && mv data/member lost && start_member';
    await operator.run(machines[0], [lose, 'unset ETCDCTL_USER', 'within health healthy']);
    await expect(operator.follow(3)).rejects.toThrow(/STOP: .* were \d+ \d+ 2, and are \d+ \d+ 1\./);
  });

  test('the cluster version is read from --listen-client-http-urls, and step 1 rejects a URL for gRPC', async ({
    onTestFinished,
  }) => {
    const {operator, machines, http, close} = await clusterFor([{release: '3.5.16'}, {release: '3.6.18'}], {
      hasHttpUrl: true,
    });
    onTestFinished(close);
    const ask = (url) =>
      operator.paste(machines[0], [`${operator.step('1')} && has_cluster_version 3.5`], PASSWORD, (line) =>
        line.replace('<HTTP-URLS>', url),
      );
    expect(await ask(http)).toMatchObject({code: 0});
    expect(await ask("''")).toMatchObject({code: 1, output: expect.stringContaining('does not answer /version')});
  });

  test('the keys of the v2 API are saved and then deleted, and a second paste keeps the first file', async ({
    onTestFinished,
  }) => {
    const {operator, machines, close} = await clusterFor([{release: '3.5.16', emptiesV2: true}]);
    onTestFinished(close);
    const [machine] = machines;
    await operator.run(machine, [operator.step('2.3'), ...operator.around('3.1'), 'v2 set "/a b/c" kept']);
    const deletion = operator.around('3.3');
    await operator.run(machine, [...deletion, ...deletion, 'left=$(v2 ls /) && [ ! "$left" ]']);
    expect(readFileSync(join(machine.home, 'v2-keys.json.~1~'), 'utf8')).toContain('"value":"kept"');
  });

  test('--by restoring brings a snapshot to a newer release, and continues after an interrupted swap', async ({
    onTestFinished,
  }) => {
    const {operator, machines, close} = await clusterFor([{release: '3.5.16'}, {release: '3.6.18'}], {by: 'restoring'});
    onTestFinished(close);
    const [machine] = machines;
    await operator.run(machine, ['etcdctl snapshot save backup.db', 'etcdctl member list >backup.members']);
    await operator.run(machine, [operator.step('2.1'), operator.step('2.2')]);
    const interrupted = ['put_in_place() { exit 130; }', operator.step('2.4')];
    await expect(operator.run(machine, interrupted)).rejects.toThrow();
    expect(existsSync(join(machine.home, 'data/member'))).toBe(false);
    await expect(operator.run(machine, [operator.step('2.5')])).rejects.toThrow('does not have the backup yet');
    await operator.follow(2);
    expect(await operator.run(machine, ['etcdctl get k'])).toContain('k\nv');
    expect(machine.starts.map((start) => start.split(' ')[0])).toEqual(['3.5.16', '3.6.18']);
  });
});

// These tests share one cluster, and each continues where the one before has left it.
describe.runIf(HAS_BINARIES).concurrent('three static pods on their way to 3.6', () => {
  let operator: PodOperator;
  let machines: ReturnType<typeof realPods>['machines'];
  let close: () => Promise<void>;
  const turn = () => [operator.step('1'), operator.step('3.2'), operator.step('3.3')];
  beforeAll(async () => {
    ({operator, machines, close} = await clusterFor([{release: '3.5.16'}, {release: '3.6.18'}], {size: 3}));
    await operator.follow(2);
  }, 300_000);
  afterAll(() => close());

  test.sequential.each([
    ['a missing tool', 'unset -f crictl', PASSWORD, 'crictl is not on the PATH'],
    ['a wrong password', '', 'wrong', 'the password is wrong'],
    ['a wrong directory', 'dir=$PWD', PASSWORD, 'serves, but not from'],
    ['a full disk', "df() { printf '\\nx 9 8 1\\n'; }", PASSWORD, 'the steps need'],
  ])('after %s, step 1 stops, and so do the steps that are pasted with it', async (_, mistake, typed, message) => {
    const {output} = await operator.paste(machines[0], [mistake, ...turn()], typed);
    expect(output).toContain(message);
    expect(output.match(/STOP: paste step 1 first/g)).toHaveLength(2);
    expect([isParked(machines[0]), machines[0].starts.length]).toEqual([false, 1]);
  });

  test.sequential('a client that fails later stops no member, and shows no alarm as absent', async () => {
    const [first, ...others] = turn();
    const failing = [IMPATIENT, 'etcdctl() { return 1; }', 'has_no_alarm || echo unknown'];
    const {output} = await operator.paste(machines[0], [first, ...failing, ...others]);
    expect(output).toMatch(/unknown.*STOP: etcdctl cannot talk.*STOP: step 3\.2 has not ended\. Paste it again/s);
    expect([isParked(machines[0]), machines[0].starts.length]).toEqual([false, 1]);
  });

  test.sequential('a member is not stopped while another is down, or is missing from all=', async () => {
    const [one, , down] = machines;
    await operator.run(down, ['stop_member']);
    for (const [before, reason] of [
      [[], 'unhealthy'],
      [[`all=\${all%,*}`], 'one URL for each of the 3 members'],
    ]) {
      const quick = 'ETCDCTL_DIAL_TIMEOUT=3s ETCDCTL_COMMAND_TIMEOUT=3s';
      const {output} = await operator.paste(one, [turn()[0], IMPATIENT, quick, ...before, turn()[1]]);
      expect(output).toMatch(/Waiting for the other members.*The log of cp1: .*STOP: waited 5 minutes/s);
      expect(output).toContain(reason);
      expect(isParked(one)).toBe(false);
    }
    await operator.run(down, ['start_changed', 'within health on_each healthy']);
  });

  test.sequential('a turn can be repeated, notices a forgotten change, and keeps the first copy of the manifest', async () => {
    const [machine] = machines;
    const [stop, edit, start] = operator.around('3.2');
    await expect(operator.run(machine, [stop, stop, start])).rejects.toThrow('runs "3.5.16", not 3.6.18');
    await operator.run(machine, [stop, edit]);
    await operator.run(machine, [stop, start, start]);
    expect(readFileSync(join(machine.home, 'etcd.yaml.3.5.16'), 'utf8')).toContain('etcd:3.5.16-0');
    const backup = readFileSync(join(machine.home, 'backup.db'));
    await operator.run(machine, ['etcdctl put later 1', operator.step('2.2')]);
    expect(readFileSync(join(machine.home, 'backup.db')).equals(backup)).toBe(true);
  });

  test.sequential('a rollback needs to know the cluster version', async () => {
    const [machine] = machines;
    await expect(operator.run(machine, ['curl() { return 22; }', operator.step('4.1')])).rejects.toThrow(
      'is not known',
    );
    expect(isParked(machine)).toBe(false);
    await operator.run(machine, [operator.step('4.1'), operator.step('4.2')]);
    expect(machine.starts.at(-1)).toMatch(/^3\.5\.16/);
  });

  test.sequential('a restore replaces no data while another member runs', async () => {
    const [machine, other] = machines;
    for (const name of ['backup.db', 'backup.members']) copyFileSync(join(machine.home, name), join(other.home, name));
    const steps = ['discard_writes=yes', operator.step('5.2'), operator.step('5.3')];
    await expect(operator.run(other, steps)).rejects.toThrow('a member still runs at');
    expect(readdirSync(join(other.home, 'data'))).toEqual(['member']);
  });
});
