// Each kind of replicated state is compared between members, also where no client sees it. The deliberate defect lets members omit requests, so
// each case sends requests of one kind only.
import {expect, test} from 'vitest';
import type {Context} from '../../library/run/simulate.ts';
import {runCase} from '../../library/run/simulate.ts';

const TIMES = Array.from({length: 12}, (_, i) => i);

/** A client that is connected to a member that omits the request receives no response. */
const send = (response: Promise<unknown>): Promise<unknown> => response.catch(() => undefined);

const idOf = async (client: Context['client']) => (await client.memberList()).members[0]?.id ?? '';

const differences = async (members: number, body: (context: Context) => Promise<void>, isBroken: boolean) => {
  const defects = isBroken ? {defects: {omitsUnseen: true}} : {};
  const {verdict, findings} = await runCase({members, release: '3.6.14', seed: 3, ...defects}, body);
  return {verdict, messages: findings.filter(({check}) => check === 'state-agreement').map(({message}) => message)};
};

test.each<[string, (context: Context) => Promise<void>]>([
  [
    'leases',
    async ({client}) => {
      for (const i of TIMES) await send(client.leaseGrant({ttl: 60 + i}));
    },
  ],
  [
    'users',
    async ({client}) => {
      for (const id of TIMES) await send(client.userAdd({name: `u${id}`, password: 'pw'}));
    },
  ],
  [
    'roles',
    async ({client}) => {
      for (const id of TIMES) await send(client.roleAdd({name: `r${id}`}));
    },
  ],
  [
    'alarms',
    async ({client}) => {
      const memberId = await idOf(client);
      for (const id of TIMES)
        await send(client.alarm({action: id % 2 === 0 ? 'activate' : 'deactivate', memberId, alarm: 'corrupt'}));
    },
  ],
  [
    'members',
    async ({client}) => {
      const id = await idOf(client);
      for (const i of TIMES) await send(client.memberUpdate({id, peerUrls: [`http://m1:${2380 + (i % 2)}`]}));
    },
  ],
  [
    'downgrade jobs',
    async ({client}) => {
      for (const i of TIMES)
        await send(client.downgrade({action: i % 2 === 0 ? 'enable' : 'cancel', version: '3.5.0'}));
    },
  ],
])('%s', async (part, body) => {
  expect((await differences(3, body, true)).messages.join('\n')).toContain(`the ${part} differ after index`);
  expect(await differences(3, body, false)).toEqual({verdict: 'ok', messages: []});
});
