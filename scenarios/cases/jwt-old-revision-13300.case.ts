import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#13300: a JWT is rejected after any change of users',
  {
    members: 1,
    flags: {'auth-token': 'jwt,priv-key=./hs256.key,sign-method=HS256,ttl=5m'},
    appliesTo: '3.4-',
    brokenIn: '3.4-',
    brokenAs: /revision of auth store is old|revision in header is old/,
  },
  async ({cluster, client}) => {
    await enableAuth({cluster, client});
    const {token} = await client.authenticate({name: 'root', password: 'pw'});
    const root = cluster.client({token}); // as a program that keeps its token
    await root.put('a', '1');
    await root.userAdd({name: 'bob', password: 'pw'});
    await root.put('a', '2');
  },
);
