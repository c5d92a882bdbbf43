// What users of test runners and of etcd write out of habit either works, or fails at once and names their line.
import {expect, test, vi} from 'vitest';
import type {Client} from '../api/client.ts';
import {failureLines} from '../file/failure-lines.ts';
import {loadData} from '../file/load-case.ts';
import {outcomeOf} from './outcome.ts';
import {type Context, runCase} from './simulate.ts';
import {simulate} from './simulate-case.ts';

const ONE = {members: 1};

test('simulate() needs no options', async () => {
  const run = await simulate(async ({cluster}) => expect(cluster.members).toHaveLength(3));
  expect(run.verdict).toBe('ok');
});

test('a client that is used after its simulation throws, but a watch can still be cancelled', async () => {
  let kept: {client: Client; watch: ReturnType<Client['watch']>} | undefined;
  await simulate(ONE, async ({client}) => {
    kept = {client, watch: client.watch('a')};
    await client.put('a', '1');
  });
  await expect(kept?.client.put('a', '2')).rejects.toThrow('the simulation has ended');
  expect(() => kept?.watch.cancel()).not.toThrow();
});

test('a watch that gets no event names the line that waits, long before the limit of the case', async () => {
  const body = async ({client}: Context): Promise<void> => {
    await client.put('a', '1');
    await client.watch('a').next();
  };
  const {failure, virtualUs} = await runCase(ONE, body, {keepsMistake: true});
  const lines = failureLines(failure);
  expect(lines[0]).toMatch(/habits\.test\.ts:\d+:\d+: the case waits for an event of the watch on "a"/);
  expect(lines.find((line) => line.startsWith('>'))).toContain("client.watch('a').next()");
  expect(virtualUs).toBeLessThan(3_600_000_000);
});

test('a watch may wait for a long lease to expire', async () => {
  await simulate(ONE, async ({client}) => {
    const {id} = await client.lease(5_000);
    const {header} = await client.put('a', '1', {lease: id});
    const {value} = await client.watch('a', {startRevision: header.revision + 1}).next();
    expect(value).toMatchObject({type: 'delete'});
  });
});

const POLLING = {timeout: 600_000, interval: 10_000};

test.each<[string, (count: () => Promise<number>) => Promise<unknown>]>([
  ['expect.poll', async (count) => await expect.poll(count, POLLING).toBe(0)],
  ['vi.waitFor', (count) => vi.waitFor(async () => expect(await count()).toBe(0), POLLING)],
  ['vi.waitUntil', (count) => vi.waitUntil(async () => (await count()) === 0, POLLING)],
])('%s waits in virtual time', async (_name, wait) => {
  const {virtualUs} = await simulate(ONE, async ({client}) => {
    await client.put('a', '1', {lease: (await client.lease(120)).id});
    await wait(async () => (await client.get('a')).count);
  });
  expect(virtualUs).toBeGreaterThan(120_000_000);
});

test("a TTL can have a unit, and an enum can have etcd's spelling", async () => {
  await simulate(ONE, async ({client}) => {
    expect((await client.leaseGrant({ttl: '2m'} as object)).ttl).toBe(120);
    const {alarms} = await client.alarm({action: 'GET', alarm: 'NOSPACE'} as object);
    expect(alarms).toEqual([]);
    expect(() => client.leaseGrant(5 as never)).toThrow('it takes an object: leaseGrant({ttl, id})');
    expect(() => client.leaseGrant({ttl: '1500ms'} as object)).toThrow('not a whole number of seconds');
  });
});

test('a TypeError is a mistake in the case, and an assertion is a violation; both have their line', async () => {
  const crash = await runCase(ONE, async ({cluster}) => (cluster.leader() as unknown as {kill(): void}).kill());
  expect(outcomeOf(crash, {})).toMatchObject({verdict: 'unknown', findings: [{rule: 'case-mistake'}]});
  expect(failureLines(crash.failure).at(-1)).toContain('Did you forget await?');
  const rejected = await runCase(ONE, async ({client}) => void (await client.put('', '1')));
  const source = expect.stringMatching(/^habits\.test\.ts:\d+$/);
  expect(outcomeOf(rejected, {})).toMatchObject({verdict: 'violation', findings: [{rule: 'case-failed', source}]});
});

test('a method that does not exist is not blamed on a missing await', async () => {
  const crash = await runCase(ONE, async ({cluster}) => (cluster as unknown as {follower(): void}).follower());
  expect(failureLines(crash.failure).at(-1)).toBe(
    'A cluster has no method follower(); its type declaration lists its methods.',
  );
});

test.each([
  ['version', '; the nearest is release'],
  ['nodes', '; the nearest is members'],
  ['colour', '; use one of: members, release,'],
])('the option %s', async (name, advice) => {
  await expect(simulate({[name]: 3}, async () => undefined)).rejects.toThrow(`no option '${name}'${advice}`);
});

test('an option that takes a member also takes its name', async () => {
  await simulate(async ({cluster}) => {
    const {name} = await cluster.leader();
    await expect(cluster.leader({not: name, within: '1s'})).rejects.toThrow();
    await cluster.addMember('m4', {through: 'm2', learner: true});
    await cluster.member('m2').kill();
    await cluster.client({members: ['m1']}).put('a', '1');
    await expect(cluster.client({members: ['m2'], timeout: '1s'}).get('a')).rejects.toThrow();
  });
});

test.each([
  [(cluster) => cluster.client({members: ['m9']}), "client: members: there is no member 'm9'"],
  [(cluster) => cluster.client({members: 'm1'}), 'client: members: takes a list'],
  [(cluster) => cluster.client({members: [1]}), 'client: members: takes a member or its name'],
  [(cluster) => cluster.leader({not: cluster.leader()}), 'leader: not: this is a promise of a member; add await'],
])('what is no member is refused: %#', async (use, message) => {
  await expect(simulate(ONE, async ({cluster}) => void (await use(cluster)))).rejects.toThrow(message);
});

const yamlWith = (step: string): string => `title: t\ncluster: {members: 1}\nsteps:\n  - put: {key: a}\n  - ${step}\n`;

test.each([
  ['partiton: leader', "there is no verb 'partiton'; to inject this fault, write fault: {kind: partition, on: leader}"],
  ['wait: 5s', "there is no verb 'wait'; nearest: sleep"],
  ['frobnicate: 1', "there is no verb 'frobnicate'; docs/cases.md lists the verbs"],
  ['get: /leader', 'get: "/leader" must be inside an object; write {key: "/leader"}'],
  ['start: {member: m1, release: 3.6}', 'start.release: 3.6 is read as a number; use quotes for a string: "3.6"'],
])('YAML: %s', (step, message) => {
  expect(() => loadData('t.yaml', yamlWith(step))).toThrow(`t.yaml:5: step 2: ${message}`);
});

test('YAML: a duration without a unit gets a warning, and a TTL does not', () => {
  const warningsFor = (step: string): string[] => {
    const warnings: string[] = [];
    loadData('t.yaml', yamlWith(step), (line) => warnings.push(line));
    return warnings;
  };
  expect(warningsFor('sleep: 20')).toEqual([
    'warning: t.yaml:5: sleep: 20 has no unit, so it means 20 milliseconds; write 20ms or 20s',
  ]);
  expect(warningsFor('fault: {kind: bad-link, latency: 7, for: 3}')).toHaveLength(2);
  expect(['sleep: 20s', 'leaseGrant: {ttl: 5}', 'leaseGrant: {ttl: 5s}'].flatMap(warningsFor)).toEqual([]);
});

test('YAML: a failed step has its line', async () => {
  const [one] = loadData('t.yaml', yamlWith('{get: {key: a}, expect: {count: 2}}'));
  const run = one && (await runCase(one.options, one.run));
  expect(run && outcomeOf(run, {}).findings).toMatchObject([{source: 't.yaml:5'}]);
});
