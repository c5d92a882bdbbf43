// The script of a plan on real members with TLS and users, also by an operator who makes mistakes.

import {
  closeSync,
  copyFileSync,
  existsSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../../base/testing/outside.ts';
import {isFullSweep, sampled} from '../../../base/testing/sample.ts';
import {reservePorts} from '../../../cluster/engines/real/free-ports.ts';
import {flagsOfConfigs} from '../../../deployment/config/on-route.ts';
import {configsOf} from '../../../deployment/config/read-config.ts';
import {word} from '../../../deployment/plan/lines.ts';
import type {HalfWay} from '../../../deployment/plan/site.ts';
import {siteOf} from '../../../deployment/plan/site-of.ts';
import {stepsOf} from '../../../deployment/steps/steps.ts';
import {runbookFor} from '../instructions.ts';
import {PASSWORD, PodOperator, realPods} from './testing/real-pods.ts';

const BINARIES = new Map([...findRealBinaries(), ...findCurrentBinaries()]);
const HAS_BINARIES = ['3.4.23', '3.5.16', '3.6.18', '3.7.5'].every((release) => BINARIES.has(release));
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
  const real = BINARIES.get(by === 'restoring' ? route[1].release : first);
  // Step 1 asks for an etcdutl that can check the v2 store, and only a later patch of 3.5 has one.
  const etcdutl = `#!/bin/sh\n[ "$1" = check ] && echo v2store || exec '${real}/etcdutl' "$@"\n`;
  if (first === '3.5.16') writeFileSync(join(folder, 'etcdutl'), etcdutl, {mode: 0o755});
  const tools = `${folder}:${real}`;
  const operatorFor = (text, halfWay) => {
    const configs = configsOf([{path: 'etcd.yaml', form: 'static-pod', text}]);
    const {flags} = flagsOfConfigs(configs, [first]);
    const site = siteOf({upgrade: {flags}, configs, halfWay, facts: {sources: [], cannotShow: [], hasAuth: true}});
    return new PodOperator(runbookFor(stepsOf(route, {by, flags}), site), pods.machines, tools);
  };
  return {operator: operatorFor(pods.manifests[0]), operatorFor, machines: pods.machines, http, close};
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
    for (const part of [1, 2, 3, 4, 5]) output += await operator.follow(part);
    await expect(operator.follow(6)).rejects.toThrow('STOP: too late: the cluster version is 3.5');
    // The upgrade has written keys of its own.
    await operator.run(machine, '7.1');
    await operator.call(machine, 'etcdctl put k newer');
    const refusal = /STOP: the backup has revision \d, and cp1 has \d\d.*discard_writes=yes/s;
    for (const step of ['7.1', '7.2']) {
      await expect(operator.run(machine, step)).rejects.toThrow(refusal);
      if (step === '7.1') await operator.run(machine, '7.1 discard_writes=yes');
    }
    expect(isParked(machine)).toBe(false);
    await operator.run(machine, '7.2 discard_writes=yes');
    await expect(operator.run(machine, '7.3 failed=leave')).rejects.toThrow('STOP: the backup has revision');
    output += await operator.follow(7, 'discard_writes=yes');
    await operator.call(machine, 'etcdctl put after restore');
    expect(await operator.follow(7, 'discard_writes=yes')).toContain('already has this backup');
    expect(await operator.call(machine, 'etcdctl get after')).toContain('after\nrestore');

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

  test.runIf(isFullSweep)(
    'a backup of another cluster is neither kept nor restored, unless the operator wants that',
    async ({onTestFinished}) => {
      const route = [{release: '3.4.23'}, {release: '3.5.16'}];
      const [own, other] = await Promise.all([clusterFor(route), clusterFor(route)]);
      for (const {close} of [own, other]) onTestFinished(close);
      const [{operator}, [machine], [foreign]] = [own, own.machines, other.machines];
      for (const part of [1, 2]) await other.operator.follow(part);
      const bring = (end, name) =>
        copyFileSync(join(foreign.home, `backup-${other.operator.id}.${end}`), join(machine.home, `${name}.${end}`));
      for (const name of ['backup', 'named']) bring('db', name);
      for (const step of ['1', '2.1']) await operator.run(machine, step);
      await expect(operator.run(machine, '2.2 backup=named.db')).rejects.toThrow(
        'STOP: named.db is from another cluster',
      );
      const saved = `backup-${operator.id}.db`;
      expect(await operator.run(machine, `2.2 backup=${saved}`)).toContain(`The backup is ${machine.home}/${saved}`);
      bring('members', 'named');
      await expect(operator.run(machine, '5.1 backup=named.db discard_writes=yes')).rejects.toThrow(
        /STOP: named.db is not from the cluster whose data cp1 has.*other_cluster=yes/s,
      );
      await operator.run(machine, '5.1 other_cluster=yes discard_writes=yes');
      await operator.run(machine, `5.1 backup=${saved} discard_writes=yes`);
      copyFileSync(join(machine.home, 'named.db'), join(machine.home, saved));
      await expect(operator.run(machine, '5.1')).rejects.toThrow('is not the file that was saved');
    },
  );

  test.for(
    sampled(
      [
        ['3.4.23', '3.5.16'],
        ['3.6.18', '3.7.5'],
      ],
      1,
    ),
  )(
    'from %j, a restore asks for consent after each kind of change, also of a member that is down',
    async ([from, to], {onTestFinished}) => {
      const {operator, machines, close} = await clusterFor([{release: from}, {release: to}]);
      onTestFinished(close);
      const [machine] = machines;
      for (const part of [1, 2]) await operator.follow(part);
      await operator.run(machine, '5.1');
      const changes = [
        ['etcdctl role add reader', 'users or roles'],
        ['etcdctl lease grant 900', 'leases'],
        ['etcdctl lease revoke "$(etcdctl lease list | sort | sed -n 2p)"', 'leases'],
        ['etcdctl del k', 'keys'],
      ];
      for (const [at, [change, what]] of changes.entries()) {
        // Before 3.5, only a write of a key stores the index, so a backup seems to lack the leases since then.
        const ask = `backup=${at}.db; etcdctl put k ${at} && save_backup && etcdctl user list && etcdctl alarm list && is_not_newer && echo passes`;
        const stop = at === changes.length - 1 ? 'stop_member' : 'true';
        const {output} = await operator.attempt(machine, '1', {
          after: `${ask} && ${change} && ${stop} && is_not_newer`,
        });
        expect(output).toMatch(new RegExp(`passes.*STOP: the backup .* with a later change of ${what}\\.`, 's'));
      }
    },
  );

  test.runIf(isFullSweep)(
    'next needs the backup, writes nothing before the comparison, and goes on after a start with the old image',
    async ({onTestFinished}) => {
      const {operator, machines, close} = await clusterFor([{release: '3.4.23'}, {release: '3.5.16'}]);
      onTestFinished(close);
      const [machine] = machines;
      await expect(operator.run(machine, 'next', {before: 'have_same_data() { differ so; }'})).rejects.toThrow(
        'differs',
      );
      expect(await operator.call(machine, 'revision_from etcdctl get k')).toMatch(/^2$/m);

      // Each grant takes effect, and the first one seems to fail.
      const before = 'etcdctl() { command etcdctl "$@" && { [ "$2" != grant ] || ! mkdir granted; }; }';
      await operator.run(machine, '2.1', {before});
      for (const step of ['2.2', '2.3']) await operator.run(machine, step);
      expect(await operator.call(machine, 'etcdctl lease list')).toContain('found 1 leases');

      rmSync(join(machine.home, `backup-${operator.id}.db`));
      await expect(operator.run(machine, 'next')).rejects.toThrow(
        /STOP: the backup \S+ or its .members file is missing/,
      );
      expect(isParked(machine)).toBe(false);
      await operator.run(machine, '2.2');

      await expect(operator.run(machine, 'next', {before: 'is_confirmed() { true; }'})).rejects.toThrow('not 3.5.16');
      const edit = 'is_confirmed() { sed -i s/etcd:3.4.23/etcd:3.5.16/ etcd.yaml; }';
      expect(await operator.run(machine, 'next', {before: edit})).toContain('All steps are done');
    },
  );

  test('its replacement is added with the values that the step asks for', async ({onTestFinished}) => {
    const {operator, machines, close} = await clusterFor([{release: '3.4.23'}, {release: '3.5.16'}], {by: 'replacing'});
    const {ports, release} = await reservePorts(2);
    for (const end of [close, release]) onTestFinished(end);
    for (const part of [1, 2]) await operator.follow(part);
    const [peer, client] = ports.map((port) => `https://127.0.0.1:${port}`);
    const values = `new_name=cp2 new_peer=${peer} new_client=${client} all=${client}`;
    expect(await operator.run(machines[0], `3.1 ${values}`)).toContain(`,cp2=${peer}`);
  });

  test.runIf(isFullSweep)(
    'a member that comes back without its data ends the plan, also if the turn is repeated',
    async ({onTestFinished}) => {
      const {operator, machines, close} = await clusterFor([{release: '3.5.16', again: true}]);
      onTestFinished(close);
      for (const part of [1, 2]) await operator.follow(part);
      const lose = 'stop_member && mv data/member lost && start_member';
      await operator.call(machines[0], `${lose} && ETCDCTL_USER= within health healthy`);
      await expect(operator.follow(3)).rejects.toThrow(/STOP: .* were \d+ \d+ [2-9], and are \d+ \d+ 1\./);
    },
  );

  test('the cluster version is read from --listen-client-http-urls, and step 1 rejects a URL for gRPC', async ({
    onTestFinished,
  }) => {
    const {operator, machines, http, close} = await clusterFor([{release: '3.5.16'}, {release: '3.6.18'}], {
      hasHttpUrl: true,
    });
    onTestFinished(close);
    const ask = (url) => operator.attempt(machines[0], `1 http=${url}`, {after: 'has_cluster_version 3.5'});
    expect(await ask(http)).toMatchObject({code: 0});
    expect(await ask('')).toMatchObject({code: 1, output: expect.stringContaining('does not answer /version')});
  });

  test('the keys of the v2 API are saved and then deleted, and a second run keeps the first file', async ({
    onTestFinished,
  }) => {
    const {operator, machines, close} = await clusterFor([{release: '3.5.16', emptiesV2: true}]);
    onTestFinished(close);
    const [machine] = machines;
    for (const step of ['1', '2.1', '2.2', '2.3', '3.1']) await operator.run(machine, step);
    operator.edit(machine, '3.2');
    await operator.run(machine, '3.2', {after: 'v2 set "/a b/c" kept'});
    for (const step of ['3.3', '3.4', '3.3']) await operator.run(machine, step);
    await operator.run(machine, '3.4', {after: 'left=$(v2 ls /) && [ ! "$left" ]'});
    expect(readFileSync(join(machine.home, 'v2-keys.json.~1~'), 'utf8')).toContain('"value":"kept"');
  });

  test('--by restoring brings a snapshot to a newer release, and continues after an interrupted swap', async ({
    onTestFinished,
  }) => {
    const {operator, machines, close} = await clusterFor([{release: '3.5.16'}, {release: '3.6.18'}], {by: 'restoring'});
    onTestFinished(close);
    const [machine] = machines;
    await operator.call(machine, 'etcdctl snapshot save "$backup" && etcdctl member list >"$(members_file)"');
    for (const step of ['2.1', '2.2', '2.3']) await operator.run(machine, step);
    await expect(operator.run(machine, '2.4', {before: 'put_in_place() { exit 130; }'})).rejects.toThrow();
    expect(existsSync(join(machine.home, 'data/member'))).toBe(false);
    await expect(operator.run(machine, '2.5 failed=leave')).rejects.toThrow('the next step on cp1 is 2.4');
    operator.edit(machine, '2.4');
    expect(await operator.run(machine, 'next')).toMatch(/Step 2.4 is done.*Step 2.6 is done.*All steps are done/s);
    expect(await operator.call(machine, 'etcdctl get k')).toContain('k\nv');
    expect(machine.starts.map((start) => start.split(' ')[0])).toEqual(['3.5.16', '3.6.18']);
  });
});

describe.runIf(HAS_BINARIES).concurrent('three static pods whose steps start together', () => {
  test('one step stops its member, and the lock is gone afterwards', async ({onTestFinished}) => {
    const {operator, machines, close} = await clusterFor([{release: '3.4.23'}, {release: '3.5.16'}], {size: 3});
    onTestFinished(close);
    for (const part of [1, 2]) await operator.follow(part);
    // Each has seen healthy peers before any goes on.
    const meet = 'touch "../met-$name"; until [ "$(ls ../met-* | wc -l)" = 3 ]; do command sleep .1; done';
    const hasLost = '[ -e manifests/etcd.yaml ] && [ "$(ls ../*/manifests/etcd.yaml | wc -l)" != 3 ]';
    const sleep = `sleep() { if ${hasLost}; then SECONDS=$((SECONDS + 300)); else command sleep 1; fi; }`;
    const before = `${sleep}; eval "real_$(declare -f lock)"; lock() { ${meet}; real_lock; }`;
    const ends = await Promise.all(machines.map((machine) => operator.attempt(machine, '3.1 order=any', {before})));
    expect(machines.filter(isParked)).toHaveLength(1);
    expect(ends.map(({code}) => code === 0)).toEqual(machines.map(isParked));
    const running = machines.find((machine) => !isParked(machine));
    expect(await operator.call(running, 'etcdctl get etcdsim-upgrade-lock')).not.toContain('etcdsim-upgrade-lock');
  });
});

// These tests share one cluster, and each continues where the one before has left it.
/** Each of these tests continues on the cluster that the one before has left. */
const IN_TURN = {concurrent: false};

describe.runIf(HAS_BINARIES).concurrent('three static pods on their way to 3.6', () => {
  let operator: PodOperator;
  let machines: ReturnType<typeof realPods>['machines'];
  let close: () => Promise<void>;
  let operatorFor: (manifest: string, halfWay: HalfWay) => PodOperator;
  const isUntouched = (machine) => !isParked(machine) && machine.starts.length === 1;
  const manifestOf = ({home}) => readFileSync(join(home, 'manifests/etcd.yaml'), 'utf8');
  beforeAll(async () => {
    const route = [{release: '3.5.16'}, {release: '3.6.18'}];
    ({operator, operatorFor, machines, close} = await clusterFor(route, {size: 3}));
    for (const part of [1, 2]) await operator.follow(part);
    for (const machine of machines) await operator.run(machine, '3.1');
  }, 300_000);
  afterAll(() => close());

  test.each([
    ['a missing tool', '1', {before: 'unset -f crictl'}, 'crictl is not on the PATH'],
    [
      'a missing image',
      '1',
      {before: 'crictl() { [ "$1" != inspecti ]; }'},
      'crictl pull images.example/etcd:3.6.18-0',
    ],
    ['a wrong password', '1', {password: 'wrong'}, 'the password is wrong'],
    ['a wrong directory', '1 dir=.', {}, 'serves, but not from'],
    ["another member's machine", '1 dir=../cp2/data', {}, 'serves, but not from'],
    ['a full disk', '1', {before: "df() { printf '\\nx 9 8 1\\n'; }"}, 'the steps need'],
  ])('after %s, step 1 stops, and so do the later steps', IN_TURN, async (_, step, mistake, message) => {
    await expect(operator.run(machines[0], step, mistake)).rejects.toThrow(message);
    await expect(operator.run(machines[0], '3.2')).rejects.toThrow('STOP: the next step on cp1 is 1');
    expect(isUntouched(machines[0])).toBe(true);
  });

  test('equal members pass the comparison during writes and compactions, and others do not', IN_TURN, async () => {
    const [machine, other] = machines;
    // Each request of the comparison follows a write, and the first one for hashes also a compaction.
    const busy = `etcdctl() {
      local at; at=$(revision_from command etcdctl put busy precious)
      [ "$2" != hashkv ] || ! mkdir compacted || command etcdctl compaction "$at" >&2; command etcdctl "$@"; }`;
    const compact = 'command etcdctl compaction --physical "$(revision_from command etcdctl get k)"';
    const output = await operator.call(machine, `${busy}; within equality have_same_data && ${compact}`);
    expect(output).toContain('Waiting for equality');
    await operator.run(machine, '2.1');

    // The member has mapped its database, so it reads the changed bytes.
    const path = join(other.home, 'data/member/snap/db');
    const replace = (old, text) => {
      const file = openSync(path, 'r+');
      for (const {index} of readFileSync(path, 'latin1').matchAll(old)) writeSync(file, text, index);
      closeSync(file);
    };
    replace(/precious/g, 'spoiled!');
    await expect(operator.run(machine, '2.1')).rejects.toThrow(/STOP: .* other hashes.*etcdsim recover/s);
    for (const one of [machine, other])
      await expect(operator.run(one, '3.2 order=any')).rejects.toThrow('STOP: step 2.1 has not ended on cp1.');
    replace(/spoiled!/g, 'precious');
    const ahead = `revision_from() { [ "$url" = ${other.client} ] && echo 9 || echo 5; }`;
    await expect(operator.run(machine, '2.1', {before: ahead})).rejects.toThrow(/STOP: .* revision 5, after .* had 9/);
    expect(await operator.run(machine, '2.1')).toMatch(/^The leader is cp\d\.$/m);
  });

  test('the leader is not stopped before the others', IN_TURN, async () => {
    // A real leader could change between the question and the step.
    const leads = 'eval "real_$(declare -f field)"; field() { real_field "$(sed s/Leader/MemberID/ <<<"$1")"; }';
    await expect(operator.run(machines[0], '3.2', {before: leads})).rejects.toThrow(
      'cp1 is the leader, and goes last. First take: cp2 cp3',
    );
    expect(isUntouched(machines[0])).toBe(true);
  });

  test('a client that fails later stops no member, and shows no alarm as absent', IN_TURN, async () => {
    const before = `${IMPATIENT}; etcdctl() { return 1; }; has_no_alarm || echo unknown`;
    await expect(operator.run(machines[0], '3.2', {before})).rejects.toThrow(/unknown.*No member answers.*STOP/s);
    await expect(operator.run(machines[0], '3.3')).rejects.toThrow('STOP: the next step on cp1 is 3.2');
    expect(isUntouched(machines[0])).toBe(true);
  });

  test.runIf(isFullSweep)(
    'a member is not stopped while another is down, or is missing from all=',
    IN_TURN,
    async () => {
      const [one, other, down] = machines;
      await operator.call(down, 'stop_member');
      for (const [step, reason] of [
        ['3.2 order=any', 'unhealthy'],
        [`3.2 order=any all=${one.client},${other.client}`, 'one URL for each of the 3 members'],
      ]) {
        const before = `${IMPATIENT}; ETCDCTL_DIAL_TIMEOUT=3s ETCDCTL_COMMAND_TIMEOUT=3s`;
        const {output} = await operator.attempt(one, step, {before});
        expect(output).toMatch(/Waiting for the other members.*The log of cp1\b.*STOP: waited 5 minutes/s);
        expect(output).toContain(reason);
        expect(isParked(one)).toBe(false);
      }
      await operator.call(down, 'start_changed && within health on_each healthy');
    },
  );

  test(
    'a turn can be repeated, notices a forgotten change, and keeps the first copy of the manifest',
    IN_TURN,
    async () => {
      const [machine] = machines;
      const stop = '3.2 order=any';
      await operator.run(machine, stop);
      await expect(operator.run(machine, '3.3')).rejects.toThrow('runs "3.5.16", not 3.6.18');
      // All members are healthy, so only the report of this machine keeps the next one waiting.
      await operator.call(machine, 'within health on_each healthy');
      await expect(operator.run(machines[1], stop, {before: IMPATIENT})).rejects.toThrow(
        'The turn of cp1 has not ended',
      );
      expect(await operator.run(machines[1], 'next')).toContain('Next, on the machine of cp1');
      await operator.run(machine, stop);
      operator.edit(machine, '3.3');
      for (const step of [stop, '3.3', '3.3']) await operator.run(machine, step);
      expect(readFileSync(join(machine.home, `etcd.yaml.3.5.16.${operator.id}`), 'utf8')).toContain('etcd:3.5.16-0');
      const backup = readFileSync(join(machine.home, `backup-${operator.id}.db`));
      await operator.call(machine, 'etcdctl put later 1');
      await expect(operator.run(machine, '2.2')).rejects.toThrow(
        /STOP: step 2.2 is for members that run 3.5, and .*3.6.18/,
      );
      await operator.call(machine, 'save_backup');
      expect(readFileSync(join(machine.home, `backup-${operator.id}.db`)).equals(backup)).toBe(true);
    },
  );

  test.runIf(isFullSweep)(
    'half-way, a new plan moves another member, and a third brings it back while it is down',
    IN_TURN,
    async () => {
      const [moved, next] = machines;
      const on = operatorFor(manifestOf(next), {way: 'on', members: ['cp2', 'cp3']});
      await expect(on.run(moved, '3.2')).rejects.toThrow('step 3.2 is only for cp2 and cp3');
      for (const part of [1, 2]) await on.follow(part);
      await on.run(next, '3.1');
      await expect(on.run(next, '3.2 order=any')).rejects.toThrow('STOP: step 3.1 is not reported by cp3.');
      expect(await on.run(next, 'next')).toContain('Next, on the machine of cp3');
      await on.run(machines[2], '3.1');
      await on.run(next, '3.2 order=any');
      on.edit(next, '3.3');
      await on.run(next, '3.3');
      const back = operatorFor(manifestOf(next), {way: 'back', members: ['cp2']});
      await on.call(next, 'stop_member');
      await back.follow(1);
      // This plan does not know that cp1 has moved too.
      await expect(back.follow(2)).rejects.toThrow(`step 2.3 is for members that run 3.5, and ${moved.client} runs`);
      expect(next.starts.map((start) => start.split(' ')[0])).toEqual(['3.5.16', '3.6.18', '3.5.16']);
    },
  );

  test.runIf(isFullSweep)('a rollback needs to know the cluster version', IN_TURN, async () => {
    const [machine] = machines;
    await expect(operator.run(machine, '4.1', {before: 'curl() { return 22; }'})).rejects.toThrow('is not known');
    expect(isParked(machine)).toBe(false);
    const request = `'{"action":"ACTIVATE","memberID":"1","alarm":"NOSPACE"}'`;
    const curl = 'curl -sS --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY"';
    const login = `${curl} "$client/v3/auth/authenticate" -d ${word(JSON.stringify({name: 'root', password: PASSWORD}))}`;
    const token = `$(${login} | sed 's/.*"token":"//; s/".*//')`;
    await operator.call(machine, `${curl} -H "Authorization: ${token}" "$client/v3/maintenance/alarm" -d ${request}`);
    await expect(operator.run(machine, '4.1')).rejects.toThrow(/STOP: an alarm .*NOSPACE.*alarm disarm.*alarm=ignore/s);
    for (const step of ['4.1', '4.2']) await operator.run(machine, `${step} alarm=ignore`);
    await operator.call(machine, 'etcdctl alarm disarm');
    expect(machine.starts.at(-1)).toMatch(/^3\.5\.16/);
  });

  test('a restore replaces no data while another member runs', IN_TURN, async () => {
    const [machine, other] = machines;
    for (const name of ['db', 'members'].map((end) => `backup-${operator.id}.${end}`))
      copyFileSync(join(machine.home, name), join(other.home, name));
    for (const step of ['5.1', '5.2']) await operator.run(other, `${step} discard_writes=yes`);
    await expect(operator.run(other, '5.3 discard_writes=yes')).rejects.toThrow('a member still runs at');
    expect(readdirSync(join(other.home, 'data'))).toEqual(['member']);
  });
});

describe.runIf(HAS_BINARIES)('the command next', () => {
  const ROUTE = [{release: '3.4.23'}, {release: '3.5.16'}];
  const hasOldImage = ({home}) => readFileSync(join(home, 'etcd.yaml'), 'utf8').includes('3.4.23');

  /** As an operator at a terminal, who edits the manifest when the step asks for that. */
  function next(operator, machine, words = '') {
    const edit = `[ ! -e etcd.yaml ] || sed -i 's/etcd:3.4.23/etcd:3.5.16/' etcd.yaml`;
    return operator.attempt(machine, `next${words}`, {before: `is_confirmed() { ${edit}; }`});
  }

  /** Returns the number of commands. */
  async function followNext(operator, machines, first) {
    for (let [machine, count] = [first, 1]; count <= 12; count++) {
      const {code, output} = await next(operator, machine);
      expect(code, output).toBe(output.includes('All steps are done, on all machines.') ? 0 : 3);
      if (code === 0) return count;
      const [, name] = /^Next, on the machine of (\w+): bash steps.sh next \1$/m.exec(output);
      machine = machines.find((one) => one.name === name);
    }
    throw new Error('next does not end');
  }

  test.concurrent('upgrades three members in eight commands, and waits for the checks of all machines', async ({
    onTestFinished,
  }) => {
    const {operator, machines, close} = await clusterFor(ROUTE, {size: 3});
    onTestFinished(close);
    const [first] = machines;
    expect(await followNext(operator, machines, first)).toBeLessThanOrEqual(8);
    for (const {starts} of machines) expect(starts.map((start) => start.split(' ')[0])).toEqual(['3.4.23', '3.5.16']);
    expect(machines.filter(({home}) => existsSync(join(home, `backup-${operator.id}.db`)))).toHaveLength(1);
    const movedAt = ({home}) => statSync(join(home, 'manifests/etcd.yaml')).mtimeMs;
    const last = machines.reduce((latest, one) => (movedAt(one) > movedAt(latest) ? one : latest));
    expect(machines.filter(({home}) => existsSync(join(home, `backup-${operator.id}-spare.db`)))).toEqual(
      existsSync(join(last.home, `backup-${operator.id}.db`)) ? [] : [last],
    );
    for (const machine of machines) expect((await next(operator, machine)).output).toContain('All steps are done');
    const keys = await operator.call(first, 'etcdctl get --prefix --keys-only etcdsim');
    expect(keys.match(/^etcdsim-.*/gm)).toEqual([`etcdsim-upgrade-${operator.id}/~`]);
    expect(await operator.call(first, 'etcdctl lease list')).toContain('found 1 leases');
    const before = `eval "real_$(declare -f value_in)"; value_in() { real_value_in "$1" "\${2//3.5.16/3.4.23}"; }`;
    await expect(operator.run(first, 'next', {before})).rejects.toThrow('has done step 3.2, but runs "3.4.23"');
  }, 600_000);

  test.runIf(isFullSweep).concurrent(
    'asks for work by hand, also after by_hand=done, and stops after a rollback',
    async ({onTestFinished}) => {
      const {operator, machines, close} = await clusterFor(ROUTE, {size: 3});
      onTestFinished(close);
      const [first, second, third] = machines;
      // The others are not checked yet, however often it is asked.
      for (const _ of [1, 2])
        expect(await operator.run(first, 'next order=any')).toMatch(/^Next, on the machine of cp[23]/m);
      for (const machine of [second, third, second]) await operator.run(machine, 'next');
      expect(machines.filter(isParked)).toEqual([]);
      await expect(operator.run(first, 'next order=any')).rejects.toThrow('STOP: this step needs the work above');
      expect([machines.filter(isParked), hasOldImage(first)]).toEqual([[first], true]);
      // The comparison cannot begin while the member is down, and must not keep it down.
      await expect(operator.run(first, '2.1', {before: IMPATIENT})).rejects.toThrow(`${first.client} does not answer`);
      operator.edit(first, '3.2');
      expect(await operator.run(first, 'next')).toContain('Step 3.2 is done on cp1.');
      await operator.run(first, '3.1');
      expect((await next(operator, first)).output).toContain('Step 3.2 is done on cp1.');

      await expect(operator.run(first, '4.1', {before: 'start_changed() { exit 130; }'})).rejects.toThrow();
      await expect(operator.run(first, 'next')).rejects.toThrow('STOP: step 4.1, which goes back, was begun on cp1.');
      await operator.run(first, '4.1');
      for (const machine of [first, second])
        await expect(operator.run(machine, 'next')).rejects.toThrow(/STOP: \S+ has done step 3.2, but runs "3.4.23"/);
      expect(machines.filter(isParked)).toEqual([]);
    },
    600_000,
  );

  test.runIf(isFullSweep).concurrent(
    'shows what is due, and takes a lone member through turns that change only flags',
    async ({onTestFinished}) => {
      const {operator, machines, close} = await clusterFor([{...ROUTE[0], snapshot: true, urls: true}, ROUTE[1]]);
      onTestFinished(close);
      const [machine] = machines;
      const shown = await operator.show(machine, 'next');
      expect(shown).toMatch(/Step 1: .*save_backup.*stop_member.*has_cluster_version 3\.5.*Those are the last steps/s);
      expect(readdirSync(machine.home).filter((name) => /^(etcdsim|backup)-/.test(name))).toEqual([]);
      for (const _ of ['flags', 'release']) {
        const {output} = await operator.attempt(machine, 'next');
        operator.edit(machine, /needs the work above.*STOP: step (\S+) has not ended/s.exec(output)[1]);
      }
      expect(await operator.run(machine, 'next')).toContain('All steps are done');
      expect(machine.starts).toEqual([
        '3.4.23 --snapshot-count=10000',
        '3.4.23 --snapshot-count=10',
        '3.5.16 --snapshot-count=10000',
      ]);
    },
    600_000,
  );
});
