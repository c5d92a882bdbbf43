// history/engine.ts: what executes a run. Three questions are separate: which clock the members run on, which program
// they are, and whether etcdsim can look into them. Faults and checks declare what they need, and the engine says what
// it offers.

import {SCHEDULE_VERSION, type ScheduleVersion} from '../base/schedule-version.ts';
import {type Counting, countingIn} from './counted-findings.ts';
import type {GoProgram} from './go-program.ts';
import {
  BLACK_BOX_OVERRIDE,
  type Build,
  binariesIn,
  buildOverride,
  buildsIn,
  isBlackBox,
  type PlanOverride,
  programIn,
  programOverride,
  type Selection,
  scheduleIn,
  scheduleOverride,
  selectionOverride,
  warningsOverride,
} from './overrides.ts';

/** Plain data, so that it can be sent to another thread. */
export type Engine =
  | (Counting & {
      readonly clock: 'virtual';
      readonly program: 'model';
      readonly view: 'inside' | 'outside';
      /** Releases that a case may name although the model does not know them. Each behaves like the nearest known one. */
      readonly newer?: readonly string[];
      /** Absent: the newest. */
      readonly schedule?: ScheduleVersion;
    })
  | (Counting & {
      readonly clock: 'virtual';
      readonly program: 'binary';
      readonly view: 'outside';
      /** By the name that plans have for each: its version, with a number if there are several builds of it. */
      readonly binaries: Readonly<Record<string, Build>>;
      /** The user's program, which is a client in the runs of plans. */
      readonly client?: GoProgram | undefined;
      readonly schedule?: ScheduleVersion;
    })
  | {
      readonly clock: 'real';
      readonly program: 'binary';
      readonly view: 'outside';
      /** Paths of the binaries, by release. */
      readonly binaries: Readonly<Record<string, string>>;
    };

/** An engine whose runs are a function of plan and seed. */
export type VirtualEngine = Extract<Engine, {readonly clock: 'virtual'}>;

/** The default: the model of etcd, with all its observers. */
export const MODEL: VirtualEngine = {clock: 'virtual', program: 'model', view: 'inside'};

/** The model, observed like a real member: only through its API, its files and its exits. */
export const BLACK_BOX: VirtualEngine = {...MODEL, view: 'outside'};

/** Real processes in the virtual world. */
export const onBuilds = (
  binaries: Readonly<Record<string, Build>>,
  only?: readonly Selection[],
  client?: GoProgram,
): VirtualEngine => ({
  clock: 'virtual',
  program: 'binary',
  view: 'outside',
  binaries,
  ...(only === undefined ? {} : {only}),
  ...(client === undefined ? {} : {client}),
});

/** Real processes in real time. */
export const onRealMembers = (binaries: Readonly<Record<string, string>>): Engine => ({
  clock: 'real',
  program: 'binary',
  view: 'outside',
  binaries,
});

/** Records, jobs and campaigns store the user's choice of an engine among their overrides. */
interface WithOverrides {
  readonly overrides?: readonly PlanOverride[] | undefined;
  /** Present in a record or journal. If such a file has no `schedule`, it is from before there were several. */
  readonly format?: string;
  readonly schedule?: ScheduleVersion | undefined;
}

/** The version of the schedule that repeats a run. */
export const scheduleOf = ({overrides = [], format, schedule}: WithOverrides): ScheduleVersion =>
  schedule ?? scheduleIn(overrides) ?? (format === undefined ? SCHEDULE_VERSION : 1);

/** The overrides of a stored run, for a run that is to repeat it. */
export function repeatingOverrides(run: WithOverrides): PlanOverride[] {
  const {overrides = []} = run;
  const isNamed = scheduleOf(run) === scheduleOf({overrides});
  return isNamed ? [...overrides] : [...overrides, scheduleOverride(scheduleOf(run))];
}

export function engineOf({overrides = []}: WithOverrides): Engine {
  const binaries = binariesIn(overrides);
  return binaries === undefined ? virtualEngineOf({overrides}) : onRealMembers(binaries);
}

/** The engine that repeats a run. A run in real time cannot be repeated, so the model runs its plan instead. */
export function virtualEngineOf(run: WithOverrides): VirtualEngine {
  const {overrides = []} = run;
  const builds = buildsIn(overrides);
  const ofModel = isBlackBox(overrides) ? BLACK_BOX : MODEL;
  const plain = builds === undefined ? ofModel : onBuilds(builds, undefined, programIn(overrides));
  const engine = {...plain, ...countingIn(overrides)};
  const schedule = scheduleOf(run);
  return schedule === SCHEDULE_VERSION ? engine : {...engine, schedule};
}

/** The overrides that choose this engine. */
export function overridesFor(engine: VirtualEngine): PlanOverride[] {
  const ofAll = [
    ...(engine.schedule === undefined ? [] : [scheduleOverride(engine.schedule)]),
    ...(engine.warnings === undefined ? [] : [warningsOverride(engine.warnings)]),
    ...(engine.only ?? []).map(selectionOverride),
  ];
  if (engine.program === 'model') return engine.view === 'outside' ? [BLACK_BOX_OVERRIDE, ...ofAll] : ofAll;
  const builds = Object.entries(engine.binaries).map(([release, build]) => buildOverride(release, build));
  const {client} = engine;
  return [...builds, ...ofAll, ...(client === undefined ? [] : [programOverride(client)])];
}

/** The user's program that the engine runs with each plan. */
export const clientOf = (engine: Engine): GoProgram | undefined => ('client' in engine ? engine.client : undefined);

/** The releases for which the user has given a binary; undefined: the members are the model, which has all. */
export const releasesWithBinary = (engine: Engine): string[] | undefined =>
  engine.program === 'model' ? undefined : Object.keys(engine.binaries);

/** The releases that members of this engine can have even if the table of releases lacks them. */
export const namedReleasesOf = (engine: Engine): readonly string[] =>
  engine.program === 'model' ? (engine.newer ?? []) : Object.keys(engine.binaries);

/** The option that gives this engine a binary of a release. */
export const optionForBinary = ({clock}: Engine, release: string): string =>
  clock === 'real' ? `--real-time ${release}=PATH` : `--binary PATH (${release})`;

/** Do the same plan and seed give the same run again? Replays, shrinking and explanations depend on that. */
export const isRepeatable = (run: WithOverrides): boolean => engineOf(run).clock === 'virtual';

/** A browser has no `process`. */
const IS_LINUX = (globalThis as {readonly process?: {readonly platform: string}}).process?.platform === 'linux';

/** What a fault or a check can need, and how an engine offers it. */
const OFFERS = {
  /** Signals to the members' processes. */
  processes: () => true,
  /** Faults of the network. Relays between real members must see who opened a connection, which only Linux shows. */
  network: ({clock}) => clock === 'virtual' || IS_LINUX,
  /** Power, disks and clocks of the members' machines. */
  machines: ({clock}) => clock === 'virtual',
  /** The newest binary is the tested one. A failpoint in an older one without gofail is reported as never reached. */
  failpoints: (engine) =>
    engine.program === 'model' ||
    (engine.clock === 'virtual' && Object.values(engine.binaries).at(-1)?.hasFailpoints === true),
  /** Failpoints that return an error. */
  failpointErrors: ({program}) => program === 'model',
  /** Breakpoints at the functions of a Go program. */
  functions: ({clock, program}) => clock === 'virtual' && program === 'binary',
  /** What clients, tools and exits show. */
  clients: () => true,
  /** Raft's messages and logs, and the stored keys. Binaries show them on the virtual network and disks. */
  raft: ({clock, program, view}) => view === 'inside' || (clock === 'virtual' && program !== 'model'),
  /** The state of a member between two events. */
  inside: ({view}) => view === 'inside',
} as const satisfies Record<string, (engine: Engine) => boolean>;

export type Need = keyof typeof OFFERS;

export const offers = (engine: Engine, need: Need): boolean => OFFERS[need](engine);
