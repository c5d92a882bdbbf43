// Cases as data: what the steps do, and what is said about a file that cannot be used.
import {expect, test} from 'vitest';
import {outcomeOf} from '../run/outcome.ts';
import {runCase} from '../run/simulate.ts';
import {loadData} from './load-case.ts';

async function reasonOf(yaml: string): Promise<string> {
  const [one] = loadData('t.yaml', yaml);
  if (one === undefined) throw new Error('no case');
  return outcomeOf(await runCase(one.options, one.run), one.options).reason;
}

const steps = (list: string) => `{title: t, cluster: {members: 1}, steps: [${list}]}`;

test('expectations: parts of an answer, numbers, errors, references, repetition', async () => {
  const list = `
    {put: {key: a, value: x}, as: first},
    {get: {key: a, revision: $first.header.revision}, expect: {count: 1, kvs: [{value: x}]}},
    {get: {key: a}, expect: {header: {revision: {'>': 1, '<=': 2}}, kvs: {length: 1}}},
    {put: {key: ''}, expect: {error: key is not provided}},
    {txn: {if: [{key: a, value: x}], then: [{put: {key: b, value: y}}]}, expect: {succeeded: true}},
    {repeat: 5, step: {put: {key: c, valueSize: 10}}},
    {get: {key: c}, expect: {kvs: [{version: 5}]}},
    {put: {key: late, value: z}, background: true, as: write}, {await: write}`;
  expect(await reasonOf(steps(list))).toBe('');
});

test.each([
  ['{put: {key: a, value: x}}, {get: {key: a}, expect: {count: 2}}', 'step 2 (get): answer.count is 1, expected 2'],
  ['{put: {key: a}, expect: {error: no}}', "step 1 (put): accepted, expected the error 'no'"],
  ['{put: {key: ""}}', 'step 1 (put): etcdserver: key is not provided'],
])('%s fails with the place', async (list, message) => {
  expect(await reasonOf(steps(list))).toBe(message);
});

test('a reference to nothing is a mistake in the case', async () => {
  const list = steps('{get: {key: $x.key}, within: 30s}');
  await expect(reasonOf(list)).rejects.toThrow("step 1 (get): $x.key: no earlier step has 'as: x'");
});

test('all mistakes of a file are reported at once, each with its place', () => {
  const yaml = steps('{putt: {key: a}}, {put: {kee: a}}, {put: {key: a}, get: {key: a}}, {}').replace(
    'members: 1',
    'members: 12',
  );
  let message = '';
  try {
    loadData('my.yaml', yaml);
  } catch (error) {
    message = String(error);
  }
  expect(message).toContain("my.yaml:1: step 1: there is no verb 'putt'; nearest: put");
  expect(message).toContain('my.yaml:1: step 2: put');
  expect(message).toContain('my.yaml:1: step 3: one verb for each step, not put and get');
  expect(message).toContain('my.yaml:1: step 4: a step needs a verb');
  expect(message).toContain('cluster.members');
});
