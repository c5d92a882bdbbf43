// cluster/protocol/generator/v2.ts: requests of the v2 API: keys, directories, times to live, conditions, watches, members, users and statistics.
import * as fc from 'fast-check';
import {compact, type Features, memberOf, odds, one, reference, slot} from './arbitraries.ts';
import type {GroupOp, Op, SingleOp, V2Op} from './call-sequence.ts';
import type {Plain} from './codec.ts';

const KEYS = ['a', 'b', 'c', 'd', 'd/a', 'd/b', 'd/e/f', 'd/_h', '_h', '_h/a', 'q', 'a/x', ''];
const key: fc.Arbitrary<string> = odds<string>(
  [30, fc.constantFrom(...KEYS)],
  [1, fc.constantFrom('Ä', 'a b', 'a%b', 'k'.repeat(200))],
);
/** Open responses have slots of their own, above those of open calls. */
const FIRST_SLOT = 100;
const SLOTS = 6;
/** Seconds; a key that expires while others are written would depend on the clock. */
const LONG_TTLS = ['3600', '86400'];

const value = one<Plain>('v0', 'v1', 'v2', '', '{"a":1}', '<&>', 'ü\u2028');
const truth = odds<Plain>([12, one<Plain>('true', 'false')], [1, one<Plain>('1', 'T', 'yes', '')]);
const index: fc.Arbitrary<Plain> = odds<Plain>(
  [20, fc.noBias(fc.integer({min: -8, max: 0})).map((plus) => reference({$: 'v2-index', plus}))],
  [2, one<Plain>('0', '1', 'x', '-1', '18446744073709551616')],
);
const ttl = odds<Plain>([10, one<Plain>(...LONG_TTLS)], [1, one<Plain>('', 'x', '-5')]);

type Options = Readonly<Record<string, readonly [oneIn: number, arbitrary: fc.Arbitrary<Plain>]>>;

/** Values of a form, each present with a probability of 1 in N. */
const form = (options: Options): fc.Arbitrary<Readonly<Record<string, Plain>>> =>
  fc
    .record(
      Object.fromEntries(
        Object.entries(options).map(([name, [oneIn, arbitrary]]) => [
          name,
          fc.oneof(
            {withCrossShrink: true},
            {weight: oneIn - 1, arbitrary: fc.constant<Plain | undefined>(undefined)},
            {weight: 1, arbitrary},
          ),
        ]),
      ),
    )
    .map((drawn) => compact(drawn) as Readonly<Record<string, Plain>>);

/** Passwords are equal to the names. */
const USERS = ['root:root', 'alice:alice', 'bob:bob', 'alice:wrong', 'nobody:x'];
const user: fc.Arbitrary<string | undefined> = odds<string | undefined>(
  [3, fc.constant('root:root')],
  [4, fc.constantFrom(...USERS)],
  [2, fc.constant(undefined)],
);

/** Each check of a password takes the server 80 ms: --bcrypt-cost is for the v3 API only. So most requests for keys have no user. */
const keyUser = (withUsers: boolean): fc.Arbitrary<string | undefined> =>
  withUsers
    ? odds<string | undefined>([2, fc.constantFrom(...USERS)], [5, fc.constant(undefined)])
    : fc.constant(undefined);

const request = (
  features: Features,
  method: string,
  options: Options,
  {withUsers, isOpen = false}: {readonly withUsers: boolean; readonly isOpen?: boolean},
): fc.Arbitrary<Op> =>
  fc
    .record({
      member: memberOf(features),
      key,
      form: form(options),
      user: keyUser(withUsers),
      place: isOpen ? slot(SLOTS) : fc.constant(undefined),
    })
    .map(
      ({member, key: name, form: given, user: who, place}): V2Op => ({
        op: 'v2',
        member,
        method,
        path: `/v2/keys/${name}`,
        content: {form: given},
        ...(who === undefined ? {} : {user: who}),
        ...(place === undefined ? {} : {slot: FIRST_SLOT + place}),
      }),
    );

const WRITE: Options = {
  value: [2, value],
  ttl: [8, ttl],
  dir: [10, truth],
  prevExist: [4, truth],
  prevValue: [8, value],
  prevIndex: [8, index],
  refresh: [20, truth],
  noValueOnSuccess: [20, truth],
};

const WATCH: Options = {
  wait: [1, one<Plain>('true')],
  recursive: [2, truth],
  waitIndex: [2, index],
  stream: [3, truth],
};

/** Keys of the v2 API. */
export const v2KeyOp = (features: Features, withUsers = false): fc.Arbitrary<Op> =>
  odds<Op>(
    [30, request(features, 'PUT', WRITE, {withUsers})],
    [8, request(features, 'POST', {value: [2, value], ttl: [8, ttl], dir: [10, truth]}, {withUsers})],
    [
      12,
      request(
        features,
        'DELETE',
        {recursive: [2, truth], dir: [4, truth], prevValue: [5, value], prevIndex: [5, index]},
        {withUsers},
      ),
    ],
    [
      20,
      request(
        features,
        'GET',
        {recursive: [2, truth], sorted: [2, truth], quorum: [4, truth], waitIndex: [30, index]},
        {withUsers},
      ),
    ],
    [1, request(features, 'HEAD', {recursive: [2, truth]}, {withUsers})],
    [1, request(features, 'PATCH', {}, {withUsers})],
    [12, request(features, 'GET', WATCH, {withUsers, isOpen: true})],
    [3, slot(SLOTS).map((place): Op => ({op: 'cancel', slot: FIRST_SLOT + place}))],
    [3, v2Page(features)],
    // A second member that never starts would end the quorum of a single one.
    ...(features.memberCount > 1 ? [[1, v2VisitorOp(features)] as const] : []),
  );

/** A member that never starts is added, changed and removed. The others keep their quorum. */
const v2VisitorOp = (features: Features): fc.Arbitrary<Op> =>
  memberOf(features).map((member): GroupOp => {
    const url = 'http://127.0.0.1:17';
    const id = reference({$: 'added', slot: 0});
    const to = (method: string, content: V2Op['content']): SingleOp => ({
      op: 'v2',
      member,
      method,
      path: '/v2/members',
      content,
    });
    return {
      op: 'group',
      why: 'a member is added and removed through the v2 API',
      ops: [
        to('POST', {json: {peerURLs: [url]}}),
        to('POST', {json: {peerURLs: [url]}}),
        to('GET', {}),
        to('PUT', {json: {peerURLs: ['http://127.0.0.1:19']}, id}),
        to('PUT', {json: {peerURLs: [reference({$: 'url', of: 0})]}, id}),
        to('DELETE', {id}),
        to('DELETE', {id}),
        to('PUT', {json: {peerURLs: [url]}, id}),
        to('GET', {}),
      ],
    };
  });

const PAGES = ['/v2/stats/store', '/v2/stats/self', '/v2/machines', '/v2/members', '/v2/members/leader', '/v2/nothing'];

const v2Page = (features: Features): fc.Arbitrary<Op> =>
  fc
    .record({member: memberOf(features), path: fc.constantFrom(...PAGES, '/v2/stats/leader')})
    .map(({member, path}): V2Op => ({op: 'v2', member, method: 'GET', path, content: {}}));

/** A key that expires while a client waits for that; nothing else happens in the meantime. */
export const v2ExpiryOp = (features: Features): fc.Arbitrary<Op> =>
  fc
    .record({
      member: memberOf(features),
      watcher: memberOf(features),
      dir: fc.boolean(),
      name: fc.constantFrom('x', 'd/x'),
    })
    .map(({member, watcher, dir, name}): GroupOp => {
      const path = `/v2/keys/${name}`;
      const at = (method: string, given: Readonly<Record<string, Plain>>, open?: number): SingleOp => ({
        op: 'v2',
        member: open === undefined ? member : watcher,
        method,
        path,
        content: {form: given},
        ...(open === undefined ? {} : {slot: open}),
      });
      return {
        op: 'group',
        why: 'a key expires',
        ops: [
          at('PUT', {ttl: '1', ...(dir ? {dir: 'true'} : {value: 'v'})}),
          ...(dir ? [{...at('PUT', {value: 'inside'}), path: `${path}/a`} as SingleOp] : []),
          at('GET', {wait: 'true'}, FIRST_SLOT + SLOTS),
          {op: 'sleep', ms: 2_300},
          at('GET', {}),
        ],
      };
    });

const NAMES = ['alice', 'bob'];
const PATTERNS = ['/a', '/d/*', '/*', '/q*'];
const patterns = fc.subarray(PATTERNS, {maxLength: 2}).map((list): Plain => list);
const permissions = fc.record({kv: fc.record({read: patterns, write: patterns})}).map((given): Plain => given);

const auth = (features: Features, method: string, path: string, json?: fc.Arbitrary<Plain>): fc.Arbitrary<Op> =>
  fc.record({member: memberOf(features), user, json: json ?? fc.constant(undefined)}).map(
    ({user: who, json: body, member}): V2Op => ({
      op: 'v2',
      member,
      method,
      path: `/v2/auth/${path}`,
      content: body === undefined ? {} : {json: body},
      ...(who === undefined ? {} : {user: who}),
    }),
  );

/** Changes of users and roles, and keys that they may use or not. */
export const v2UserOp = (features: Features): fc.Arbitrary<Op> => {
  const name = fc.constantFrom(...NAMES);
  const roles = fc.subarray(['reader', 'writer', 'root'], {minLength: 1, maxLength: 2}).map((list): Plain => list);
  const changed = fc.constantFrom('roles', 'grant', 'revoke');
  const userOp = fc
    .record({name, roles, changed, withPassword: fc.boolean()})
    .chain(({name: of, roles: list, changed: field, withPassword}) => {
      const password = withPassword || field === 'roles' ? {password: of} : {};
      return auth(features, 'PUT', `users/${of}`, fc.constant<Plain>({user: of, ...password, [field]: list}));
    });
  const roleOp = fc
    .record({
      role: fc.constantFrom('reader', 'writer', 'guest', 'root'),
      given: permissions,
      changed: fc.constantFrom('permissions', 'grant', 'revoke'),
    })
    .chain(({role, given, changed: field}) =>
      auth(features, 'PUT', `roles/${role}`, fc.constant<Plain>({role, [field]: given})),
    );
  return odds<Op>(
    [5, userOp],
    [5, roleOp],
    [3, name.chain((of) => auth(features, 'GET', `users/${of}`))],
    [
      2,
      fc
        .constantFrom('users', 'roles', 'enable', 'roles/root', 'users/', 'nothing', 'roles/a/b')
        .chain((path) => auth(features, 'GET', path)),
    ],
    [1, name.chain((of) => auth(features, 'DELETE', `users/${of}`))],
    [1, fc.constantFrom('reader', 'guest', 'root').chain((of) => auth(features, 'DELETE', `roles/${of}`))],
    [1, fc.constantFrom('PUT', 'DELETE').chain((method) => auth(features, method, 'enable'))],
    [30, v2KeyOp(features, true)],
  );
};

/** A user root, without whom authentication cannot be enabled. */
export const enableV2Auth: GroupOp = {
  op: 'group',
  why: 'users of the v2 API',
  ops: [
    {
      op: 'v2',
      member: 0,
      method: 'PUT',
      path: '/v2/auth/users/root',
      content: {json: {user: 'root', password: 'root'}},
    },
    {op: 'v2', member: 0, method: 'PUT', path: '/v2/auth/enable', content: {json: {}}},
    {op: 'v2', member: 0, method: 'GET', path: '/v2/auth/users', user: 'root:root', content: {}},
  ],
};
