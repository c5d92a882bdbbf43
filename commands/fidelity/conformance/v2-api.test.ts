// The v2 API answers a sequence of requests as a real 3.4.23 did: keys, conditions, directories, watches, errors, users, roles and members.
// v2-answers.json has each request (method, target, JSON body) with status and body of the response, in order.
import {readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {runCase} from '../../../library/run/simulate.ts';
import {Raw} from '../boundaries/raw.ts';

type Row = readonly [request: string, status: number, body: string];
const ROWS = JSON.parse(readFileSync(new URL('v2-answers.json', import.meta.url), 'utf8')) as readonly Row[];

async function answers(release: string, flags: Readonly<Record<string, boolean>>): Promise<Row[]> {
  const rows: Row[] = [];
  const run = await runCase({members: 1, release, flags}, async ({cluster}) => {
    const raw = await Raw.open(cluster, 'raw');
    for (const [step] of ROWS) {
      const [, request = '', body = ''] = /^(\S+ \S+) ?(.*)$/.exec(step) ?? [];
      const reply = await raw.v2(request, body);
      rows.push([step, reply.status, reply.body]);
    }
  });
  expect(run.failure).toBeUndefined();
  return rows;
}

test('a simulated 3.4.23 gives the answers of a real one', async () => {
  expect(await answers('3.4.23', {'enable-v2': true})).toEqual(ROWS);
});

test('the response to a renewal does not say that it was one', async () => {
  const run = await runCase({members: 1, release: '3.3.25'}, async ({cluster}) => {
    const raw = await Raw.open(cluster, 'raw');
    await raw.v2('PUT /v2/keys/a?value=x');
    const {body} = await raw.v2('PUT /v2/keys/a?refresh=true&ttl=600');
    expect(JSON.parse(body)).toMatchObject({action: 'set', node: {value: 'x', ttl: 600}});
    expect(body).not.toContain('refresh');
  });
  expect(run.failure).toBeUndefined();
});

test.each([
  [true, 404],
  [false, 200],
])('3.5 has /livez unless it serves the v2 API: --enable-v2=%s', async (isEnabled, status) => {
  const run = await runCase({members: 1, release: '3.5.16', flags: {'enable-v2': isEnabled}}, async ({cluster}) => {
    expect((await cluster.members[0].http('/livez')).status).toBe(status);
    expect((await cluster.members[0].http('/health')).status).toBe(200);
  });
  expect(run.failure).toBeUndefined();
});

test('without the flag there is no v2 API', async () => {
  const statuses = (await answers('3.4.23', {})).map(([, status]) => status);
  expect(new Set(statuses)).toEqual(new Set([404]));
});
