// Random histories against a plain model: users and roles as maps, permission decided key by key.
import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import type {RaftRequestBody} from '../etcdserverpb/raft-request.ts';
import {deleteRangeRequest, putRequest, rangeRequest} from '../etcdserverpb/types.ts';
import type {AuthBody} from './ports.ts';
import {outcomeOf, TestServer, userAdd} from './testing/auth.ts';

const LETTERS = ['\0', 'a', 'b'];
const KEYS = [...LETTERS, ...LETTERS.flatMap((first) => LETTERS.map((second) => first + second))];
/** Each key and its direct successor: between any two bounds of these tests is one of them. */
const WITNESSES = [...KEYS, ...KEYS.map((key) => `${key}\0`)];
const USERS = ['root', 'u1', 'u2'];
const ROLES = ['r1', 'r2', 'root'];
const DENIED = 'PermissionDenied etcdserver: permission denied';

const isIn = (at: string, key: string, end: string): boolean =>
  end === '' ? at === key : at >= key && (end === '\0' || at < end);

interface Range {
  readonly key: string;
  readonly rangeEnd: string;
}
type Command =
  | Extract<
      AuthBody,
      {
        readonly kind:
          | 'auth-user-delete'
          | 'auth-user-grant-role'
          | 'auth-user-revoke-role'
          | 'auth-role-add'
          | 'auth-role-delete'
          | 'auth-role-revoke-permission'
          | 'auth-role-grant-permission';
      }
    >
  | {readonly kind: 'auth-user-add'; readonly request: {readonly name: string}};

const key = fc.constantFrom(...KEYS);
const range: fc.Arbitrary<Range> = fc
  .record({key, rangeEnd: fc.oneof(fc.constantFrom('', '\0'), key)})
  .filter(({key: at, rangeEnd}) => rangeEnd === '' || rangeEnd === '\0' || at < rangeEnd);
const user = fc.constantFrom(...USERS);
const role = fc.constantFrom(...ROLES);
const type = fc.constantFrom('read' as const, 'write' as const, 'readwrite' as const);
const command: fc.Arbitrary<Command> = fc.oneof(
  fc.record({kind: fc.constant('auth-user-add' as const), request: fc.record({name: user})}),
  fc.record({kind: fc.constant('auth-user-delete' as const), request: fc.record({name: user})}),
  {
    weight: 3,
    arbitrary: fc.record({kind: fc.constant('auth-user-grant-role' as const), request: fc.record({user, role})}),
  },
  fc.record({kind: fc.constant('auth-user-revoke-role' as const), request: fc.record({name: user, role})}),
  {weight: 2, arbitrary: fc.record({kind: fc.constant('auth-role-add' as const), request: fc.record({name: role})})},
  fc.record({kind: fc.constant('auth-role-delete' as const), request: fc.record({role})}),
  {
    weight: 5,
    arbitrary: fc.tuple(role, type, range).map(([name, granted, at]) => ({
      kind: 'auth-role-grant-permission' as const,
      request: {name, perm: {type: granted, ...at}},
    })),
  },
  fc
    .tuple(role, range)
    .map(([name, at]) => ({kind: 'auth-role-revoke-permission' as const, request: {role: name, ...at}})),
);

/** What the same commands leave in maps. */
class Model {
  readonly users = new Map<string, Set<string>>();
  readonly roles = new Map<string, Map<string, Range & {readonly type: string}>>();

  /** True when it changed something. */
  run({kind, request}: Command): boolean {
    switch (kind) {
      case 'auth-user-add':
        return !this.users.has(request.name) && this.users.set(request.name, new Set()) !== undefined;
      case 'auth-user-delete':
        return request.name !== 'root' && this.users.delete(request.name);
      case 'auth-user-grant-role': {
        const roles = this.users.get(request.user);
        if (roles === undefined || roles.has(request.role)) return false;
        if (request.role !== 'root' && !this.roles.has(request.role)) return false;
        roles.add(request.role);
        return true;
      }
      case 'auth-user-revoke-role':
        if (request.name === 'root' && request.role === 'root') return false;
        return this.users.get(request.name)?.delete(request.role) === true;
      case 'auth-role-add':
        return !this.roles.has(request.name) && this.roles.set(request.name, new Map()) !== undefined;
      case 'auth-role-delete':
        if (request.role === 'root' || !this.roles.delete(request.role)) return false;
        for (const roles of this.users.values()) roles.delete(request.role);
        return true;
      case 'auth-role-grant-permission': {
        const permissions = this.roles.get(request.name);
        const {perm} = request;
        if (permissions === undefined || perm === undefined) return false;
        const name = JSON.stringify([perm.key, perm.rangeEnd]);
        permissions.set(name, {key: perm.key, rangeEnd: perm.rangeEnd, type: String(perm.type)});
        return true;
      }
      case 'auth-role-revoke-permission':
        return this.roles.get(request.role)?.delete(JSON.stringify([request.key, request.rangeEnd])) === true;
    }
  }

  may(name: string, access: 'read' | 'write', asked: Range): boolean {
    const roles = this.users.get(name);
    if (roles === undefined) return false;
    if (roles.has('root')) return true;
    const granted = [...roles].flatMap((one) => [...(this.roles.get(one)?.values() ?? [])]);
    const usable = granted.filter((one) => one.type === access || one.type === 'readwrite');
    return WITNESSES.filter((at) => isIn(at, asked.key, asked.rangeEnd)).every((at) =>
      usable.some((one) => isIn(at, one.key, one.rangeEnd)),
    );
  }
}

/** A server with auth on, root, two users and two roles with something to lose, and the model of it. */
function start(release: string) {
  const server = new TestServer(release);
  server.setUp({}, {});
  const model = new Model();
  model.users.set('root', new Set(['root']));
  for (const step of FIRST_STEPS) {
    run(server, step);
    model.run(step);
  }
  return {server, model};
}

const FIRST_STEPS: readonly Command[] = [
  {kind: 'auth-role-add', request: {name: 'r1'}},
  {kind: 'auth-role-add', request: {name: 'r2'}},
  {kind: 'auth-role-grant-permission', request: {name: 'r1', perm: {type: 'readwrite', key: 'a', rangeEnd: 'b'}}},
  {kind: 'auth-role-grant-permission', request: {name: 'r2', perm: {type: 'read', key: 'b', rangeEnd: '\0'}}},
  {kind: 'auth-user-add', request: {name: 'u1'}},
  {kind: 'auth-user-add', request: {name: 'u2'}},
  {kind: 'auth-user-grant-role', request: {user: 'u1', role: 'r1'}},
];

function run(server: TestServer, command: Command): string {
  const root = {username: 'root', revision: server.store.revision};
  // In etcd, granting a range whose key already has another range may leave two copies of the second one. The model has
  // no duplicates, so the range is removed first.
  if (command.kind === 'auth-role-grant-permission' && command.request.perm !== undefined) {
    const {perm, name} = command.request;
    while (isOk(server, {kind: 'auth-role-revoke-permission', request: {role: name, ...perm}}));
  }
  const body: AuthBody =
    command.kind === 'auth-user-add' ? {kind: command.kind, request: userAdd(command.request.name, '', true)} : command;
  return outcomeOf(server.apply(body, root));
}

function isOk(server: TestServer, body: AuthBody): boolean {
  return server.apply(body, {username: 'root', revision: 1}).kind === 'ok';
}

function decisions(server: TestServer, asked: readonly Range[]): string[] {
  const outcomes: string[] = [];
  for (const username of [...USERS, 'nobody']) {
    const caller = {username, revision: server.store.revision};
    const may = (body: RaftRequestBody) => void outcomes.push(outcomeOf(server.mayApply(body, caller)));
    for (const {key: at, rangeEnd} of asked) {
      may({kind: 'range', request: rangeRequest(at, {rangeEnd})});
      may({kind: 'put', request: putRequest(at, '')});
      may({kind: 'delete-range', request: deleteRangeRequest(at, {rangeEnd})});
      may({kind: 'delete-range', request: deleteRangeRequest(at, {rangeEnd, prevKv: true})});
    }
  }
  return outcomes;
}

function expected(model: Model, asked: readonly Range[]): string[] {
  const outcomes: string[] = [];
  for (const username of [...USERS, 'nobody']) {
    for (const at of asked) {
      const one = {key: at.key, rangeEnd: ''};
      const [reads, writes] = [model.may(username, 'read', at), model.may(username, 'write', at)];
      const verdicts = [reads, model.may(username, 'write', one), writes, writes && reads];
      outcomes.push(...verdicts.map((isAllowed) => (isAllowed ? 'ok' : DENIED)));
    }
  }
  return outcomes;
}

const COARSE: readonly Range[] = [
  {key: 'a', rangeEnd: 'b'},
  {key: 'b', rangeEnd: ''},
];
const history = fc.array(command, {maxLength: 20});
const questions = fc.array(range, {minLength: 1, maxLength: 6});

describe.each(['3.3.25', '3.4.23', '3.5.16', '3.6.0'])('%s', (release) => {
  test('every decision is the model’s, also after a restart and after a snapshot', async () => {
    await fc.assert(
      fc.property(history, history, questions, (first, second, asked) => {
        const {server, model} = start(release);
        for (const step of first) {
          run(server, step);
          model.run(step);
        }
        const before = decisions(server, asked);
        expect(before).toEqual(expected(model, asked));
        const restarted = new TestServer(release, {batch: server.batch.copy()});
        expect(decisions(restarted, asked)).toEqual(before);
        // Called after every step, so that every user's permissions are cached when they change.
        for (const step of second) {
          run(restarted, step);
          model.run(step);
          expect(decisions(restarted, COARSE)).toEqual(expected(model, COARSE));
        }
        expect(decisions(restarted, asked)).toEqual(expected(model, asked));
        // The first server has cached permissions from before the snapshot, so a stale cache would be visible: 3.3 is
        // stale because of issue 13883.
        if (release === '3.3.25') return;
        server.store.recover({batch: restarted.batch.copy()});
        expect([server.store.revision, server.store.enabled]).toEqual([restarted.store.revision, true]);
        expect(decisions(server, asked)).toEqual(expected(model, asked));
      }),
      {numRuns: 60},
    );
  });

  test('two members that apply the same entries, with the same draws, end with equal stores', async () => {
    await fc.assert(
      fc.property(history, (commands) => {
        const [one, other] = [start(release).server, start(release).server];
        for (const step of commands) expect(run(one, step)).toBe(run(other, step));
        expect(contents(one)).toEqual(contents(other));
        expect(one.store.revision).toBe(other.store.revision);
      }),
      {numRuns: 30},
    );
  });
});

function contents(server: TestServer): unknown[] {
  const found: unknown[] = [];
  for (const bucket of ['auth', 'authUsers', 'authRoles'] as const) {
    server.batch.forEach(bucket, (name, value) => void found.push([bucket, name, value]));
  }
  return found;
}

test('without auth a check is a look at a boolean: nothing is read', () => {
  const server = new TestServer('3.5.16');
  server.batch.get = () => {
    throw new Error('the backend was read');
  };
  const body: RaftRequestBody = {kind: 'put', request: putRequest('k', 'v', {prevKv: true})};
  expect(server.mayApply(body, undefined)).toBeUndefined();
});
