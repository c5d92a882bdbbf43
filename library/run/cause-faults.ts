// library/run/cause-faults.ts: begins the faults of a case: finds whom each one hits, a member or a Go program.

import {InputError} from '../../base/input-error.ts';
import type {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {LINK_FAULTS, ONLY_FOR_MEMBERS} from '../../cluster/control/faults/fault-scope.ts';
import {withMovedStalls} from '../../cluster/control/faults/moved-stalls.ts';
import {replicaFor, replicasAmong} from '../../cluster/control/faults/replica-faults.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import type {Fault} from '../api/cluster.ts';
import type {FaultKind, FaultSpec} from '../api/faults.ts';
import type {Driver} from '../journal/driver.ts';
import type {ChangedRun} from './changed-run.ts';
import {toUs} from './duration.ts';
import {checkFault, defaultTarget, drawFault} from './faults.ts';
import {WaitedInVain} from './step-failed.ts';
import type {CaseTime} from './time.ts';

const LOCK_WITHIN_SECONDS = 60;

interface Named {
  readonly name: string;
}

/** What is needed of a cluster. */
interface FaultPlace {
  readonly port: ClusterPort;
  readonly time: CaseTime;
  readonly driver: Driver;
  readonly changed: ChangedRun;
  readonly members: readonly Named[];
  find(target: Named | string): Promise<Named>;
}

interface Aim {
  readonly targets: readonly Named[];
  /** Those between which links exist for the fault. */
  readonly known: readonly Named[];
  readonly durationUs?: number | undefined;
}

const namesOf = (named: readonly Named[]): string[] => named.map(({name}) => name);

/** Throws InputError. */
export async function causeFault(place: FaultPlace, {on, from, for: time, ...kind}: FaultSpec): Promise<Fault> {
  checkFault(kind, ['on', 'from', 'for']);
  if (from !== undefined && !LINK_FAULTS.includes(kind.kind))
    throw new InputError(`fault ${kind.kind}: 'from' is for ${LINK_FAULTS.join(', ')}`);
  const targets = await findAll(place, on ?? defaultTarget(kind));
  const [program] = replicasAmong(namesOf(targets), place.port);
  if (program !== undefined && ONLY_FOR_MEMBERS.includes(kind.kind))
    throw new InputError(`fault ${kind.kind}: it is only for members, and ${program} is a program`);
  const known = from === undefined ? place.members : [...targets, ...(await findAll(place, from))];
  const durationUs = time === undefined ? undefined : toUs(time, 'fault: for');
  return beginFault(place, kind, {targets, known, durationUs});
}

export function causeRandomFault(place: FaultPlace, random: Random, kinds: readonly FaultKind['kind'][]): void {
  const {members, port} = place;
  const {kind, durationUs, targetCount} = drawFault(random, kinds, members.length);
  const leader = port.leader();
  const others = random.shuffle(members.filter(({name}) => name !== leader));
  const first = leader === undefined || random.below(2) === 0 ? [] : [{name: leader}];
  beginFault(place, kind, {targets: [...first, ...others].slice(0, targetCount), known: members, durationUs});
}

async function findAll(place: FaultPlace, wanted: NonNullable<FaultSpec['on']>): Promise<readonly Named[]> {
  const list: readonly (Named | string)[] = typeof wanted === 'string' || 'name' in wanted ? [wanted] : wanted;
  return list.includes('all') ? place.members : Promise.all(list.map((one) => findTarget(place, one)));
}

function findTarget(place: FaultPlace, target: Named | string): Named | Promise<Named> {
  const name = typeof target === 'string' ? target : target.name;
  if (place.driver.programs?.hosts.has(name) === true || place.driver.routes.intermediary?.process.name === name)
    return {name};
  return name === 'lock-holder' ? findLockHolder(place) : place.find(target);
}

async function findLockHolder({port, time}: FaultPlace): Promise<Named> {
  const holder = (): string | undefined => replicaFor({who: 'lock-holder'}, port);
  await time.until(() => holder() !== undefined, LOCK_WITHIN_SECONDS * SECOND_US);
  const name = holder();
  if (name === undefined) throw new WaitedInVain(`no Go program has held a lock within ${LOCK_WITHIN_SECONDS}s`);
  return {name};
}

function beginFault({driver, changed}: FaultPlace, kind: FaultKind, {targets, known, durationUs}: Aim): Fault {
  const id = driver.perform({
    do: 'begin-fault',
    kind: kind.kind === 'stalls' ? withMovedStalls(kind, changed.places) : kind,
    targets: namesOf(targets),
    members: namesOf(known),
    clientHosts: driver.clientHosts,
    ...(durationUs === undefined ? {} : {durationUs}),
  });
  return {stop: () => driver.perform({do: 'end-fault', id})};
}
