// The printed steps in a real bash: what they may do, and what stops them. `upgrade-truth --outages` follows them to their end.
import {spawnSync} from 'node:child_process';
import {readdirSync} from 'node:fs';
import {join} from 'node:path';
import {beforeAll, expect, test} from 'vitest';
import {answerFor, filesOf, happen, save, without} from '../testing/outages.ts';

const NAME = "it's $(touch hit)";
const saved = {};

beforeAll(() =>
  happen({members: 1, release: '3.5.16', flags: {'snapshot-count': '5'}}, async ({cluster, client}) => {
    const [m1] = cluster.members;
    await m1.restart({flags: {name: NAME}});
    for (let i = 0; i < 8; i++) await client.put(`k${i}`, 'value');
    saved['backup.db'] = cluster.driver.snapshot((await m1.snapshot()).id);
    await m1.stop();
    saved.m1 = without(filesOf(m1), '/db');
  }),
);

const scriptOf = ({steps}) =>
  steps.flatMap(({lines}) => lines.flatMap(({kind, text}) => (kind === 'shell' ? text : []))).join('\n');

test.each(['replay', `force-${NAME}`, 'restore-backup.db'])(
  '%s copies first, deletes nothing, and is valid bash',
  async (name) => {
    const answer = await answerFor(saved, name);
    const script = scriptOf(answer).replace('<DATA-DIR>', 'm1');
    expect(JSON.stringify(answer.steps[1])).toContain('cp -aLT');
    expect(script).not.toMatch(/\b(?:rm|rmdir|unlink|truncate|shred)\b/);
    expect(spawnSync('bash', ['-n'], {input: script, encoding: 'utf8'}).stderr).toBe('');
  },
);

test.runIf(process.platform === 'linux').each([
  ['the member cannot be stopped', 'false', 'the next step on it.*is 1, not 2', true],
  ['the backup is another file', 'true', 'the next step on it.*is 2, not 3', true],
  ['the machine has a log that was not given', 'true', '.* has a log that was not examined.*\n.*is 1, not 2', false],
])('if %s, no later step runs', async (_, systemctl, stop, givesDirectory) => {
  const given = givesDirectory ? saved : {'backup.db': saved['backup.db']};
  const script = scriptOf(await answerFor(given, 'restore-backup.db')).replace('<DATA-DIR>', 'm1');
  const cwd = save({m1: saved.m1, 'given.db': 'another file'});
  const {stderr} = spawnSync('bash', ['-c', `systemctl() { ${systemctl}; }\n${script}`], {cwd, encoding: 'utf8'});
  expect(stderr).toMatch(new RegExp(`STOP: ${stop}`));
  expect(readdirSync(join(cwd, 'm1'))).toEqual(['member']);
  expect(readdirSync(cwd)).not.toContain('hit');
});

test.runIf(process.platform === 'linux')(
  'a member joins only after its removal, and loses its files only until it has joined',
  async () => {
    const three = {};
    await happen({release: '3.5.16'}, async ({cluster}) => {
      for (const member of cluster.members) await member.stop();
      Object.assign(three, {m1: filesOf(cluster.members[0]), m2: filesOf(cluster.members[1])});
    });
    const {steps} = await answerFor({...three, 'etcd.sh': 'etcd --name m1 --data-dir /of-m1\n'});
    const scriptOfPart = (part) => scriptOf({steps: [part]});
    const joining = steps.findIndex(({title}) => title.startsWith('Add m3'));
    const [, old] = /is_removed (\w+)/.exec(scriptOfPart(steps[joining]));
    expect(scriptOfPart(steps[0])).toMatch(/name=m1 .* dir=\/of-m1 .*\nname=m2 .* dir=<DATA-DIR> /);
    const cwd = save({m3: three.m1});
    // Each start leaves files, and the member never answers.
    const tools = `systemctl() { [ "$1" != start ] || mkdir m3/member; }; etcdctl() { [ "$1" = member ] && echo "$listed"; }`;
    const paste = (listed) =>
      `listed='${listed}'; todo='${joining} none'\n${scriptOfPart(steps[joining])}\nls m3/aside-* | wc -l`;
    const [waiting, started] = ['unstarted', 'started'].map((state) => `1234, ${state}, m3, http://m3:2380`);
    const setUp = scriptOfPart(steps[0]).replaceAll('<DATA-DIR>', 'm3').replace('SECONDS + 300', 'SECONDS');
    const script = [
      tools,
      setUp,
      ...[`${old}, started, m3, http://m3:2380`, waiting, waiting, started].map(paste),
    ].join('\n');
    expect(spawnSync('bash', ['-c', script], {cwd, encoding: 'utf8'}).stdout.split('\n', 4)).toEqual([
      '0',
      '1',
      '2',
      '2',
    ]);
  },
);
