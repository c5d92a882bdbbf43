// runs/baseline/differential/tables/requests.ts: each form of each request, by each caller, over gRPC and HTTP. All are made from the
// API's schema, so a new RPC or field needs no entry here.

import {SECOND_US} from '../../../../base/time-units.ts';
import {repetitionsIn} from '../../../../cluster/clients/requests/request-contents.ts';
import type {PlannedCall} from '../../../../cluster/clients/requests/request-schema.ts';
import {JWT_FLAG} from '../../../../cluster/setup/token-key.ts';
import {WATCH} from '../../../../scenarios/search/space/calls.ts';
import {pause, requests} from '../../../../scenarios/search/space/moves.ts';
import {
  type Action,
  byCaller,
  CALLERS,
  type Caller,
  callsOf,
  inHarmlessOrder,
  isRemoval,
  varied,
} from '../../experiments/actions/action.ts';
import {allRequests} from '../../experiments/actions/catalog.ts';
import {allFormsOf, pairsOf, requestActions} from '../../experiments/actions/requests.ts';
import {transactions} from '../../experiments/actions/wide-requests.ts';
import {ONE, type Site, THREE} from '../../experiments/draft.ts';
import type {Script} from '../script.ts';

/** The streams below are those of the past and of the looks. */
const OWN_STREAMS = {first: 20, count: 970} as const;
/** etcd: etcdhttp's handlers, with the parameters that they read. */
const PAGES = [
  '/health?serializable=true',
  '/health?exclude=NOSPACE',
  '/livez?verbose',
  '/livez/serializable_read',
  '/readyz?verbose',
  '/readyz?exclude=data_corruption',
  '/readyz/linearizable_read',
  '/debug/vars',
  '/v2/keys',
  '/v3/unknown',
];
/** Such a value costs as much as many other requests. */
const LARGE_BYTES = 100_000;

const withoutRepeats = (actions: readonly Action[]): Action[] => [
  ...new Map(actions.map((one) => [one.name, one])).values(),
];

function once<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}

const pageAction = (path: string): Action => {
  const name = `a GET of ${path}`;
  return {
    name,
    kind: 'HTTP',
    subjects: ['history'],
    moves: [requests(name, {op: 'http', path})],
    rank: 1,
    isRead: true,
  };
};

/** Each with one field changed at most, also inside of transactions. */
export const allForms: () => readonly Action[] = once(() =>
  withoutRepeats([
    ...allRequests().filter(({caller}) => caller === undefined),
    ...requestActions(allFormsOf),
    ...transactions(allFormsOf),
    ...PAGES.map(pageAction),
  ]),
);

export const allPairs: () => readonly Action[] = once(() => requestActions(pairsOf));

/** The usual form of each request. A login and a read of alarms are among them. */
export const usualForms = (): Action[] =>
  allForms().filter((action) => action.rank === 0 || callsOf(action)[0]?.request?.['action'] === 'GET');

export const isSmall = (action: Action): boolean =>
  callsOf(action).every(({request}) => repetitionsIn(request) < LARGE_BYTES);

export const needsUsers = ({subjects}: Action): boolean => subjects.includes('users');

/** It leaves the past as it is. */
const isPassive = ({isRead, kind}: Action): boolean => isRead === true || kind === `${WATCH} create_request`;

/**
 * Gives each new watch and each renewal its own stream, so that an error ends no other, and the result has one cause. A watch
 * is asked for its progress at once.
 */
function onOwnStream(action: Action, index: number): Action {
  const stream = OWN_STREAMS.first + (index % OWN_STREAMS.count);
  const createsWatch = callsOf(action).some(({request}) => request?.['create_request'] !== undefined);
  const moved = (call: PlannedCall): PlannedCall[] => {
    if (call.op !== 'send' || (call.rpc === WATCH && !createsWatch)) return [call];
    const progress = {...call, stream, request: {progress_request: {}}};
    return [{...call, stream}, ...(call.rpc === WATCH && callsOf(action).length === 1 ? [progress] : [])];
  };
  return {
    ...action,
    moves: action.moves.map((move) => (move.do === 'requests' ? {...move, calls: move.calls.flatMap(moved)} : move)),
  };
}

/** For one script. Those that the cluster cannot have are left out. */
export const chained = (actions: readonly Action[], {memberCount}: Site): Action[] =>
  inHarmlessOrder(withoutRepeats(actions).filter(({needsPeers}) => memberCount > 1 || needsPeers !== true)).map(
    onOwnStream,
  );

/** What concerns the same things needs the same past. */
export const bySubject = (actions: readonly Action[]): Map<string, Action[]> =>
  Map.groupBy(actions, ({subjects}) => subjects[0] ?? 'keys');

/** Forms of these destroy what the next form needs. */
const usesUpPast = (action: Action): boolean =>
  (isRemoval(action) && !needsUsers(action)) || action.usesUpCluster === true;

/**
 * A request that changes something gets a new past. Reads and watches of one RPC share theirs, and so do its rare forms, most of
 * which etcd rejects.
 */
export function scriptsOfEach(actions: readonly Action[]): Script[] {
  const common = new Set(allRequests().map(({name}) => name));
  const isShared = (action: Action): boolean => isPassive(action) || !(common.has(action.name) || usesUpPast(action));
  const shared = Map.groupBy(actions.filter(isShared), ({kind, isRead}) => `${kind} ${isRead}`);
  const own = actions.filter((action) => !isShared(action));
  // Large values come last, because they would make the database slow to read for all later scripts.
  const groups = [
    ...shared.values(),
    ...[...own.filter(isSmall), ...own.filter((action) => !isSmall(action))].map((action) => [action]),
  ];
  return groups
    .map((group) => ({site: ONE, actions: chained(group, ONE)}))
    .filter((script) => script.actions.length > 0);
}

/** Only root can use up the cluster. If another caller can, that is the difference. */
export const asCaller = (action: Action, caller: Caller): Action => ({
  ...byCaller(action, caller),
  usesUpCluster: caller === 'root' && action.usesUpCluster === true,
});

/** etcd checks permissions before a request has any effect, so the requests of one caller share a past. */
export const scriptsOfCallers = (actions: readonly Action[]): Script[] =>
  CALLERS.flatMap((caller) => {
    // Requests about users are made by root anyway. alice differs from bob only where a request gets through, and a token is
    // checked whatever the fields are.
    const isWanted = (action: Action): boolean =>
      caller === 'root'
        ? !needsUsers(action)
        : (caller !== 'alice' && caller !== 'forged') || action.rank === 0 || action.kind.startsWith('Lease/');
    const own = actions.filter((action) => isSmall(action) && isWanted(action));
    const [withPeers, alone] = [true, false].map((needs) => own.filter(({needsPeers = false}) => needsPeers === needs));
    return [
      {site: ONE, all: alone},
      {site: THREE, all: withPeers},
    ].flatMap(({site, all = []}) =>
      all.length === 0
        ? []
        : [
            {
              site,
              actions: chained(
                all.map((action) => asCaller(action, caller)),
                site,
              ),
            },
          ],
    );
  });

const TOKEN_SECONDS = 2;

/** The usual requests with a JWT in place of a simple token, and with a token of each kind that has expired. */
export function scriptsOfTokens(): Script[] {
  const usual = usualForms().filter(
    (action) => isSmall(action) && action.usesUpCluster !== true && !needsUsers(action) && action.kind !== 'HTTP',
  );
  // etcd looks for expired simple tokens once in a second.
  const wait = pause((TOKEN_SECONDS + 2) * SECOND_US);
  const expiry: Action = {
    name: 'the expiry of the tokens',
    kind: 'time',
    subjects: ['users'],
    moves: [wait],
    rank: 0,
    expiresTokens: true,
  };
  const by = (...callers: Caller[]): Action[] =>
    chained(
      callers.flatMap((caller) => usual.map((action) => asCaller(action, caller))),
      ONE,
    );
  const siteWith = (name: string, value: string): Site => ({...ONE, setting: [{of: 'flag', name, value}]});
  const shortLived = [
    siteWith('auth-token-ttl', `${TOKEN_SECONDS}`),
    siteWith('auth-token', JWT_FLAG.replace(/ttl=.*/, `ttl=${TOKEN_SECONDS}s`)),
  ];
  return [
    {site: siteWith('auth-token', JWT_FLAG), actions: by('forged', 'dave', 'alice')},
    ...shortLived.map((site) => ({site, setup: [expiry], actions: by('alice')})),
  ];
}

/** Each route with the usual forms of its RPC: without users, and by each caller. */
export function scriptsOfGateway(routes: readonly {readonly rpc: string; readonly route: string}[]): Script[] {
  const actions = routes.flatMap(({rpc, route}) =>
    usualForms()
      .filter(
        (action) => callsOf(action).length === 1 && callsOf(action)[0]?.rpc === rpc && action.usesUpCluster !== true,
      )
      .map((action) => varied(action, `through ${route}`, (move) => ({...move, route}))),
  );
  const callers = ['nobody', 'dave', 'root'] as const;
  return [
    actions.filter((action) => !needsUsers(action)),
    ...callers.map((caller) => actions.map((one) => asCaller(one, caller))),
  ].map((own) => ({site: ONE, actions: chained(own, ONE)}));
}
