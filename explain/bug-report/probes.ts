// explain/bug-report/probes.ts: adds the actions that show a wrong state to a client. etcdsim's checks also look into
// members and their files, which a test cannot do.

import {textOf} from '../../cluster/protocol/generator/bindings.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Action, type ActionOf, PROXY, type Request, rpcOf, type Start, type Variable} from '../script/script.ts';
import {detailOf, PROMISES} from './go-client-helpers.ts';
import {isAboutHeaders} from './watch-complaints.ts';

const EVERY_KEY = {key: '\0', range_end: '\0'};
/** Above the ids that runs give their leases. */
const FIRST_LEASE = 900_000;
const SET_PASSWORDS: readonly string[] = ['Auth/UserAdd', 'Auth/UserChangePassword'];

const asProbe = (action: Action): Action => ({...action, isProbe: true});

/** Each stream is read before it ends. At the end each member is asked, and again after all were killed and restarted. */
export function withProbes(actions: readonly Action[], finding: Finding): Action[] {
  const {rule} = finding;
  const headers = isAboutHeaders(rule) && {hasHeaders: true as const};
  const streams = new Map<number, string>();
  const running = new Map<string, Start>();
  const read = (isEnding: (stream: number, member: string) => boolean): Action[] =>
    [...streams].flatMap(([stream, member]) =>
      isEnding(stream, member) && streams.delete(stream) ? [asProbe({do: 'events', stream, ...headers})] : [],
    );
  const own = actions.flatMap((action) => {
    if (action.do === 'watch') streams.set(action.stream, action.member);
    if (action.do === 'start') for (const start of action.starts) running.set(start.member, start);
    if (action.do === 'close') return [...read((stream) => stream === action.stream), action];
    if (action.do !== 'stop') return [action];
    running.delete(action.member);
    return [...read((_, member) => member === action.member), action];
  });
  const members = [...running.keys()];
  if (rule === 'shutdown-hangs')
    return [...own, ...members.map((member) => ({do: 'stop', member, signal: 'SIGTERM'}) as const)];
  const calls = actions.filter((action) => action.do === 'call');
  const restart: Action[] = [
    ...members.map((member) => ({do: 'stop', member, signal: 'SIGKILL'}) as const),
    {do: 'start', starts: [...running.values()]},
  ];
  let stream = Math.max(0, ...actions.map((action) => (action.do === 'watch' ? action.stream : 0)));
  const states = (): Action[] => members.flatMap((member) => stateOf(member, calls, ++stream, finding.rpc));
  const healing: Action[] = actions.some((action) => action.do === 'cut') ? [{do: 'cut', links: []}] : [];
  const probes = [...healing, ...states(), ...restart, ...states()];
  // The state of the members says nothing about a proxy.
  const hasProxy = actions.some((action) => action.do === 'start-proxy');
  const isIsolated = actions.findLast((action) => action.do === 'isolate')?.isOn === true;
  const ofProxy: Action[] = [
    ...(isIsolated ? [{do: 'isolate', isOn: false} as const] : []),
    {do: 'is-running', member: PROXY},
  ];
  return [
    ...own,
    ...(hasProxy ? ofProxy.map(asProbe) : []),
    ...(rule in PROMISES ? [{do: 'promise', rule, detail: detailOf(finding)} as const] : read(() => true)),
    ...(hasProxy ? [] : probes.map(asProbe)),
  ];
}

/** With the wait and the login that it needs after these actions. */
export function readOfAllKeys(member: string, actions: readonly Action[]): Action[] {
  const state = stateOf(
    member,
    actions.filter((action) => action.do === 'call'),
    0,
    undefined,
  );
  return state.slice(1, state.findIndex((action) => rpcOf(action) === 'KV/Range') + 1).map(asProbe);
}

/** `stream`: a number that no other probe has. `failed`: the RPC of the finding. */
function stateOf(
  member: string,
  calls: readonly ActionOf<'call'>[],
  stream: number,
  failed: string | undefined,
): Action[] {
  const leases = calls.flatMap(({rpc, request, binds}) =>
    rpc === 'Lease/LeaseGrant' ? (binds?.variable ?? request['ID'] ?? []) : [],
  );
  const compacted = calls.flatMap(({rpc, request, revision}) =>
    rpc === 'KV/Compact' && revision !== undefined ? [Number(request['revision'] ?? 0)] : [],
  );
  const history = {...EVERY_KEY, start_revision: `${Math.max(1, ...compacted)}`};
  const password = rootPasswordIn(calls);
  const variable: Variable = {$: 'token', name: `rootToken${stream}`};
  const token = password === undefined ? undefined : variable;
  const ask = (rpc: string, request: Request['request']) => ({do: 'call', member, rpc, request, token}) as const;
  const login = {...ask('Auth/Authenticate', {name: 'root', password: password ?? ''}), token: undefined};
  return [
    {do: 'is-running', member},
    {do: 'await', member},
    ...(password === undefined ? [] : [{...login, binds: {variable, path: ['token']}}]),
    ...(failed === 'Lock/Lock' ? handingOver(member, token, stream) : []),
    ask('KV/Range', EVERY_KEY),
    ask('Cluster/MemberList', {}),
    ask('Lease/LeaseLeases', {}),
    ...leases.map((ID) => ask('Lease/LeaseTimeToLive', {ID, keys: true})),
    ask('Maintenance/Alarm', {}),
    {...ask('Watch/Watch', {create_request: history}), do: 'watch', stream},
    {do: 'events', stream},
  ];
}

/** The second caller waits until the lease of the first has ended. */
function handingOver(member: string, token: Variable | undefined, number: number): Action[] {
  const leases = ['2', '600'].map((TTL, at) => ({TTL, ID: `${FIRST_LEASE + 2 * number + at}`}));
  const call = (rpc: string, request: Request['request']): Action => ({do: 'call', member, rpc, request, token});
  return leases.flatMap((lease) => [
    call('Lease/LeaseGrant', lease),
    call('Lock/Lock', {name: `handed-over${number}`, lease: lease.ID}),
  ]);
}

/** Undefined: authentication is off at the end. */
function rootPasswordIn(all: readonly ActionOf<'call'>[]): string | undefined {
  const calls = all.filter(({revision}) => revision !== undefined);
  const last = calls.findLast(({rpc}) => rpc === 'Auth/AuthEnable' || rpc === 'Auth/AuthDisable');
  const set = calls.findLast(({rpc, request}) => SET_PASSWORDS.includes(rpc) && request['name'] === 'root');
  return last?.rpc === 'Auth/AuthEnable' && set !== undefined ? textOf(set.request['password']) : undefined;
}
