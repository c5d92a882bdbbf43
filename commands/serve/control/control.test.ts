// Commands and scenarios on the cluster of a case: a served one has the same code, but would need minutes of real time.

import {expect, test} from 'vitest';
import {InputError} from '../../../base/input-error.ts';
import {isClientFaultKind} from '../../../cluster/control/faults/fault-settings.ts';
import {FAULT_KINDS, faultOf, kindOf} from '../../../library/run/faults.ts';
import {runCase} from '../../../library/run/simulate.ts';
import {planOf} from '../../../scenarios/run-scenario.ts';
import {newestOf} from '../../../server-core/release/released.ts';
import {Chaos, drawChaos} from './chaos.ts';
import {Control} from './control.ts';
import {faultLine, parseCommand} from './language.ts';
import {ServedMachines} from './machines.ts';
import {routeTo, servableSteps} from './operator-steps.ts';

async function controlled(options, body, checks = []) {
  const run = await runCase(options, async ({cluster, client}) => {
    const served = Object.assign(cluster, {urls: (name) => cluster.port.urls(name), endpoints: []});
    const control = new Control(served, 1, {say() {}, quit() {}});
    const states = () => control.status().members.map(({state}) => state);
    await body({cluster: served, client, control, states, run: (line) => control.execute(line)});
  });
  if (run.failure !== undefined) throw run.failure;
  expect([...new Set(run.findings.map(({check}) => check))]).toEqual(checks);
  return run;
}

const MISTAKES = [
  ['kil leader', "there is no command 'kil'; the nearest is kill"],
  ['constructor', 'there is no command'],
  ['kill', 'write it as: kill WHO [for DURATION]'],
  ['kill m1 m2', 'write it as: kill WHO'],
  ['kill m1 for', 'write it as: kill WHO'],
  ['kill m1 from m2', 'write it as: kill WHO'],
  ['kill m1 for 5', "'5' is not a duration"],
  ['kill m7', "there is no member 'm7'; use m1, m2, m3, leader"],
  ['kill \u001b[2J', "there is no member '\\u001b[2J'"],
  ['partition m1 shap=ring', "partition has no setting 'shap'; the nearest is shape"],
  ['partition m1 shape=round', 'fault partition: shape:'],
  ['failpoint m1', 'fault failpoint: name:'],
  ['start m1', 'm1: not down'],
  ['resume m3', 'm3: not paused'],
  ['restart m1 9.9', '9.9'],
  ['add m4', 'write it as: add [learner]'],
  ['remove all', 'at least one member'],
  ['upgrade 3.4', 'only clusters of 3.6 or newer have a downgrade job'],
  ['upgrade 3.5.16', 'all members have 3.5.16 already'],
  ['{putt: {key: a}}', "there is no verb 'putt'"],
  ['{traffic: {}}', 'would never end'],
];

test('a mistake gets one message, and changes nothing', async () => {
  await controlled({release: '3.5.16'}, async ({run, states, cluster}) => {
    for (const [line, message] of MISTAKES) {
      const error = await run(line).catch((thrown) => thrown);
      expect(error, line).toBeInstanceOf(InputError);
      expect(error.message).toContain(message);
    }
    expect(await run('promote m2')).toBe('m2 is a voter');
    expect([states(), cluster.named]).toEqual([Array(3).fill('serving'), ['m1', 'm2', 'm3']]);
  });
});

test('faults last until their end, a start, or heal', async () => {
  await controlled({}, async ({run, control, states, client}) => {
    const {leader} = control.status();
    expect(await run('kill leader')).toBe(`kill ${leader}`);
    await client.put('a', '1').catch(() => undefined);
    await run(`start ${leader}`);
    expect(await run('power-off all')).toBe('power-off m1,m2,m3');
    // Without a quorum it cannot serve, and the command must not wait for that.
    await run('start m1');
    expect(states()).toEqual(['starting', 'down', 'down']);
    await run('start all');
    await run('pause m1');
    await run('kill m2 for 2s');
    await run('partition m3 from m1 shape=one-way-in');
    expect(states()).toEqual(['paused', 'down', 'serving']);
    await run('sleep 3s');
    expect(control.status().members.map(({faults}) => faults)).toEqual([[], [], ['partition']]);
    await run('stop m1');
    await run('heal');
    expect([states(), control.status().members.flatMap(({faults}) => faults)]).toEqual([Array(3).fill('serving'), []]);
    await run('healthy');
    await run('{put: {key: b, value: "2"}}');
    expect(JSON.parse(await run('{get: {key: b}}')).kvs[0].value).toBe('2');
  });
});

test('an upgrade takes each minor and renames flags, and a downgrade has its job', async () => {
  const flags = {'experimental-compact-hash-check-enabled': true};
  const {journal} = await controlled({release: '3.5.33', flags}, async ({run, cluster}) => {
    expect(await run('upgrade 3.6.14')).toBe('all members have 3.6.14');
    await run('upgrade 3.5.33');
    expect((await cluster.members[0].http('/version')).body).toContain('"etcdcluster":"3.5.0"');
  });
  const starts = journal.flatMap(({input}) =>
    input.do === 'start' && input.member === 'm1' ? input.spec.release : [],
  );
  expect(starts).toEqual(['3.5.33', '3.6.14', '3.5.33']);
  expect(routeTo('3.4.23', '3.6.0')).toEqual([newestOf('3.5'), '3.6.0']);
  await controlled({release: '3.6.14', flags}, async ({run, cluster}) => {
    await run('upgrade 3.7.1');
    expect(cluster.members[0].flags).toEqual({'feature-gates': 'CompactHashCheck=true'});
  });
});

test('an exit in an upgrade is a finding, but not one with a binary that the user has chosen', async () => {
  // docs/upgrades.md: 3.7 cannot read the log of 3.5.
  const upgrade = ({run}) => expect(run('upgrade 3.7.1')).rejects.toThrow('(3.7.1) exited');
  await controlled({release: '3.5.33'}, upgrade, ['panic', 'member-death']);
  await controlled({release: '3.6.14'}, ({run}) => expect(run('restart m1 3.4')).rejects.toThrow('exited'));
});

test('members are added, promoted and removed, also with authentication', async () => {
  await controlled({}, async ({run, control, client, cluster}) => {
    await client.userAdd({name: 'root', password: 'pw'});
    await client.roleAdd({name: 'root'});
    await client.userGrantRole({user: 'root', role: 'root'});
    await client.authEnable();
    cluster.port.recorder.root = undefined; // as if a real client had done it
    await expect(run('login wrong')).rejects.toThrow('authentication failed');
    await run('login pw');
    expect(await run('add learner')).toContain('added m4');
    await run('healthy');
    await run('promote m4');
    await run('move-leader m4');
    await run('remove m1');
    await run('heal');
    expect(control.status()).toMatchObject({leader: 'm4', members: [{name: 'm2'}, {name: 'm3'}, {name: 'm4'}]});
  });
});

test('each printed fault is the command that causes it', () => {
  const faults = [1, 2, 3, 4, 5, 6, 7, 8].flatMap((seed) => planOf('swarm', {seed}).faults);
  expect(new Set(faults.map(({kind}) => kind)).size).toBeGreaterThan(5);
  for (const {atUs, durationUs, target, when, ...fault} of faults) {
    const command = parseCommand(faultLine(kindOf(fault), [{name: 'm1'}], durationUs));
    expect(faultOf(command.fault)).toMatchObject(fault);
  }
});

async function underChaos(choice, seconds) {
  const plan = drawChaos({members: 3, ...choice});
  const lines = [];
  let chaos: Chaos;
  await controlled(plan.release === undefined ? {} : {release: plan.release}, async ({cluster, run}) => {
    chaos = new Chaos(new ServedMachines(cluster), plan, (line) => lines.push(line));
    await cluster.sleep(`${seconds}s`);
    await cluster.eventually(() => chaos.steps !== 'running', {within: '5m'});
    chaos.stop();
    const count = lines.length;
    await run('heal');
    await cluster.sleep('20s');
    expect(lines.length).toBe(count);
    lines.push(cluster.members.map(({name, release}) => `${name} ${release}`).join());
  });
  return {chaos, lines, plan};
}

test('a scenario begins with the faults of its seed, and continues after that plan', async () => {
  const {lines, chaos, plan} = await underChaos({scenario: 'power-loss', seed: 7}, 60);
  const {faults} = planOf('power-loss', {seed: 7, overrides: [{path: 'cluster.memberCount', value: 3}]});
  expect(plan.round(0).faults).toEqual(faults);
  expect(plan.round(1).faults).not.toEqual(faults);
  expect(lines[0]).toMatch(new RegExp(`^${faults[0].kind} m`));
  expect(chaos.faultCount).toBeGreaterThan(faults.length);
});

test('the steps of a scenario are executed', async () => {
  const {lines, chaos} = await underChaos({scenario: 'rolling-upgrade', seed: 1, path: '3.5.33,3.6.14'}, 1);
  expect([chaos.steps, lines.at(-1)]).toEqual(['done', 'm1 3.6.14,m2 3.6.14,m3 3.6.14']);
});

test('what is omitted is said, and a scenario without anything to serve is a mistake', () => {
  const healthy = {kind: 'wait-healthy'};
  const kept = [{kind: 'restart', member: 'm1'}, healthy];
  const later = [{kind: 'stop', member: 'm1'}, {kind: 'force-new-cluster', member: 'm1'}, healthy];
  expect(servableSteps([{kind: 'remove', member: 'm2', refused: 'no'}, {kind: 'compact'}, ...kept, ...later])).toEqual({
    steps: kept,
    omitted: ['steps that etcd must reject', 'the step compact', 'all steps from force-new-cluster on'],
  });
  expect(() => drawChaos({scenario: 'healthy', seed: 1, members: 3})).toThrow('has no faults or steps');
});

test.each([
  ['expire leases', {fault: {kind: 'expire-leases'}, on: 'all'}],
  ['pause client at=lock hold=2s', {fault: {kind: 'pause-client', at: 'lock', hold: '2s'}, on: 'all'}],
  ['cut-connections m2 which=one', {fault: {kind: 'cut-connections', which: 'one'}, on: 'm2'}],
  ['fill-quota for 2s', {fault: {kind: 'fill-quota'}, on: 'all', for: '2s'}],
  ['fail two  leaders, a=b', {verb: 'fail', words: ['two  leaders, a=b']}],
])('a command about the program: %s', (line, command) => {
  expect(parseCommand(line)).toMatchObject(command);
});

test('a fault of the program returns when it has taken effect, fails if it has none, and is no fault of a member', async () => {
  await controlled({}, async ({cluster, client, control, run}) => {
    cluster.driver.perform({do: 'open-gate'});
    await expect(run('expire-leases')).rejects.toThrow('the fault has no effect: the program has no lease');
    await run('fill-quota');
    await expect(client.put('a', '1')).rejects.toThrow('database space exceeded');
    expect(control.status().members.flatMap(({faults}) => faults)).toEqual([]);
  });
});

test.each([1, 3])(
  'each plan of clients for %i members has every short fault of the program, and some a silent member',
  (members) => {
    const {round, notes} = drawChaos({scenario: 'clients', seed: 5, members});
    const others = ['silence-member', 'refuse-streams'];
    const kinds = Object.keys(FAULT_KINDS).filter((kind) => isClientFaultKind(kind) && !others.includes(kind));
    const rounds = Array.from({length: 12}, (_, index) => round(index).faults.map(({kind}) => kind));
    for (const drawn of rounds) expect(drawn).toEqual(expect.arrayContaining(kinds));
    expect(rounds.map((drawn) => drawn.at(-1))).toContain('silence-member');
    // Drawing it would change the plans of the seeds that users have kept.
    expect(rounds.flat()).not.toContain('refuse-streams');
    expect([kinds.length, notes]).toEqual([8, []]);
  },
);
