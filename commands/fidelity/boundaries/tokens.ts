// commands/fidelity/boundaries/tokens.ts: what shows the changes of logins and tokens.
import {createHmac} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {watchCreateRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import type {TOKEN_CHANGES} from '../../../server-core/release/ledger/tokens.ts';
import type {ProbeContext, Probes} from './probe.ts';
import {callsOf, countInLog, isolateFollower, RECEIVES_SNAPSHOT, SIGNED, withUsers} from './users.ts';

/** A token with these claims, signed as the members do. */
function signedToken(claims: object): string {
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const text = `${part({alg: 'HS256', typ: 'JWT'})}.${part(claims)}`;
  const key = readFileSync(`${SIGNED.directory}/hs256.key`);
  return `${text}.${createHmac('sha256', key).update(text).digest('base64url')}`;
}

/** A login at a member that received the users in a snapshot, and the use of its token there. */
async function loginAfterSnapshot(context: ProbeContext): Promise<unknown> {
  const away = await isolateFollower(context);
  const {call, root, login} = await withUsers(context);
  await away.returnBySnapshot(() => call('KV/Put', {key: 'z'}, root));
  return away.countOf('z', await login('root', away.member));
}

const login = {name: 'u', password: 'pw'};

export const TOKEN_PROBES: Probes<typeof TOKEN_CHANGES> = {
  checksPasswordBeforeLog: {notShown: 'the answers are the same'},
  refusesLoginWhileOff: {
    show: async (context) => {
      const {call} = await callsOf(context);
      await call('Auth/UserAdd', login);
      return call('Auth/Authenticate', login);
    },
  },
  endsTokens: {
    show: async (context) => {
      const {call, root, u} = await withUsers(context);
      await call('Auth/UserChangePassword', {name: 'u', password: 'other'}, root);
      return call('KV/Put', {key: 'a'}, u);
    },
  },
  checksAuthBeforePassword: {
    show: async (context) => (await callsOf(context)).call('Auth/Authenticate', login),
  },
  acceptsNoTokenProvider: {
    flags: {'auth-token': ''},
    show: async (context) => (await callsOf(context)).call('KV/Put', {key: 'a'}),
  },
  logsPasswords: {
    show: async (context) => {
      const {call, root} = await withUsers(context);
      await call('Auth/UserChangePassword', {name: 'u', password: 'correct horse'}, root);
      await context.cluster.sleep('100ms');
      await call('Auth/Authenticate', {name: 'u', password: 'correct horse'});
      return countInLog(context, 'correct horse');
    },
  },
  hasJwtTtl: {...SIGNED, show: async (context) => (await callsOf(context)).call('KV/Put', {key: 'a'})},
  exitsAtTokenWhileOff: {case: 'token-ends-member-7722'},
  exitsAtOldUserLogin: {case: 'login-after-upgrade-11414'},
  namesMissingPassword: {
    show: async (context) => {
      const {call, root} = await withUsers(context);
      await call('Auth/UserAdd', {name: 'v', options: {noPassword: true}}, root);
      return call('Auth/Authenticate', {name: 'v', password: 'pw'});
    },
  },
  snapshotStopsTokens: {...RECEIVES_SNAPSHOT, show: loginAfterSnapshot},
  exitsAtNamelessJwt: {case: 'jwt-without-username-14931'},
  ignoresTokensWhenOff: {case: 'token-after-auth-disable-13577'},
  logsInWithOldToken: {
    show: async (context) => (await withUsers(context)).call('Auth/Authenticate', login, 'unknown.1'),
  },
  comparesClaimsExactly: {notShown: 'the releases differ for less than a second'},
  readsTokenIndexUnsigned: {
    show: async (context) => {
      const stream = (await withUsers(context)).raw.stream('Watch/Watch', {token: 'a.-1'});
      stream.send({create: watchCreateRequest.make({key: 'a'})});
      return (await stream.heard()).length;
    },
  },
  tokenNamesEarlierIndex: {
    show: async (context) => {
      const {raw, root} = await withUsers(context);
      const reply = await raw.call('Auth/Authenticate', login);
      const status = await raw.call('Maintenance/Status', {}, {token: root});
      if (typeof reply === 'string' || typeof status === 'string') return [reply, status];
      return Number(status['raftIndex']) - Number(String(reply['token']).split('.')[1]);
    },
  },
  ignoresBearer: {
    show: async (context) => {
      const {call, u} = await withUsers(context);
      return call('KV/Put', {key: 'a'}, `Bearer ${u}`);
    },
  },
  signsWithEdDsa: {
    ...SIGNED,
    show: async (context) => {
      const {call} = await withUsers(context);
      const token = signedToken({exp: 5_000_000_000, iat: 4_000_000_000, revision: 1_000, username: 'root'});
      return call('KV/Put', {key: 'a'}, token);
    },
  },
  exitsAtLoginAfterSnapshot: {...RECEIVES_SNAPSHOT, show: loginAfterSnapshot},
  takesUserFromCertificate: {notShown: 'the members of the probes have no TLS'},
  prefersToken: {notShown: 'the members of the probes have no TLS'},
  exitsAtJwtLeaseExpiry: {notShown: 'up to 3.3 a JWT needs two RSA keys; server-core/auth/tokens.test.ts has them'},
};
