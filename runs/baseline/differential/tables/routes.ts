// runs/baseline/differential/tables/routes.ts: HTTP routes of both ports with each method, and with bodies that they cannot use.

import {CLIENT_PORT, PEER_PORT} from '../../../../cluster/control/members/member-program.ts';
import {grouped} from '../../../../reports/format.ts';
import {requests} from '../../../../scenarios/search/space/moves.ts';
import {CLIENT_ROUTES, PEER_ROUTES} from '../../../../scenarios/search/space/routes.ts';
import type {Action} from '../../experiments/actions/action.ts';
import {ONE} from '../../experiments/draft.ts';
import type {Script} from '../script.ts';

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
  [actionsOf(PEER_PORT, PEER_ROUTES), actionsOf(CLIENT_PORT, CLIENT_ROUTES)].map((actions) => ({site: ONE, actions}));
