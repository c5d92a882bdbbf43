// The steps of an upgrade: what is printed is what is executed.
import {expect, test} from 'vitest';
import {planLines} from '../../commands/upgrade/plan/testing/plan-lines.ts';
import {runCase} from '../../library/run/simulate.ts';
import {Clients} from './clients.ts';
import {Executor} from './execute.ts';
import {flagsOnRoute} from './flags.ts';
import {usualIn} from './setting.ts';
import {stepsOf} from './steps.ts';
import {failureOf} from './walk.ts';

const linesOf = (route, options) => planLines(stepsOf(route, options));

/** What an operator does who follows the text, with the binary and the flags of each start. `flags`: those of the members now. */
function followed(lines: string[], memberCount: number, first: string, flags: string[]): string[] {
  const machines = Array.from({length: memberCount}, () => ({release: first, flags: new Set(flags)}));
  const blocks = lines
    .join('\n')
    .split('You are done')[0]
    .split(/^2\. /m)[1]
    .split(/\n(?! {4})/);
  return blocks.flatMap((block) => {
    const [head, ...commands] = block.split('\n').map((line) => line.trim().replace(/( &&|; end)$/, ''));
    if (/^On each member's machine/.test(head)) return [];
    return (head.startsWith('For each member') ? machines : [machines[0]]).flatMap((machine) =>
      commands.flatMap((line, i) => {
        // A removed member exits by itself. The stop only keeps its manager from starting it again.
        if (commands[i - 1]?.includes('remove_old')) return [];
        const started = () => `start ${machine.release} ${[...machine.flags].sort()}`;
        const [, release] = /^# (?:replace the binary by|prepare a new machine with) etcd ([\d.]+)/.exec(line) ?? [];
        const [, added] = /^# add --(\S+)/.exec(line) ?? [];
        const [, removed] = /^# (?:change its flags: )?remove --(\S+)/.exec(line) ?? [];
        const [, count] = /write_keys \S+ (\d+)/.exec(line) ?? [];
        machine.release = release ?? machine.release;
        if (added !== undefined) machine.flags.add(added);
        machine.flags.delete(removed);
        if (count !== undefined) return Array(Number(count)).fill('put');
        if (/^(start_member|start_changed|# start etcd)/.test(line)) return [started()];
        if (line.includes('lists_members')) return machines.map(() => 'list');
        if (line.includes('has_cluster_version')) return ['http', 'wait-healthy'];
        if (line.startsWith('#') || ONLY_READS.test(line)) return [];
        const [, action] = ACTIONS.find(([pattern]) => pattern.test(line)) ?? [];
        return [action ?? `unknown: ${line}`];
      }),
    );
  });
}

/** Guards, and what shows or notes a state. They are not simulated. */
const ONLY_READS =
  /^(begin|sleep|new_name=|starts_from|and |leaves|may_restart|unlock|end_turn|note_log|name_leader|save_backup|secure_backup|\w+_dependents|show_cluster|has_release)|-w table|runs_release|came_back_with|the member to be healthy|its state|others_serve|a comparison/;

const ACTIONS = [
  [/stop_member/, 'stop'],
  [/on_each healthy/, 'wait-serving'],
  [/has_storage_version/, 'wait-downgrade-ready'],
  [/has_no_alarm/, 'Alarm'],
  [/downgrade validate/, 'validate'],
  [/downgrade enable/, 'enable'],
  [/add_new/, 'add'],
  [/remove_old/, 'remove'],
  [/rewrite_peer_url/, 'update'],
  [/move_leader/, 'move-leader'],
  [/etcdctl del/, 'DeleteRange'],
] as const;

/** The same from the journal, which has everything that was done to the cluster. */
function journalled({input}): string[] {
  switch (input.do) {
    case 'start': {
      const {release, flags} = input.spec;
      const own = Object.entries(flags).flatMap(([key, value]) => {
        const [scope, name] = key.split(':');
        if (!`${release}.`.startsWith(`${scope}.`)) return [];
        return [value === 'true' ? name : `${name}=${value}`];
      });
      // A flag for the minor and the same for its patch are one on the command line.
      return [`start ${release} ${[...new Set(own)].sort()}`];
    }
    case 'signal':
      // SIGKILL ends a removed member that has not noticed it.
      return input.signal === 'SIGTERM' ? ['stop'] : [];
    case 'change-member':
      return [input.change.kind];
    case 'downgrade':
      return [input.request.action];
    case 'call':
      return [input.method.replace(/.*\//, '').replace('Put', 'put').replace('MemberList', 'list')];
    // They only find names and ids for the next command.
    case 'open-client':
    case 'add-machine':
    case 'find-leader':
    case 'list-members':
      return [];
    default:
      return [input.do];
  }
}

test.each([
  ['3.5.33 3.6.14', 'in-place', 3, {flags: {'enable-v2': 'true'}}],
  ['3.5.33 3.6.14 3.7.1', 'in-place', 3, {on: {again: true, snapshot: true, urls: true}}],
  ['3.7.1 3.6.14 3.5.33 3.4.45', 'in-place', 3, {}],
  ['3.2.32 3.3.27', 'replacing', 3, {}],
  ['3.4.45 3.5.33', 'replacing', 1, {}],
])(
  '%s, %s, %i members: the journal has what the plan prints, and nothing else',
  async (path, by, members, {flags = {}, on = {}}) => {
    const releases = path.split(' ');
    const route = releases.map((release, i) => ({release, ...(i === 1 ? on : {})}));
    const sections = stepsOf(route, {by, flags});
    let done: string[] = [];
    const options = {members, release: releases[0], flags: flagsOnRoute(releases, flags, false)};
    const {failure} = await runCase(options, async ({cluster}) => {
      const {journal} = cluster.driver;
      const {length} = journal;
      const executor = new Executor(cluster, new Clients(cluster, 'plain'), flags);
      for (const {steps} of sections) await executor.execute(steps);
      done = journal.slice(length).flatMap(journalled);
    });
    expect(failure).toBeUndefined();
    // A check is repeated until it passes.
    const once = (actions: string[]) =>
      actions.filter((one, i) => !['list', 'http'].includes(one) || actions[i - 1] !== one);
    expect(once(done)).toEqual(once(followed(planLines(sections), members, releases[0], Object.keys(flags))));
  },
);

test('a failure has its rule and fields', async () => {
  const route = [{release: '3.5.33'}, {release: '3.6.14'}];
  const setting = {...usualIn({}), members: '1', writes: 'few'};
  const failure = await failureOf({route, setting, by: 'in-place', flags: {'enable-v2': 'true'}, keepsFlags: true});
  const error = 'flag provided but not defined: -enable-v2';
  expect(failure).toMatchObject({
    rule: 'member-exited',
    member: 'm1',
    error,
    exit: {release: '3.6.14', message: error},
  });
});

test('all members of 0.4 stop before one of 2.0 starts, and only a backup leads back', () => {
  const [, move] = stepsOf([{release: '0.4.9'}, {release: '2.0.13'}], {by: 'in-place', flags: {}});
  expect(move.steps[0].steps).toEqual([{kind: 'stop'}]);
  expect(move.waysBack).toEqual([{kind: 'restore-backup'}]);
});

test('the plan of a downgrade announces it, and waits for the storage version', () => {
  const text = linesOf([{release: '3.6.14'}, {release: '3.5.33'}], {by: 'in-place', flags: {}}).join('\n');
  expect(text.indexOf('downgrade enable 3.5')).toBeGreaterThan(0);
  expect(text).toMatch(/has_storage_version 3\.5.*stop_member/s);
});

test('the plan names the flags to change, and not the past of the cluster', () => {
  const route = ['3.4.23', '3.5.16', '3.6.14'].map((release) => ({release}));
  const lines = linesOf(route, {by: 'in-place', flags: {'enable-v2': 'true'}, now: '3.5.16'});
  expect(lines.join('\n')).not.toContain('3.4.23');
  const binary = lines.indexOf('    # replace the binary by etcd 3.6.14');
  expect(lines[binary + 1]).toBe('    # change its flags: remove --enable-v2');
  expect(lines.join('\n')).toContain('by etcd 3.5.16\n    # put back the flags that it had before');
});

test('the plan contains what was found to help', () => {
  const route = [{release: '3.5.33'}, {release: '3.6.14', again: true, snapshot: true, urls: true}, {release: '3.7.1'}];
  const text = linesOf(route, {by: 'replacing', flags: {}}).join('\n');
  const order = ['restart every member once more', 'every member takes a snapshot', 'the addresses', '3.6.14 -> 3.7.1'];
  expect(order.map((part) => text.indexOf(part))).toEqual(
    order.map((part) => text.indexOf(part)).toSorted((a, b) => a - b),
  );
  expect(text).toMatch(/new_name=<NEW-NAME>.* add_new.*on_new move_leader.*on_new remove_old/s);
});

test('with new machines, no line needs a client URL that the list of a new member can lack', () => {
  const lines = linesOf([{release: '3.5.16'}, {release: '3.6.14'}], {by: 'replacing', flags: {}});
  expect(lines.join('\n').split('You are done')[0]).not.toContain('lists_members ://');
});

test('the plan has no step that was not simulated, and no way back of another release', () => {
  const plan = (from, to) => linesOf([{release: from}, {release: to}], {by: 'replacing', flags: {}}).join('\n');
  expect(plan('3.2.32', '3.3.27')).not.toMatch(/learner|promote|move-leader|3\.4\.32/);
  expect(plan('3.4.45', '3.5.33')).not.toMatch(/learner|promote/);
  expect(plan('3.4.45', '3.5.33')).toMatch(/3\.4\.32.*move_leader/s);
});

test('a member that has moved to another machine is judged by the release that it runs there', async () => {
  const route = [{release: '3.5.19'}, {release: '3.5.33', again: true}, {release: '3.6.14'}];
  const setting = {...usualIn({}), members: '1', past: 'moved-member'};
  expect(await failureOf({route, setting, by: 'in-place', flags: {}}, {seed: 4})).toBeUndefined();
});
