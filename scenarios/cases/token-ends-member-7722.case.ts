import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#7722: after authentication was disabled, a request with a token ends the member',
  {members: 1, brokenIn: '3.1.4-3.1.5', brokenAs: 'nil pointer dereference'},
  async ({cluster, client}) => {
    await enableAuth({cluster, client});
    const {token} = await client.authenticate({name: 'root', password: 'pw'});
    const program = cluster.client({token, timeout: '2s'});
    await program.authDisable();
    // Many releases reject the token: #13577.
    await program.get('a').catch(() => {});
    await cluster.sleep('100ms');
  },
);
