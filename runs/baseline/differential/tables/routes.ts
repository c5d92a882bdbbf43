// runs/baseline/differential/tables/routes.ts: HTTP routes of both ports with each method, and with bodies that they cannot use.
// The binary does not list these routes, so a new one must be added here.
import {CLIENT_PORT, PEER_PORT} from '../../../../cluster/members/member-program.ts';
import {grouped} from '../../../../reports/format.ts';
import {requests} from '../../../../scenarios/search/space/moves.ts';
import type {Action} from '../../experiments/actions/action.ts';
import {ONE} from '../../experiments/draft.ts';
import type {Script} from '../script.ts';

/** etcd: newPeerHandler, and Transport.Handler in rafthttp. /raft/probing is left out, because it answers with the time. */
const OF_PEERS = [
  '/members',
  '/members/promote/1',
  '/members/promote/x',
  '/members/hashkv',
  '/leases',
  '/leases/internal',
  '/downgrade/enabled',
  '/version',
  '/raft',
  '/raft/snapshot',
  '/raft/stream/message/1',
  '/raft/stream/msgapp/1',
  '/unknown',
];
/** One of each kind of handler. The gateway's routes get their valid requests from scriptsOfGateway(). */
const OF_CLIENTS = ['/health', '/livez', '/readyz', '/version', '/debug/vars', '/v2/keys/a', '/v3/kv/put', '/v3/watch'];

const METHODS = [undefined, 'POST', 'PUT', 'DELETE', 'OPTIONS'] as const;
/** None, a malformed one, and one that is larger than any that a member sends to most routes. */
const BODY_BYTES = [undefined, 10, 100_000] as const;

const actionsOf = (port: number, paths: readonly string[]): Action[] =>
  paths.flatMap((path) =>
    METHODS.flatMap((method) =>
      (method === undefined || method === 'POST' ? BODY_BYTES : [undefined]).map((bodyBytes): Action => {
        const body = bodyBytes === undefined ? '' : ` with ${grouped(bodyBytes)} bytes`;
        const name = `the request ${method ?? 'GET'} ${path} on the ${port === PEER_PORT ? 'peer' : 'client'} port${body}`;
        const move = {...requests(name, {op: 'http', path}), server: `${ONE.member}:${port}`, method, bodyBytes};
        return {name, kind: 'HTTP', subjects: [], moves: [move], rank: 1};
      }),
    ),
  );

export const scriptsOfRoutes = (): Script[] =>
  [actionsOf(PEER_PORT, OF_PEERS), actionsOf(CLIENT_PORT, OF_CLIENTS)].map((actions) => ({site: ONE, actions}));
