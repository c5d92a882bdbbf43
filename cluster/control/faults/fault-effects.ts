// cluster/control/faults/fault-effects.ts: what each kind of fault does to its targets, and how it ends.

import {must, unreachable} from '../../../base/assert.ts';
import {InputError} from '../../../base/input-error.ts';
import {type FaultSettings, failpointSettings, partitionSettings} from '../../../history/timeline.ts';
import type {DiskFaultRule, DiskPlace, FaultHandle} from '../../../sim/disk-faults.ts';
import type {FailpointAction} from '../../../sim/failpoints.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ClusterPort} from '../../port.ts';
import {bytesPerSecondOf} from './bandwidth.ts';
import {armClientFault} from './client-faults.ts';
import {obstacleTo} from './fault-needs.ts';
import {type ClientFault, type Fault, isClientFault} from './fault-schema.ts';
import type {FaultedMembers, Release} from './faulted-members.ts';
import {type FileRole, operationOf, roleOf, ruleOf} from './file-roles.ts';
import {armFunctionFault, detailOf} from './function-fault.ts';
import {holdMessage} from './hold-message.ts';
import {noteIdleFault} from './idle-faults.ts';
import {aroundTargets, directionsOf} from './partitions.ts';
import {hostsOf, replicasAmong, withReplicas} from './replica-faults.ts';
import {armStalls, detailOfStalls} from './stalls-fault.ts';

/** An active fault. */
export interface Effect extends FaultSettings {
  readonly lift: () => void;
}

/** Where faults take place. */
export interface FaultScene {
  readonly port: ClusterPort;
  readonly members: FaultedMembers;
  readonly clientHosts: readonly string[];
}

type Targets = readonly string[];

const NOTHING = (): void => undefined;

const releaseAll = (releases: readonly Release[]): void => {
  for (const release of releases) release();
};

/** Applies the fault to its targets. */
export function applyFault(fault: Fault, targets: Targets, scene: FaultScene): Effect {
  const {port, members} = scene;
  const replicas = replicasAmong(targets, port);
  if (isClientFault(fault)) return onProgram(fault, targets, replicas, scene);
  return onMachines(
    fault,
    targets,
    replicas.length === 0 ? scene : {...scene, members: withReplicas(members, replicas, port)},
  );
}

/** Each replica among the targets has the fault for itself, with all members. */
function onProgram(fault: ClientFault, targets: Targets, replicas: Targets, scene: FaultScene): Effect {
  const {port, members, clientHosts} = scene;
  const named = targets.filter((name) => !replicas.includes(name));
  const everything = {shape: 'isolate', clientsToo: true} as const;
  const hosts = [...new Set([...clientHosts, ...hostsOf(port)])];
  const aim = {
    port,
    targets: named.length === 0 ? members.names : named,
    isolate: (member: string) => port.network.cut(directionsOf(everything, [member], members.names, hosts)).lift,
  };
  const lifts = (replicas.length === 0 ? [undefined] : replicas).map((replica) =>
    armClientFault(fault, {...aim, replica}),
  );
  return {detail: 'waits for the program', lift: () => releaseAll(lifts)};
}

function onMachines(fault: Exclude<Fault, ClientFault>, targets: Targets, scene: FaultScene): Effect {
  const {port, members} = scene;
  switch (fault.kind) {
    case 'kill':
    case 'power-off': {
      const {kind} = fault;
      const releases = targets.map((name) => members.takeDown(name, kind));
      return {detail: kind === 'kill' ? 'SIGKILL' : 'power lost', lift: () => releaseAll(releases)};
    }
    case 'pause': {
      const releases = targets.map((name) => members.pause(name));
      return {detail: 'SIGSTOP', lift: () => releaseAll(releases)};
    }
    case 'partition':
      return partition(fault, targets, scene);
    case 'hold-message':
      return {detail: `holds ${fault.type} number ${fault.afterHits}`, lift: holdMessage(fault, targets, port)};
    case 'bad-link':
      return badLink(fault, targets, scene);
    case 'clog': {
      const inward = aroundTargets(targets, members.names).filter(([, to]) => targets.includes(to));
      return {detail: 'frames to it are queued', lift: port.network.clog(inward).lift};
    }
    case 'reset-connections':
      for (const name of targets) port.network.resetAll(name);
      return {detail: 'all connections reset', lift: NOTHING};
    case 'unknown-host': {
      const lifts = machinesOf(targets, port).map(({name, names}) => names.withhold(name).lift);
      return {detail: 'its host name does not resolve', lift: () => releaseAll(lifts)};
    }
    case 'slow-disk':
      return onDisks(targets, {kind: 'slow', factor: fault.factor}, `${fault.factor} times as slow`, port);
    case 'stall-disk':
      return onDisks(targets, {kind: 'stalled'}, 'nothing returns', port);
    case 'block-log': {
      const drains = machinesOf(targets, port).map(({log}) => log.block());
      return {detail: 'its log is not read', lift: () => releaseAll(drains)};
    }
    case 'no-descriptors':
      return exhaustDescriptors(targets, scene);
    case 'fsync-error':
      // The page cache drops the data that was not written, except on the system `kept-cache`.
      return stopsServer(targets, {kind: 'sync-error', cache: 'dropped'}, 'fsync fails with EIO', scene);
    case 'disk-full':
      return stopsServer(targets, {kind: 'full', capacityBytes: 0}, 'no room left', scene);
    case 'bad-sectors':
      return damageSectors(fault, targets, scene);
    case 'disk-error': {
      const {file, call, oneIn} = fault;
      const rule = {kind: 'error', operations: [operationOf(call)], code: 'EIO', ...on(file, oneIn)} as const;
      return onFiles(targets, rule, `EIO on ${call} of ${file}`, scene);
    }
    case 'ignored-directory-fsync':
      return onFiles(targets, {kind: 'directory-sync-ignored'}, 'fsync of directories does nothing', scene);
    case 'power-off-before-fsync':
      return cutPowerAtWrite(fault, targets, scene);
    case 'clock':
      return shiftClocks(fault, targets, port);
    case 'failpoint':
      return armFailpoint(fault, targets, scene);
    case 'function': {
      const disarms = machinesOf(targets, port).map((machine) => armFunctionFault(fault, machine, port));
      const releases = fault.how === 'stall' ? [] : targets.map((name) => members.bringBack(name));
      return {detail: detailOf(fault), lift: () => releaseAll([...disarms, ...releases])};
    }
    case 'stalls': {
      const disarms = machinesOf(targets, port).map((machine) => armStalls(fault, machine, port));
      return {detail: detailOfStalls(fault), lift: () => releaseAll(disarms)};
    }
    default:
      return unreachable(fault);
  }
}

function partition(
  fault: Extract<Fault, {kind: 'partition'}>,
  targets: Targets,
  {port, members, clientHosts}: FaultScene,
): Effect {
  const directions = directionsOf(
    fault,
    targets,
    members.names,
    clientHosts.filter((host) => !targets.includes(host)),
  );
  const cut = port.network.cut(directions);
  const lift = (): void => {
    // As after a timeout of TCP, or behind a firewall that has forgotten the connections.
    if (fault.loses === true) for (const [from, to] of directions) port.network.resetAll(from, to);
    cut.lift();
  };
  return {...partitionSettings(fault), lift};
}

function badLink(
  {latencyUs, lossOneIn, bandwidth}: Extract<Fault, {kind: 'bad-link'}>,
  targets: Targets,
  {port, members}: FaultScene,
): Effect {
  const bytesPerSecond = bandwidth === undefined ? undefined : bytesPerSecondOf(bandwidth);
  const {lift} = port.network.degrade(aroundTargets(targets, members.names), {latencyUs, lossOneIn, bytesPerSecond});
  const loss = lossOneIn > 0 ? `, one frame in ${lossOneIn} lost` : '';
  const limit = bandwidth === undefined ? '' : `, at most ${bandwidth}`;
  return {detail: `${latencyUs / 1000} ms more${loss}${limit}`, lift};
}

const machinesOf = (targets: Targets, {machines}: ClusterPort): readonly Machine[] => {
  const simulated = must(machines, 'only simulated machines have this fault');
  return targets.map((name) => simulated.machine(name));
};

function onDisks(targets: Targets, rule: DiskFaultRule, detail: string, port: ClusterPort): Effect {
  const handles: FaultHandle[] = machinesOf(targets, port).map(({disk}) => disk.inject(rule));
  return {detail, lift: () => releaseAll(handles.map((handle) => () => handle.lift()))};
}

/** A fault that makes etcd exit: it does not start again before the fault has ended. */
function stopsServer(targets: Targets, rule: DiskFaultRule, detail: string, {port, members}: FaultScene): Effect {
  const disks = onDisks(targets, rule, detail, port);
  const releases = targets.map((name) => members.keepDown(name));
  return {detail, lift: () => releaseAll([disks.lift, ...releases])};
}

/** Limits a rule to files of that role, and to one hit in `oneIn`. */
const on = (file: FileRole, oneIn: number): Pick<DiskFaultRule, 'where' | 'chance'> => ({
  where: ({path}: DiskPlace) => roleOf(path) === file,
  ...(oneIn === 1 ? {} : {chance: {numerator: 1, denominator: oneIn}}),
});

/** A fault that may make etcd exit, also when it starts during the fault. Notes which members never did what it needs. */
function onFiles(targets: Targets, rule: DiskFaultRule, detail: string, {port, members}: FaultScene): Effect {
  const armed = machinesOf(targets, port).map(({name, disk}) => {
    return {name, handle: disk.inject(rule), release: members.bringBack(name)};
  });
  const lift = () => {
    for (const {name, handle, release} of armed) {
      if (handle.hitCount === 0) noteIdleFault(port, `${detail}: no such call`, name);
      handle.lift();
      release();
    }
  };
  return {detail, lift};
}

function exhaustDescriptors(targets: Targets, {port, members}: FaultScene): Effect {
  const lifts = machinesOf(targets, port).map(({name, descriptorLimit: limit}) => {
    const [release, earlierHits] = [members.bringBack(name), limit.hitCount];
    limit.faultCount++;
    return () => {
      limit.faultCount--;
      if (limit.hitCount === earlierHits) noteIdleFault(port, 'no-descriptors: no call needed a descriptor', name);
      release();
    };
  });
  return {detail: 'accept, open and socket fail with EMFILE', lift: () => releaseAll(lifts)};
}

function damageSectors(
  {file, damage, oneIn}: Extract<Fault, {kind: 'bad-sectors'}>,
  targets: Targets,
  scene: FaultScene,
): Effect {
  const rule = {kind: ruleOf(damage), ...on(file, oneIn)};
  const {detail, lift} = onFiles(targets, rule, `sectors of ${file}: ${damage}`, scene);
  const machines = machinesOf(targets, scene.port);
  return {
    detail,
    lift: () => {
      // The next process reads what the medium holds, also after a mere kill.
      for (const {disk} of machines) disk.dropCaches();
      lift();
    },
  };
}

/** Like a crash at a failpoint, but the disk chooses the moment. */
function cutPowerAtWrite(
  {file, afterWrites}: Extract<Fault, {kind: 'power-off-before-fsync'}>,
  targets: Targets,
  {port, members}: FaultScene,
): Effect {
  const armed = machinesOf(targets, port).map((machine) => {
    let missing = afterWrites;
    const release = members.keepDown(machine.name);
    const stopListening = machine.disk.onWrite(({path}) => {
      if (missing === 0 || roleOf(path) !== file || --missing > 0) return;
      // The process cannot end within its own call. The fsync takes time, so it has not returned then.
      port.at(port.nowUs(), () => machine.powerOff());
    });
    return {name: machine.name, release, stopListening, hasFailed: () => missing === 0};
  });
  const lift = () => {
    for (const {name, release, stopListening, hasFailed} of armed) {
      stopListening();
      if (!hasFailed())
        noteIdleFault(port, `power-off-before-fsync met less than ${afterWrites} writes to ${file}`, name);
      release();
    }
  };
  return {detail: `power lost before the fsync of ${file}, write ${afterWrites}`, lift};
}

function shiftClocks({stepUs, driftPpm}: Extract<Fault, {kind: 'clock'}>, targets: Targets, port: ClusterPort): Effect {
  const machines = machinesOf(targets, port);
  for (const {clock} of machines) {
    clock.stepWall(stepUs);
    clock.setDrift(driftPpm);
  }
  const lift = () => {
    for (const {clock} of machines) clock.setDrift(0);
  };
  return {detail: `wall clock ${stepUs / 1_000_000} s, drift ${driftPpm} ppm`, clock: {stepUs}, lift};
}

function armFailpoint(
  fault: Extract<Fault, {kind: 'failpoint'}>,
  targets: Targets,
  {port, members}: FaultScene,
): Effect {
  const {name, afterHits} = fault;
  // Cases name only the kind of a fault before they apply it.
  const obstacle = obstacleTo({kind: fault.kind, how: fault.how}, port.engine);
  if (obstacle !== undefined) throw new InputError(obstacle);
  const action = failpointAction(fault);
  const armed = machinesOf(targets, port).map((machine) => {
    const release = action.kind === 'crash' ? members.keepDown(machine.name) : NOTHING;
    const {failpoints} = machine;
    failpoints?.arm(name, {action, afterHits, timesMax: action.kind === 'crash' ? 1 : Number.MAX_SAFE_INTEGER});
    return {member: machine.name, release, failpoints};
  });
  const lift = () => {
    for (const {member, release, failpoints} of armed) {
      const missingHits = failpoints?.disarm(name) ?? afterHits;
      if (missingHits > 0) {
        const hits = afterHits === 1 ? '' : `, ${afterHits - missingHits} of ${afterHits} hits`;
        noteIdleFault(port, `failpoint ${name} was not reached${hits}`, member);
      }
      release();
    }
  };
  return {...failpointSettings(fault), lift};
}

function failpointAction({how, delayUs = 0}: Extract<Fault, {kind: 'failpoint'}>): FailpointAction {
  if (how === 'delay') return {kind: 'delay', delayUs};
  return how === 'error' ? {kind: 'error'} : {kind: 'crash', how};
}
