// cluster/probes/processes/repetition.ts: makes some actions of a run again, lets their clients leave, and removes their data.
import {after, type Fiber, sleepUs, until} from '../../../base/env/fiber.ts';
import {canChange} from '../../../base/rpcs.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {referencesIn} from '../../clients/requests/request-contents.ts';
import {isApiCall, type PlannedCall} from '../../clients/requests/request-schema.ts';
import type {Fault} from '../../control/faults/fault-schema.ts';
import {awaitVoters, empty, votersOf} from '../experiments/reset.ts';
import type {Action} from './action-log.ts';
import {type ProcessSite, processesOf} from './site.ts';

/** A process that ends gives everything back. */
const ENDS_PROCESS: readonly Fault['kind'][] = [
  'kill',
  'power-off',
  'power-off-before-fsync',
  'fsync-error',
  'disk-full',
  'bad-sectors',
];
/** Longer pauses and faults are cut to this. */
const LENGTH_US_MAX = 2 * SECOND_US;
/** For the responses and events that are on their way, and for the members to notice that a client has left. */
const SETTLE_US = 30_000;
/** Until a request has reached the place where it waits for the peers. */
const GIVE_UP_US = 20_000;

export interface Repeated {
  readonly actions: readonly Action[];
  /** The member of the requests cannot reach its peers, so the code that cleans up after a failure must run. */
  readonly isCutOff?: boolean;
}

export const hasRepeatedCall = (calls: readonly PlannedCall[]): boolean =>
  calls.some((call) => call.op !== 'sleep' && isRepeated(call));

export function canBeRepeated(action: Action): boolean {
  if ('calls' in action) return hasRepeatedCall(action.calls);
  const {fault} = action;
  const crashes = 'how' in fault && (fault.how === 'kill' || fault.how === 'power-off');
  return !crashes && !ENDS_PROCESS.includes(fault.kind) && fault.kind !== 'clock';
}

/** After these, the data could not be removed, or the members would be others. */
const lasts = (rpc: string): boolean => rpc === 'Auth/AuthEnable' || canChange(rpc, 'members', 'version');

const isRepeated = (call: PlannedCall): boolean => !isApiCall(call) || !lasts(call.rpc);

const callsIn = (actions: readonly Action[]): PlannedCall[] =>
  actions.flatMap((action) => ('calls' in action ? action.calls.filter(isRepeated) : []));

const NAMES_SHOWN = 6;

export function describe({actions, isCutOff}: Repeated): string {
  const requests = callsIn(actions).flatMap((call) => {
    if (call.op === 'connect') return `a connection to the ${call.listener} listener`;
    return call.op === 'http' ? `GET ${call.path}` : isApiCall(call) ? call.rpc : [];
  });
  const faults = actions.flatMap((action) => ('fault' in action ? `the fault ${action.fault.kind}` : []));
  const names = [...new Set([...faults, ...requests])];
  const rest = names.length > NAMES_SHOWN ? [`${names.length - NAMES_SHOWN} more`] : [];
  const listed = [...names.slice(0, NAMES_SHOWN), ...rest].join(', ');
  return isCutOff === true ? `${listed}, while the member is cut off from its peers` : listed;
}

/** Each connection of a client ends, as if that had been killed. */
export function* leave(site: ProcessSite): Fiber<void> {
  site.requester.disconnect();
  const processes = processesOf(site);
  const hosts = new Set(
    processes.flatMap(({inspection}) => inspection.opened().flatMap(({kind, name}) => (kind === 'file' ? [] : name))),
  );
  for (const {name} of site.members.everyone) hosts.delete(name);
  for (const host of hosts) if (host !== site.intermediary?.name) site.port.network.resetAll(host);
  yield* sleepUs(site.env.clock, SETTLE_US);
}

/** Undefined: a voter that runs. */
function targetOf({members}: ProcessSite, member?: string): string {
  const voters = votersOf(members);
  return voters.find((name) => name === member) ?? voters[0] ?? 'm1';
}

function* act(site: ProcessSite, action: Action, afterUs: number): Fiber<void> {
  const {env, requester, nemesis, members, intermediary} = site;
  yield* sleepUs(env.clock, 1 + Math.min(afterUs, LENGTH_US_MAX));
  if ('calls' in action) {
    yield* requester.sendAll(callsIn([action]), targetOf(site, action.member));
    return;
  }
  const durationUs = Math.min(action.fault.durationUs, LENGTH_US_MAX);
  const targets = action.targets.filter((name) => members.names.includes(name) || name === intermediary?.name);
  nemesis.begin({...action.fault, durationUs}, targets);
  yield* sleepUs(env.clock, 1 + durationUs);
}

/** A proposal is lost while the member still has a leader, and is not even made afterwards. So the calls are sent twice. */
function* actCutOff(site: ProcessSite, action: Action): Fiber<void> {
  const {env, requester, nemesis, waits} = site;
  const member = targetOf(site, 'member' in action ? action.member : undefined);
  const timeoutUs = GIVE_UP_US + waits.writeUs;
  const calls = callsIn([action]).map((call) => (call.op === 'call' ? {...call, timeoutUs} : call));
  const target = {who: 'named' as const, names: [member]};
  const durationUs = waits.leaderlessUs + waits.patienceUs;
  nemesis.begin({kind: 'partition', shape: 'isolate', clientsToo: false, loses: true, atUs: 0, durationUs, target}, [
    member,
  ]);
  const leaderless = after(env.clock, waits.leaderlessUs);
  yield* requester.sendAll(calls, member);
  yield* until(leaderless);
  yield* requester.sendAll(calls, member);
}

/** Enough for the revisions just before the newest, which most calls name. */
const REVISION_COUNT = 4;

/** The leases and the revisions of the run are gone, so those that the calls refer to are made again. */
function* makeReferents(site: ProcessSite, calls: readonly PlannedCall[]): Fiber<void> {
  const references = calls.filter(isApiCall).flatMap(({request}) => referencesIn(request));
  for (const slot of new Set(references.flatMap((one) => (one.$ === 'lease' ? one.slot : [])))) {
    const grant = {op: 'call', rpc: 'Lease/LeaseGrant', request: {TTL: 600}, bind: {kind: 'lease', slot}} as const;
    yield* site.requester.ask(grant, targetOf(site));
  }
  const puts = {op: 'call', rpc: 'KV/Put', request: {key: 'z'}, times: REVISION_COUNT} as const;
  if (references.some((one) => one.$ === 'rev')) yield* site.requester.sendAll([puts], targetOf(site));
}

/** Every kind of data that the calls can leave. */
const ALL_DATA = 'Alarm LeaseGrant UserAdd RoleAdd';

/**
 * `during` is told when the actions begin and end. False: the data could not be removed, so what the processes hold says
 * nothing.
 */
export function* repeat(
  site: ProcessSite,
  {actions, isCutOff = false}: Repeated,
  during: (isOn: boolean) => void,
): Fiber<boolean> {
  const {env, nemesis} = site;
  const firstUs = Math.min(...actions.map(({fromUs}) => fromUs));
  yield* makeReferents(site, callsIn(actions));
  during(true);
  const running = actions.map((action) =>
    env.spawn('repetition', isCutOff ? actCutOff(site, action) : act(site, action, action.fromUs - firstUs)),
  );
  for (const {ended} of running) yield* until(ended);
  yield* sleepUs(env.clock, SETTLE_US);
  nemesis.lift();
  yield* leave(site);
  during(false);
  const hadFault = isCutOff || actions.some((action) => 'fault' in action);
  if (hadFault && (yield* awaitVoters(site, site.waits.patienceUs)).length > 0) return false;
  const isEmpty = (yield* empty(site, ALL_DATA)) !== undefined;
  yield* leave(site);
  return isEmpty;
}
