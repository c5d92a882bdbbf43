// library/run/faults.ts: faults that a case causes: those of plans, with the units and names of cases. They end after their time, with
// stop(), or at the end of the case. Members that a fault has taken down start again when it ends.

import {z} from 'zod';
import {InputError} from '../../base/input-error.ts';
import type {Random} from '../../base/random.ts';
import type {Effect} from '../../cluster/control/faults/fault-effects.ts';
import {applyFault} from '../../cluster/control/faults/fault-effects.ts';
import {obstacleTo} from '../../cluster/control/faults/fault-needs.ts';
import {failpointProblems, stallsProblems} from '../../cluster/control/faults/fault-problems.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {
  FAULT_SETTINGS,
  type FaultSetting,
  type FaultSettings,
  isClientFaultKind,
  STALL_US_MIN,
} from '../../cluster/control/faults/fault-settings.ts';
import type {FaultedMembers, Release} from '../../cluster/control/faults/faulted-members.ts';
import type {ClusterPort, StartSpec} from '../../cluster/port.ts';
import {FAILPOINT_NAMES} from '../../server-core/release/failpoints.ts';
import type {Duration} from '../api/duration.ts';
import type {FaultKind} from '../api/faults.ts';
import {toUs} from './duration.ts';
import {NeedsSimulation} from './errors.ts';
import {checkName, checkNames} from './names.ts';

const duration = z.union([z.int().min(0), z.string().regex(/^-?\d+(\.\d+)?(us|ms|s|m|h)$/)]);

type Kind = keyof FaultSettings;

const isTime = (name: string): boolean => name.endsWith('Us');
const nameInCase = (name: string): string => name.replace(/Us$/, '');
const settingsOf = (kind: Kind) => Object.entries<FaultSetting>(FAULT_SETTINGS[kind]);

function caseSettings(kind: Kind): z.ZodRawShape {
  const fields = settingsOf(kind).map(([name, setting]) => {
    const given = isTime(name) ? duration : setting.values;
    return [nameInCase(name), 'byDefault' in setting ? given.optional() : given];
  });
  return Object.fromEntries(fields);
}

/** The settings of each kind of fault, as case files and cluster.fault() take them. */
export const FAULT_KINDS = Object.fromEntries(
  (Object.keys(FAULT_SETTINGS) as Kind[]).map((kind) => [kind, caseSettings(kind)]),
) as Readonly<Record<Fault['kind'], z.ZodRawShape>>;

type Field<Setting, Name> = [
  Name extends `${string}Us`
    ? Duration
    : Setting extends {values: infer Values}
      ? Exclude<z.infer<Values>, undefined>
      : never,
  Setting extends {byDefault: unknown} ? 'optional' : 'required',
];
type FromTable = {
  -readonly [Kind in keyof FaultSettings]: {
    -readonly [Name in keyof FaultSettings[Kind] as Name extends `${infer Time}Us` ? Time : Name]: Field<
      FaultSettings[Kind][Name],
      Name
    >;
  };
};
type Published = {
  [One in FaultKind as One['kind']]: {
    -readonly [Name in Exclude<keyof One, 'kind'>]: [
      Exclude<One[Name], undefined>,
      undefined extends One[Name] ? 'optional' : 'required',
    ];
  };
};

type Same<A, B> = [A, B] extends [B, A] ? true : false;
// The published types are written by hand, for their comments. This compiles only if they have the kinds, settings and values of the table.
true satisfies Same<Published, FromTable>;

/** Throws InputError for a fault or a setting that does not exist. `others`: options that the caller has taken out, for the message. */
export function checkFault({kind, ...settings}: FaultKind, others: readonly string[]): void {
  checkName(kind, Object.keys(FAULT_KINDS), 'there is no fault');
  checkNames(settings, [...Object.keys(FAULT_KINDS[kind]), ...others], `fault ${kind}`);
  if (kind === 'failpoint' && 'name' in settings) checkName(settings.name, FAILPOINT_NAMES, 'there is no failpoint');
  const [issue] = z.object(FAULT_KINDS[kind]).safeParse(settings).error?.issues ?? [];
  if (issue !== undefined) throw new InputError(`fault ${kind}: ${issue.path.join('.')}: ${issue.message}`);
}

/** What a fault hits if the case does not say it. */
export const defaultTarget = ({kind}: FaultKind): string => (isClientFaultKind(kind) ? 'all' : 'leader');

/** The settings of faults that are durations, as cases name them. */
export const FAULT_DURATION_NAMES: readonly string[] = (Object.keys(FAULT_KINDS) as FaultKind['kind'][]).flatMap(
  (kind) => settingsOf(kind).flatMap(([name]) => (isTime(name) ? [nameInCase(name)] : [])),
);

const FAR_US = 3_600_000_000;

/** The fault in the form that plans have. Throws InputError for times that cannot be read. */
export function faultOf(given: FaultKind): Fault {
  const named: Readonly<Record<string, unknown>> = {...given};
  const settings = settingsOf(given.kind).map(([name, {byDefault}]) => {
    const value = named[nameInCase(name)];
    if (value === undefined) return [name, byDefault];
    return [name, isTime(name) ? toUs(value as Duration, `fault ${nameInCase(name)}`) : value];
  });
  const fault: Fault = {
    atUs: 0,
    durationUs: 0,
    target: {who: 'all'},
    kind: given.kind,
    ...Object.fromEntries(settings.filter(([, value]) => value !== undefined)),
  };
  if (fault.kind === 'bad-link') return {...fault, latencyUs: Math.min(fault.latencyUs, FAR_US)};
  const [mistake] = fault.kind === 'stalls' ? stallsProblems(fault) : [];
  if (mistake !== undefined) throw new InputError(`fault stalls: ${mistake.at}: ${mistake.message}`);
  if (fault.kind === 'stalls' && fault.delayUs < STALL_US_MIN)
    throw new InputError(`fault stalls: delay: at least ${STALL_US_MIN}us`);
  if (fault.kind !== 'failpoint') return fault;
  const {delayUs: _, ...withoutDelay} = fault;
  const failpoint = fault.how === 'delay' || named['delay'] !== undefined ? fault : withoutDelay;
  const [problem] = failpointProblems(failpoint);
  if (problem !== undefined) throw new InputError(`fault failpoint: ${problem.at}: ${problem.message}`);
  return failpoint;
}

/** The kind and the settings of a plan's fault, in the form that cases have. */
export function kindOf(fault: Fault): FaultKind {
  const given: Readonly<Record<string, unknown>> = fault;
  const settings = settingsOf(fault.kind).flatMap(([name]) => {
    const value = given[name];
    return value === undefined ? [] : [[nameInCase(name), isTime(name) ? `${value}us` : value]];
  });
  return {kind: fault.kind, ...Object.fromEntries(settings)} as FaultKind;
}

/** The members of a case, as faults see them. Nothing restarts them but the end of a fault. */
class CaseMembers implements FaultedMembers {
  names: readonly string[] = [];
  private readonly port: ClusterPort;
  private readonly specs: ReadonlyMap<string, StartSpec>;
  private readonly pauses = new Map<string, number>();

  /** `specs`: how each member was started last. */
  constructor(port: ClusterPort, specs: ReadonlyMap<string, StartSpec>) {
    this.port = port;
    this.specs = specs;
  }

  takeDown(member: string, how: 'kill' | 'power-off'): Release {
    const wasUp = this.isUp(member);
    if (how === 'kill') this.port.signal(member, 'SIGKILL');
    else this.port.machines?.machine(member).powerOff();
    return () => {
      if (wasUp) this.startAgain(member);
    };
  }

  pause(member: string): Release {
    this.pauses.set(member, (this.pauses.get(member) ?? 0) + 1);
    this.port.signal(member, 'SIGSTOP');
    return () => {
      const left = (this.pauses.get(member) ?? 1) - 1;
      this.pauses.set(member, left);
      if (left === 0) this.port.signal(member, 'SIGCONT');
    };
  }

  keepDown(member: string): Release {
    const wasUp = this.isUp(member);
    return () => {
      if (wasUp) this.startAgain(member);
    };
  }

  /** Nothing else starts members of a case, so this is the same. */
  bringBack(member: string): Release {
    return this.keepDown(member);
  }

  isUp(member: string): boolean {
    const {kind} = this.port.stateOf(member);
    return kind === 'starting' || kind === 'serving';
  }

  private startAgain(member: string): void {
    const spec = this.specs.get(member);
    if (spec !== undefined && !this.isUp(member)) this.port.start(member, {...spec, forceNewCluster: false});
  }
}

/** Faults that are active, by number. */
export class CaseFaults {
  private readonly port: ClusterPort;
  private readonly members: CaseMembers;
  private readonly active = new Map<number, () => void>();
  /** What the active ones are. */
  readonly starts = new Map<number, FaultStart>();
  private count = 0;

  constructor(port: ClusterPort, specs: ReadonlyMap<string, StartSpec>) {
    this.port = port;
    this.members = new CaseMembers(port, specs);
  }

  /** Begins a fault and returns its number. `durationUs` absent: it lasts until end(). `members`: those between which links exist for the fault, usually all. */
  begin(start: FaultStart): number {
    const {kind, targets, members, clientHosts, durationUs} = start;
    const {port} = this;
    checkFaults([kind.kind], port);
    const down = kind.kind === 'failpoint' ? targets.find((name) => !this.members.isUp(name)) : undefined;
    if (down !== undefined) {
      throw new InputError(`fault failpoint: ${down} is down; start it with {wait: false} first`);
    }
    this.members.names = members;
    const atUs = port.nowUs();
    const effect: Effect = applyFault(faultOf(kind), targets, {port, members: this.members, clientHosts});
    const id = this.count++;
    this.starts.set(id, start);
    this.active.set(id, () => {
      const {lift, ...settings} = effect;
      lift();
      // A fault of the program records itself, from the moment at which it has acted.
      if (isClientFaultKind(kind.kind)) return;
      const event = {atUs, untilUs: port.nowUs(), fault: kind.kind, members: [...targets], ...settings};
      port.recorder.event({kind: 'fault', ...event});
    });
    if (durationUs !== undefined) port.at(atUs + durationUs, () => this.end(id));
    return id;
  }

  /** Ends a fault; nothing happens if it has ended. */
  end(id: number): void {
    const lift = this.active.get(id);
    if (!this.active.delete(id)) return;
    this.starts.delete(id);
    lift?.();
  }

  /** Numbers of the active ones. */
  get ids(): readonly number[] {
    return [...this.active.keys()];
  }
}

/** A case relies on each of its faults, so it is not enough that a binary which its members do not run has failpoints. */
function engineOfMembers({engine, recorder: {oldestRelease}}: ClusterPort): ClusterPort['engine'] {
  if (engine.clock === 'real' || engine.program === 'model' || oldestRelease === undefined) return engine;
  const build = engine.binaries[oldestRelease];
  return build === undefined ? engine : {...engine, binaries: {[oldestRelease]: build}};
}

/** Throws NeedsSimulation if one of these faults cannot be caused in this world. */
export function checkFaults(kinds: readonly Kind[], port: ClusterPort): void {
  for (const kind of kinds) {
    const obstacle = obstacleTo({kind}, engineOfMembers(port));
    if (obstacle !== undefined) throw new NeedsSimulation(obstacle);
  }
}

export interface FaultStart {
  readonly kind: FaultKind;
  readonly targets: readonly string[];
  readonly members: readonly string[];
  readonly clientHosts: readonly string[];
  readonly durationUs?: number;
}

/** The faults that chaos() draws if the case names none: those that a cluster must survive. */
export const CHAOS_KINDS: readonly Kind[] = ['kill', 'pause', 'partition', 'bad-link', 'reset-connections'];

/** A fault of one of these kinds, its number of targets, and how long it lasts. */
export function drawFault(
  random: Random,
  kinds: readonly Kind[],
  memberCount: number,
): {readonly kind: FaultKind; readonly durationUs: number; readonly targetCount: number} {
  const kind = drawSettings(random, random.pick(kinds));
  const durationUs = random.between(100, 3_000) * 1_000;
  return {kind, durationUs, targetCount: random.between(1, Math.max(1, Math.floor((memberCount - 1) / 2)))};
}

function drawSettings(random: Random, kind: Kind): FaultKind {
  switch (kind) {
    case 'partition': {
      const shape = random.pick(['isolate', 'one-way-in', 'one-way-out', 'bridge'] as const);
      return {kind, shape, clientsToo: random.below(2) === 0};
    }
    case 'bad-link':
      return {kind, latency: `${random.between(10, 300)}ms`, lossOneIn: random.between(5, 100)};
    case 'failpoint':
      return {kind, name: random.pick(FAILPOINT_NAMES)};
    default:
      return {kind} as FaultKind;
  }
}
