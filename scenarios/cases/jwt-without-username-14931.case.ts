import assert from 'node:assert/strict';
import {createHmac} from 'node:crypto';
import {readFile} from 'node:fs/promises';
import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#14931: a JWT without a user name ends the server',
  {
    members: 1,
    flags: {'auth-token': 'jwt,priv-key=./hs256.key,sign-method=HS256,ttl=5m'},
    appliesTo: '3.4-',
    brokenIn: '3.4.0-3.4.24, 3.5.0-3.5.7',
  },
  async ({cluster, client}) => {
    await enableAuth({cluster, client});
    const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
    const signed = `${part({alg: 'HS256', typ: 'JWT'})}.${part({exp: 4_000_000_000, revision: 5})}`;
    const key = await cluster.real(() => readFile(new URL('hs256.key', import.meta.url)));
    const token = `${signed}.${createHmac('sha256', key).update(signed).digest('base64url')}`;
    await cluster
      .client({token, timeout: '2s'})
      .get('a')
      .catch(() => {});
    await cluster.sleep('100ms');
    assert.equal(cluster.members[0].state.kind, 'serving');
  },
);
