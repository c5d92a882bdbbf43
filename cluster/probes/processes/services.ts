// cluster/probes/processes/services.ts: in a healthy cluster, every service of every member must make progress. Each gets the
// shortest use that needs its own goroutines: a watch an event, and a lock a waiter to which it is handed over.

import {type Fiber, sleepUs, until} from '../../../base/env/fiber.ts';
import {serviceHangs} from '../../../checkers/processes/hangs.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {votersOf} from '../experiments/reset.ts';
import type {ProcessSite} from './site.ts';
import {Use, unfinishedAmong} from './use.ts';

/** Until the second caller of a lock waits. */
const QUEUE_US = 40_000;
/** No plan uses these ids. */
const LEASES = ['7000000000001', '7000000000002'] as const;

function* handOverLock(use: Use): Fiber<void> {
  const {env} = use.site;
  const [first, second] = LEASES;
  const held = yield* use.ask('Lock/Lock', {name: use.key, lease: first});
  if (held === undefined) return;
  const waiter = env.spawn('waiter', use.ask('Lock/Lock', {name: use.key, lease: second}));
  yield* sleepUs(env.clock, QUEUE_US);
  if ((yield* use.ask('Lock/Unlock', {key: held['key'] ?? ''})) === undefined) return;
  use.rpc = 'Lock/Lock';
  yield* until(waiter.ended);
}

function* useMaintenance(use: Use): Fiber<void> {
  for (const method of ['Status', 'HashKV', 'Snapshot']) yield* use.ask(`Maintenance/${method}`);
}

/** A member that hangs in one service often hangs in those that need it, so those come later. The watch has KV's write. */
const SERVICES: Readonly<Record<string, (use: Use) => Fiber<unknown>>> = {
  KV: (use) => use.ask('KV/Range', {key: use.key}),
  Watch: (use) =>
    use.exchange('Watch/Watch', {create_request: {key: use.key}}, () => use.ask('KV/Put', {key: use.key})),
  Lease: (use) => use.exchange('Lease/LeaseKeepAlive', {ID: LEASES[0]}),
  Cluster: (use) => use.ask('Cluster/MemberList'),
  Auth: (use) => use.ask('Auth/RoleList'),
  Maintenance: useMaintenance,
  Lock: handOverLock,
  Election: (use) => use.ask('Election/Campaign', {name: use.key, lease: LEASES[0]}),
  HTTP: (use) => use.get('/health'),
};

function* grantLeases(use: Use): Fiber<void> {
  const grants = LEASES.map((ID) => use.site.env.spawn('grant', use.ask('Lease/LeaseGrant', {ID, TTL: 600})));
  for (const {ended} of grants) yield* until(ended);
}

interface Tried {
  readonly service: string;
  readonly use: Use;
  readonly run: (use: Use) => Fiber<unknown>;
}

/** All at once, so that they share their syncs. Returns a finding for the first service of each member that hangs. */
function* hangsAmong(all: readonly Tried[], site: ProcessSite): Fiber<Finding[]> {
  const {env, port, waits} = site;
  const started = all.map((one) => ({...one, fiber: env.spawn(one.service, one.run(one.use))}));
  const hanging = yield* unfinishedAmong(site, started);
  const firsts = hanging.filter((one) => one === hanging.find(({use}) => use.member === one.use.member));
  const findings = firsts.map(({service, use: {member, rpc}}) => {
    const goroutines = port.machines?.machine(member).inspector.process?.goroutines();
    return serviceHangs({member, service, rpc}, waits.patienceUs, goroutines);
  });
  for (const {fiber} of hanging) fiber.cancel();
  return findings;
}

export interface ServicesResult {
  readonly findings: readonly Finding[];
  /** False: some were rejected before they could show their progress. */
  readonly isComplete: boolean;
}

export function* tryServices(site: ProcessSite): Fiber<ServicesResult> {
  const voters = votersOf(site.members);
  const tried = (member: string, service: string, run: Tried['run']): Tried => ({
    service,
    use: new Use(site, member, service),
    run,
  });
  const grants = voters.slice(0, 1).map((member) => tried(member, 'Lease', grantLeases));
  const all = voters.flatMap((member) => Object.entries(SERVICES).map((entry) => tried(member, ...entry)));
  const ofGrants = yield* hangsAmong(grants, site);
  const findings = ofGrants.length > 0 ? ofGrants : yield* hangsAmong(all, site);
  return {findings, isComplete: ![...grants, ...all].some(({use}) => use.isIncomplete)};
}
