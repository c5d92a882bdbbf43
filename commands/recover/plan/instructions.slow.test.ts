// The printed steps, pasted into a real bash, with stand-ins for etcd's tools: what they may do, and what stops them.
// cli/recover/recover-steps.long.test.ts has real members, and `upgrade-truth --outages` follows the steps to their end.

import {spawnSync} from 'node:child_process';
import {readdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {beforeAll, describe, expect, test} from 'vitest';
import {SHELL_WIDTH} from '../../../deployment/plan/lines.ts';
import {COMMON_FUNCTIONS} from '../../../deployment/plan/runbook.ts';
import {functionLines} from '../../../deployment/plan/shell/functions.ts';
import type {RecoveryAnswer} from '../../../reports/recover/recovery-answer.ts';
import {answerLines} from '../../../reports/recover/text.ts';
import {answerFor, filesOf, happen, save, without} from '../testing/outages.ts';
import {functionsFor} from './set-up.ts';

const NAME = "it's $(touch hit)\n\u001b[2J";
const [one, three, later] = [{}, {}, {}];

beforeAll(async () => {
  await happen({members: 1, release: '3.5.16', flags: {'snapshot-count': '5'}}, async ({cluster, client}) => {
    const [m1] = cluster.members;
    await m1.restart({flags: {name: NAME}});
    for (let i = 0; i < 8; i++) await client.put(`k${i}`, 'value');
    one.backup = cluster.driver.snapshot((await m1.snapshot()).id);
    await m1.stop();
    one.examined = without(filesOf(m1), '/db');
    await m1.start();
    await client.alarm({action: 'get'});
    one.restarted = without(filesOf(m1), '/db');
    await client.put('later', 'value');
    one.newer = without(filesOf(m1), '/db');
  });
  await happen({release: '3.5.16'}, async ({cluster}) => {
    for (const member of cluster.members) await member.stop();
    const [m1, m2] = cluster.members;
    Object.assign(three, {m1: filesOf(m1), m2: filesOf(m2)});
    await Promise.all([m1.start(), m2.start()]);
    await cluster.eventually(() => m1.client.put('later', 'value'));
    later.m1 = filesOf(m1);
  });
});

const shellOf = (lines) => lines.flatMap(({kind, text}) => (kind === 'shell' ? text : [])).join('\n');

/** The commands of that part for one machine. */
function blockOf({lines}, name) {
  const start = lines.findIndex(({text}) => /^On .*:$/.test(text) && (name === undefined || text.includes(name)));
  const end = lines.findIndex(({kind}, at) => at > start && kind === 'prose');
  return shellOf(lines.slice(start, end < 0 ? undefined : end));
}

/** No stand-in opens a connection. `ports` is what each port answers. */
const STAND_INS = `
  ports=closed; port_state() { echo "$ports"; }
  sleep() { SECONDS=$((SECONDS + 300)); }
  properties=ExecStart=; systemctl() { if [ "$1" = show ]; then echo "$properties"; else echo "systemctl $1" >>calls; fi; }
  journalctl() { echo '{"level":"fatal","msg":"permission denied"}'; }
  etcdctl() { false; }
  etcdutl() { echo 'etcdutl version: 3.5.16'; [ "$2" != restore ] || mkdir -p "$part/data/member/restored"; }`;

/** Each script is one shell. A number is a step. */
function paste({steps}, files, scripts, name) {
  const cwd = save({...files, calls: ''});
  const setUp = `${blockOf(steps[0], name)}\n${blockOf(steps[0], 'each machine')}`.replace('<DATA-DIR>', 'data');
  const outputs = scripts.map((script) => {
    const lines = script.map((line) => (typeof line === 'number' ? blockOf(steps[line], name) : line));
    return spawnSync(
      'bash',
      ['-c', ['exec 2>&1; shopt -s expand_aliases; alias mv=false cp=false', setUp, STAND_INS, ...lines].join('\n')],
      {cwd, encoding: 'utf8'},
    ).stdout;
  });
  const all = readdirSync(cwd, {recursive: true})
    .filter((path) => !path.startsWith('etcdsim-'))
    .sort();
  return {
    output: outputs.join(''),
    all,
    calls: readFileSync(join(cwd, 'calls'), 'utf8').replaceAll('systemctl cat\n', ''),
  };
}

test.each(['replay', `force-${JSON.stringify(NAME).slice(1, -1)}`, 'restore-backup.db'])(
  '%s deletes nothing, is valid bash, and fits a terminal',
  async (name) => {
    const answer = await answerFor({m1: one.examined, 'backup.db': one.backup}, name);
    const script = shellOf(answer.steps.flatMap(({lines}) => lines)).replace('<DATA-DIR>', 'm1');
    expect(script).not.toMatch(/\b(?:rm|rmdir|unlink|truncate|shred)\b/);
    expect(spawnSync('bash', ['-n'], {input: script, encoding: 'utf8'}).stderr).toBe('');
    const lines = answerLines(answer);
    expect(lines.filter((line) => line.length > 120 || /\p{Cc}/u.test(line))).toEqual([]);
    expect(lines.findIndex((line) => line.startsWith('etcd 3.5'))).toBeLessThan(24);
  },
);

describe.runIf(process.platform === 'linux')('a restore', () => {
  let answer: RecoveryAnswer;
  const machine = (data = one.examined) => ({data, 'given.db': one.backup});
  const follow = (files, ...scripts) => paste(answer, files, scripts);
  const hasReplaced = ({all}) => all.includes('data/member/restored');
  const ALL = [1, 2, 3, 4];
  beforeAll(async () => {
    answer = await answerFor({m1: one.examined, 'backup.db': one.backup}, 'restore-backup.db');
  });

  test('begins with a step that changes nothing', () => {
    const {output, all, calls} = follow(machine(), [1]);
    expect(output).toMatch(/^Step 1 is done/);
    expect([all, calls]).toEqual([follow(machine(), []).all, '']);
  });

  test.each([
    ['a tool is missing', 'unset -f etcdutl; PATH=/usr/bin:/bin', 'etcdutl is not on the PATH'],
    ['a tool is of another release', 'etcdutl() { echo "etcdutl version: 3.6.0"; }', 'is not that of etcd 3.5'],
    ['there is no room', 'df() { printf "head\\nfs 9 8 1\\n"; }', 'which has 1'],
    ['the room is not known', 'df() { [ "$1" = --version ]; }', 'step 1 has not ended'],
    ['the lock cannot be tested', 'lock_state() { false; }', 'it is not known whether'],
    ['etcdctl cannot talk to a member that answers', 'ports=open', 'etcdctl cannot talk to'],
    ['the member serves', 'ports=open; etcdctl() { true; }', 'set downtime=yes'],
    [
      'the password is wrong',
      'ports=open ETCDCTL_USER=root:typo; etcdctl() { [ ! "$ETCDCTL_USER" ] || ! echo invalid user ID or password; }',
      'the password is wrong',
    ],
    [
      'a read times out on a member that has a leader',
      'ports=open; etcdctl() { [ "$3" ]; }; timeout() { true; }',
      'a read has failed',
    ],
    ['the WAL cannot be read', 'od() { [ "$1" = --version ]; }', 'step 1 has not ended'],
  ])('stops nothing if %s', (_, mistake, message) => {
    const result = follow(machine(), [mistake, ...ALL]);
    expect(result.output).toContain(message);
    expect(result.output).toMatch(/STOP: the next step on .* is 1, not 4/);
    expect([result.calls, hasReplaced(result)]).toEqual(['', false]);
  });

  test('stops a member that serves only with consent', () => {
    const {calls} = follow(machine(), ['ports=open downtime=yes; etcdctl() { true; }', 1, 2]);
    expect(calls).toBe('systemctl stop\n');
  });

  test('goes on after a restart and a request for the alarms, but not after a write', () => {
    expect(hasReplaced(follow(machine(one.restarted), ALL))).toBe(true);
    const early = follow(machine(one.newer), ALL);
    expect([early.output, early.calls]).toEqual([expect.stringContaining('has data that was not examined'), '']);
    const late = follow({...machine(), newer: one.newer}, [1, 2, 3, 'cp -a newer/member data', 4]);
    expect([late.output, hasReplaced(late)]).toEqual([
      expect.stringContaining('has data that was not examined'),
      false,
    ]);
  });

  test.each([
    ['the backup is another file', 'echo other >given.db', 'is not the file that was examined'],
    ['a member still listens', 'ports=silent', 'a member still runs'],
    ['a machine cannot be reached', 'ports=unreachable', 'it is not known whether a member runs'],
  ])('replaces nothing if %s', (_, mistake, message) => {
    const result = follow(machine(), [1, 2, mistake, 3, 4]);
    expect([result.output, hasReplaced(result)]).toEqual([expect.stringContaining(message), false]);
  });

  test.each(['etcdutl', 'mv', 'chown', 'sync'].flatMap((tool) => [1, 2, 3].map((count) => [tool, count])))(
    'continues in a new shell after call %s %i was interrupted, and does each step once',
    (tool, count) => {
      const real = `declare -F ${tool} >/dev/null && eval "real_$(declare -f ${tool})" || real_${tool}() { command ${tool} "$@"; }`;
      const dying = `${tool}() { real_${tool} "$@" && { [ "$1" = --version ] || ((++calls != ${count})) || exit; }; }`;
      const result = follow(machine(), [1, 2, 3, real, dying, 4], [1, 4, 2, 4]);
      expect(result.output).not.toContain('STOP');
      expect([hasReplaced(result), result.calls]).toEqual([true, 'systemctl stop\n']);
      expect(result.all.filter((path) => /^data\/recovery.*\.wal$/.test(path))).toEqual([
        expect.stringContaining('/old/member/wal/'),
      ]);
      expect(result.all).not.toContain('hit');
    },
  );

  test.runIf(process.getuid?.() === 0)('keeps the owner of the directory if no file names another', () => {
    const {output} = follow(machine(), [
      'owner=root; chown -R 1234 data',
      ...ALL,
      'stat -c "owner %u" data/member/restored',
    ]);
    expect(output).toContain('owner 1234');
  });

  test("shows the member's last error while it waits", () => {
    const {output} = follow(machine(), [...ALL, 5]);
    expect(output).toMatch(/Waiting for .* Not yet: is running.*permission denied.*STOP: waited 5 minutes/s);
  });
});

test.each([
  {kind: 'systemd', unit: 'etcd'},
  {kind: 'static-pod', manifest: '/etc/kubernetes/manifests/etcd.yaml'},
  {kind: 'compose', file: '/opt/etcd/docker-compose.yaml', services: ['etcd']},
  {kind: 'container', engine: 'docker', name: 'etcd'},
  {kind: 'stateful-set', name: 'etcd-cluster', namespace: 'infrastructure'},
])('each function for a $kind fits a terminal, and is valid bash', (manager) => {
  for (const stopsAll of [true, false]) {
    const all = {...COMMON_FUNCTIONS, ...functionsFor(manager, 3, stopsAll, '3.5.16')};
    const lines = functionLines(all, Object.keys(all).join(' '));
    expect(lines.filter((text) => text.length > SHELL_WIDTH)).toEqual([]);
    expect(spawnSync('bash', ['-n'], {input: lines.join('\n'), encoding: 'utf8'}).stderr).toBe('');
  }
});

test('the steps ask where the Compose file is, because the one that was given is a copy', async () => {
  const service = {
    image: 'example.com/etcd:v3.5.16',
    command: ['etcd', '--name=m1', '--data-dir=/data'],
    volumes: ['./m1:/data'],
  };
  const {steps} = await answerFor({
    ...three,
    'my-compose.yaml': JSON.stringify({services: {m1: service}}, undefined, 2),
  });
  expect(blockOf(steps[0], 'm1')).toMatch(/dir=<DATA-DIR> .*compose_file=<COMPOSE-FILE>/s);
  expect(JSON.stringify(steps)).not.toContain('my-compose');
});

test('a new machine gets the owner from its unit', async () => {
  const unit = '[Service]\nUser=etcd\nExecStart=/usr/bin/etcd --name m1 --data-dir /var/lib/etcd\n';
  const {steps} = await answerFor({...three, 'etcd.service': unit});
  expect([blockOf(steps[0], 'm1'), blockOf(steps[0], 'm2')]).toEqual([
    expect.stringMatching(/dir=\/var\/lib\/etcd .*owner=etcd /s),
    expect.stringMatching(/dir=<DATA-DIR> .*owner='' /s),
  ]);
  expect(blockOf(steps[1], 'm1')).toContain('owns_files');
});

describe.runIf(process.platform === 'linux')('a member that is replaced', () => {
  let answer: RecoveryAnswer;
  const numberOf = (start) => answer.steps.findIndex(({title}) => title.startsWith(start));
  const wiped = {data: new Map([['lost+found/empty', new Uint8Array(0)]])};
  beforeAll(async () => {
    answer = await answerFor(three);
  });

  test("refuses another member's machine, and another member's block", () => {
    const onOther = paste(answer, {data: three.m1}, [[1, numberOf('Stop m3')]], 'm3');
    expect([onOther.output, onOther.calls]).toEqual([expect.stringContaining('which is not m3'), '']);
    const {output} = paste(answer, {data: three.m1}, [[1, blockOf(answer.steps[numberOf('Stop m3')], 'm3')]], 'm1');
    expect(output).toContain('these commands are for m3, and not for m1');
  });

  test('needs a new answer if a member that is down has other files than its copy', () => {
    const {output} = paste(answer, {data: later.m1}, [[1]], 'm1');
    expect(output).toContain('m1 has data that was not examined');
    expect(
      paste(answer, {data: later.m1}, [['ports=silent; flock() { [ "$1" = --version ] || return 75; }', 1]], 'm1')
        .output,
    ).toContain('is done');
  });

  test.each([
    ['m1', 'Start m1', '--force-new-cluster', 'has force-new-cluster'],
    ['m3', 'Add m3', '--initial-cluster m3=http://m3:2380 --initial-cluster-state=new', 'would found a cluster'],
  ])('%s does not start if a line with # was overlooked', (name, title, flags, message) => {
    const unit = 'properties="ExecStart={ path=$PWD/start.sh ; argv[]=$PWD/start.sh }"';
    const files = {...(name === 'm1' ? {data: three.m1} : wiped), 'start.sh': `etcd ${flags}\n`};
    const earlier = name === 'm1' ? [] : ['etcdctl() { true; }', numberOf('Stop m3')];
    const {output, calls} = paste(answer, files, [[unit, 1, ...earlier, numberOf(title)]], name);
    expect([output, calls]).toEqual([expect.stringContaining(message), expect.not.stringContaining('start')]);
  });

  test.each([
    ['ExecStart=\nEnvironmentFiles=$PWD/my forced (ignore_errors=yes)', 'STOP: m1 has force-new-cluster'],
    ['ExecStart=\nEnvironmentFiles=$PWD/*ced (ignore_errors=no)', 'STOP: m1 has force-new-cluster'],
    ['ExecStart=\nEnvironmentFiles=$PWD/indirect (ignore_errors=no)', 'STOP: m1 has force-new-cluster'],
    ['ExecStart=\nEnvironmentFiles=$PWD/absent (ignore_errors=no)', 'absent cannot be read'],
    ['ExecStart={ path=/bin/true ; argv[]=/bin/true --config-file $PWD/absent ; }', 'absent cannot be read'],
    ['Environment=', 'STOP: its configuration cannot be read'],
    ['ExecStart=\nEnvironmentFiles=$PWD/absent (ignore_errors=yes)', 'it starts'],
    ['ExecStart=\nEnvironmentFiles=$PWD/comment (ignore_errors=yes)', 'it starts'],
  ])('if systemd shows %j: %s', (shown, message) => {
    const files = {
      'my forced': 'ETCD_FORCE_NEW_CLUSTER=true\n',
      comment: '# ETCD_FORCE_NEW_CLUSTER=true\n',
      indirect: 'ETCD_CONFIG_FILE="etcd.yaml"\n',
      'etcd.yaml': 'force-new-cluster: true\n',
    };
    const {output} = paste(answer, files, [[`properties="${shown}"; is_not_forced && echo it starts`]], 'm1');
    expect([output, output.includes('it starts')]).toEqual([expect.stringContaining(message), message === 'it starts']);
  });

  test('is stopped again if it has founded a cluster of its own', () => {
    const tools = `etcdctl() { [ "$1" != member ] || echo '1234, unstarted, , http://m3:2380'; }`;
    const {output, calls} = paste(
      answer,
      wiped,
      [[1, tools, numberOf('Stop m3'), 'ports=open', numberOf('Add m3')]],
      'm3',
    );
    expect([output, calls]).toEqual([
      expect.stringContaining('has founded a cluster of its own'),
      expect.stringMatching(/start\nsystemctl stop\n$/),
    ]);
  });

  test('is not stopped while the others do not serve', () => {
    const {output, calls} = paste(answer, wiped, [[1, numberOf('Stop m3')]], 'm3');
    expect([output, calls]).toEqual([expect.stringContaining('starts from. http://m1:2379 does not answer'), '']);
  });

  test('joins only after its removal, and loses its files only until it has joined', () => {
    const joining = numberOf('Add m3');
    const [, old] = /is_removed (\w+)/.exec(blockOf(answer.steps[joining], 'm3'));
    // Each start leaves files, and the member never answers.
    const tools = `systemctl() { echo "$properties"; [ "$1" != start ] || mkdir -p data/member; }
      etcdctl() { [ "$ETCDCTL_ENDPOINTS" != "$client" ] && { [ "$1" != member ] || { [ "$listed" ] && echo "$listed"; }; }; }`;
    const [waiting, started] = ['unstarted', 'started'].map((state) => `1234, ${state}, m3, http://m3:2380`);
    const lists = [`${old}, started, m3, http://m3:2380`, waiting, waiting, '', started];
    const attempts = lists.flatMap((listed) => [
      `listed='${listed}'`,
      joining,
      'echo "aside: $(ls data/recovery-*/old 2>/dev/null | wc -l)"',
    ]);
    const {output} = paste(answer, wiped, [[tools, 1, numberOf('Stop m3'), 'mkdir data/member', ...attempts]], 'm3');
    expect(output.match(/(?<=aside: )\d/g)).toEqual(['0', '1', '2', '2', '2']);
  });
});

test.each([
  [
    'a hook',
    '[Service]\nExecStartPre=/opt/prepare.sh\nExecStart=/usr/bin/etcd --name m1\n',
    /^No steps: .*ExecStartPre.*--accept config=ExecStartPre/s,
  ],
  [
    'RKE2',
    'etcd --name m1 --data-dir /var/lib/rancher/rke2/server/db/etcd\n',
    /^No steps: RKE2 .*Keep m\d.*leave them running/s,
  ],
])('%s withholds the steps', async (_, text, expected) => {
  const answer = await answerFor({...three, [text.startsWith('[') ? 'etcd.service' : 'etcd.sh']: text});
  expect([answer.chosen, answer.steps]).toEqual(['replace', expect.stringMatching(expected)]);
});
