// cluster/clients/traffic/workloads/user-admin.ts: root. It makes the users of the run, enables authentication, and then changes users, roles and
// permissions until the run ends. Now and then authentication is disabled for a moment.

import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import {until} from '../../../../base/env/fiber.ts';
import type {Random} from '../../../../base/random.ts';
import type {Permission} from '../../../../server-core/etcdserverpb/auth-messages.ts';
import type {LeaseGrantResponse} from '../../../../server-core/etcdserverpb/lease-messages.ts';
import type {Method} from '../../../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../../../server-core/etcdserverpb/rpc.ts';
import {putRequest} from '../../../../server-core/etcdserverpb/types.ts';
import type {RecordedClient} from '../../../evidence/recorded-client.ts';
import {APP, APP_ROLE, type CheckedRequests, passwordOf, ROOT, USER_NAMES} from '../users.ts';
import type {Workplace} from '../workload.ts';

const ROLES = ['red', 'green', 'blue'] as const;
const CHANGE_US_MIN = 100_000;
const CHANGE_US_MAX = 1_500_000;
const AGAIN_US = 100_000;
const OFF_US_MAX = 1_000_000;

/** A permission that a role has or had. */
interface Granted {
  readonly role: string;
  readonly key: string;
  readonly rangeEnd: string;
}

/** A role that a user probably has. */
interface Membership {
  readonly user: string;
  readonly role: string;
}

type AuthCall = readonly [verb: string, request: object];

/** What an administrator needs of its workplace. */
export type AdminPlace = Pick<Workplace, 'pause' | 'random'> & {
  readonly client: RecordedClient;
  readonly keys: readonly string[];
  readonly checked: CheckedRequests;
};

export function* administer(env: Env, place: AdminPlace): Fiber<void> {
  const {client, pause, random, checked} = place;
  const granted: Granted[] = [];
  const memberships = firstMemberships();
  for (const calls of setup(place)) {
    const running = calls.map((call) => env.spawn('setup', repeat(place, call)));
    for (const {ended} of running) yield* until(ended);
  }
  while (yield* pause(random.between(CHANGE_US_MIN, CHANGE_US_MAX))) {
    const drawn = random.below(20);
    if (drawn === 0) {
      yield* ask(client, ['AuthDisable', {}]);
      if (!(yield* pause(random.below(OFF_US_MAX)))) return;
      yield* repeat(place, ['AuthEnable', {}]);
    } else if (drawn < 6) yield* attachKeys(place);
    else if (checked.changedPermissions) yield* ask(client, drawChange(place, granted, memberships));
    else yield* ask(client, newPassword(random));
  }
}

function* ask(client: RecordedClient, [verb, fields]: AuthCall) {
  const method = `/etcdserverpb.Auth/${verb}` as Method;
  return yield* client.call({method, request: RPCS[method].request.make(fields)});
}

/** Until the call has taken effect, or the run is over. */
function* repeat({client, pause}: AdminPlace, call: AuthCall): Fiber<void> {
  while (!(yield* isDone(client, call)) && (yield* pause(AGAIN_US)));
}

/** Has the call taken effect, perhaps by an earlier attempt? */
function* isDone(client: RecordedClient, call: AuthCall): Fiber<boolean> {
  const result = yield* ask(client, call);
  return result.kind === 'ok' || result.message.includes('already exists');
}

const addUser = (name: string, password: string): AuthCall => [
  'UserAdd',
  {name, password, options: {noPassword: false}},
];

const firstMemberships = (): Membership[] =>
  USER_NAMES.map((user, i) => ({user, role: ROLES[i % ROLES.length] ?? ROLES[0]}));

/** The calls of each list are sent together, after those before them: authentication is enabled early, although many calls fail during faults. */
function setup({random, keys}: AdminPlace): readonly (readonly AuthCall[])[] {
  const everything: Permission = {type: 'readwrite', key: '\0', rangeEnd: '\0'};
  const memberships = [{user: ROOT.name, role: 'root'}, {user: APP.name, role: APP_ROLE}, ...firstMemberships()];
  return [
    [
      ...[ROOT, APP].map(({name, password}) => addUser(name, password)),
      ...USER_NAMES.map((name) => addUser(name, passwordOf(name, false))),
      ...[APP_ROLE, ...ROLES].map((name): AuthCall => ['RoleAdd', {name}]),
    ],
    [
      ['RoleGrantPermission', {name: APP_ROLE, perm: everything}],
      ...[...ROLES, ...ROLES].map(
        (name): AuthCall => ['RoleGrantPermission', {name, perm: drawPermission(random, keys)}],
      ),
      ...memberships.map((membership): AuthCall => ['UserGrantRole', membership]),
    ],
    [['AuthEnable', {}]],
  ];
}

/** One key, a range, or all keys from one on. */
function drawPermission(random: Random, keys: readonly string[]): Permission {
  const type = random.pick(['read', 'write', 'readwrite', 'readwrite'] as const);
  const from = random.below(keys.length);
  const key = keys[from] ?? '';
  // Few keys each, so that most changes matter.
  const rangeEnd = random.below(3) > 0 ? '' : random.pick(['\0', ...keys.slice(from + 1)]);
  return {type, key, rangeEnd};
}

/** The applications get the same one again. Their tokens end nevertheless. */
const newPassword = (random: Random): AuthCall => {
  if (random.below(3) === 0) return ['UserChangePassword', APP];
  const name = random.pick(USER_NAMES);
  return ['UserChangePassword', {name, password: passwordOf(name, random.below(2) === 0)}];
};

/** Many of these changes are impossible at the moment, because a user or a role does not exist. */
function drawChange({random, keys}: AdminPlace, granted: Granted[], memberships: Membership[]): AuthCall {
  const [user, role] = [random.pick(USER_NAMES), random.pick(ROLES)];
  const taken = random.below(memberships.length + 1);
  const {user: name, role: lost} = memberships[taken] ?? {user, role};
  const grant: AuthCall = ['UserGrantRole', {user, role}];
  const revocation: AuthCall = ['UserRevokeRole', {name, role: lost}];
  const perm = drawPermission(random, keys);
  const {key, rangeEnd} = perm;
  const revoked = granted[random.below(granted.length + 1)] ?? {role, key, rangeEnd};
  granted.push({role, key, rangeEnd});
  const call = random.pickWeighted<AuthCall>([
    {weight: 4, item: ['RoleGrantPermission', {name: role, perm}]},
    {weight: 4, item: ['RoleRevokePermission', revoked]},
    {weight: 8, item: grant},
    {weight: 8, item: revocation},
    {weight: 1, item: ['UserGrantRole', {user, role: 'root'}]},
    {weight: 2, item: ['UserRevokeRole', {name: user, role: 'root'}]},
    {weight: 10, item: newPassword(random)},
    {weight: 1, item: ['UserDelete', {name: user}]},
    {weight: 3, item: addUser(user, passwordOf(user, random.below(2) === 0))},
    {weight: 1, item: ['RoleDelete', {role}]},
    {weight: 2, item: ['RoleAdd', {name: role}]},
    // A user that had the role root may have disabled it.
    {weight: 2, item: ['AuthEnable', {}]},
  ]);
  if (call === grant) memberships.push({user, role});
  if (call === revocation) memberships.splice(taken, 1);
  return call;
}

/** Attaches a few keys to a lease, so that users try to end it, or to attach keys of their own. */
function* attachKeys({client, random, keys}: AdminPlace): Fiber<void> {
  const method = '/etcdserverpb.Lease/LeaseGrant';
  const granted = yield* client.ask<LeaseGrantResponse>(
    method,
    RPCS[method].request.make({ttl: random.between(5, 15)}),
  );
  if (granted.kind === 'error') return;
  const {id: lease} = granted.response;
  for (const key of random.shuffle(keys).slice(0, random.between(1, 2))) {
    yield* client.call({method: '/etcdserverpb.KV/Put', request: putRequest(key, `of lease ${lease}`, {lease})});
  }
}
