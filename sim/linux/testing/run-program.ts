// sim/linux/testing/run-program.ts: one run of a small Go program. Both its description and its result are plain data, so
// that it can also happen on another computer.

import type {GoFrame} from '../../../base/go-process.ts';
import type {ScheduleVersion} from '../../../base/schedule-version.ts';
import type {TrapAction} from '../../function-traps.ts';
import type {Machine} from '../../machine.ts';
import {World} from '../../world.ts';
import {withDebugger} from '../debugger/attach.ts';
import {blocksOf} from '../executable/go-blocks.ts';
import {tableOf} from '../executable/go-table.ts';
import {startLinuxProcess} from '../linux-process.ts';
import type {FunctionSpec, LinuxSpec} from '../supervision.ts';
import {Coverage} from '../traps/coverage.ts';
import {type Looks, looking, type Seen} from './looking.ts';

export interface ProgramRun
  extends Pick<LinuxSpec, 'path' | 'isFullMachine' | 'guardsSelects' | 'savesWakeUps' | 'isMetered'> {
  readonly argv?: readonly string[];
  readonly seed?: number;
  readonly schedule?: ScheduleVersion;
  /** False: the supervisor does not get the functions of the program. */
  readonly hasTable?: boolean;
  /** It acts at the call of this function with the number `count`. Without an action, it only looks. */
  readonly trap?: {readonly at: string; readonly count?: number; readonly action?: TrapAction};
  /** The first goroutine at this place stalls for so long. */
  readonly stall?: {readonly at: string; readonly us: number};
  /** Measures which functions of the package main run. The executions of each block of these functions are counted. */
  readonly counted?: readonly string[];
  /** What a debugger does meanwhile. */
  readonly looks?: Looks | undefined;
}

export interface ProgramResult {
  output: string;
  digest: string;
  /** Undefined: it has not ended. */
  how?: string;
  stopCount: number;
  readonly unsupported: string[];
  /** Where the trap or the stall was reached. */
  place?: string;
  stack?: GoFrame[];
  ran?: string[];
  /** With `isMetered`: the functions on the stacks of its allocations. */
  allocators?: string[];
  /** The same, with the objects of each. */
  objects?: Record<string, {allocated: number; freed: number}>;
  /** By `function@block`, from 1. */
  calls?: Record<string, number>;
  seen?: Seen;
}

const RUN_US_MAX = 600_000_000;

function functionsOf(path: string): FunctionSpec | undefined {
  const table = tableOf(path);
  return table && {table, own: table.functions.filter(({name}) => name.startsWith('main.'))};
}

function coverageOf({table, own}: FunctionSpec, counted: readonly string[]): Coverage {
  const places = own
    .filter(({name}) => counted.includes(name))
    .flatMap((one) =>
      (blocksOf(table, one) ?? []).map((block, at) => ({name: `${one.name}@${at + 1}`, addresses: block.slice(0, 1)})),
    );
  return new Coverage(table, own, places);
}

function armFaults({traps}: Machine, {trap, stall}: ProgramRun, result: ProgramResult): void {
  let count = 0;
  const note = (place: string, stack: () => GoFrame[]): void => void Object.assign(result, {place, stack: stack()});
  if (trap !== undefined)
    traps.arm({
      matches: (name) => name === trap.at,
      reached: (name, stack) => {
        note(name, stack);
        return ++count === (trap.count ?? 1) ? trap.action : undefined;
      },
    });
  if (stall !== undefined)
    traps.armStalls({
      at: stall.at.includes('#') ? 'locks' : [stall.at],
      matches: (name) => name === stall.at,
      placed: () => undefined,
      restsUntilUs: () => (result.place === undefined ? 0 : Number.POSITIVE_INFINITY),
      reached: (name, stack) => {
        note(name, stack);
        return stall.us;
      },
    });
}

function allocationsOf({meter}: Machine): Pick<ProgramResult, 'allocators' | 'objects'> {
  meter.record(false);
  const heap = meter.heap?.read();
  const objects: ProgramResult['objects'] = {};
  for (const [at, site] of heap?.sites.entries() ?? [])
    for (const name of new Set(site.stack().map((frame) => frame.name))) {
      const {allocated = 0, freed = 0} = objects[name] ?? {};
      objects[name] = {allocated: allocated + (heap?.allocated[at] ?? 0), freed: freed + (heap?.freed[at] ?? 0)};
    }
  return {allocators: Object.keys(objects), objects};
}

/** `prepare`: for what is no plain data. */
export function runProgram(run: ProgramRun, prepare?: (world: World, machine: Machine) => void): ProgramResult {
  const {seed = 1, schedule, argv = ['program'], path, looks} = run;
  if (looks !== undefined) {
    const seen = {entries: {}, stepCount: 0};
    return {...withDebugger(looking(path, looks, seen), () => runProgram({...run, looks: undefined}, prepare)), seen};
  }
  const world = new World({seed, ...(schedule && {schedule})});
  const machine = world.addMachine('host');
  const result: ProgramResult = {output: '', digest: '', stopCount: 0, unsupported: []};
  world.onProcessEnd((ended, _process, end) => {
    if (ended === machine) result.how = end.how;
    if (end.how === 'panic') result.output += `${end.message}\n`;
  });
  const functions = run.hasTable === false ? undefined : functionsOf(path);
  const coverage = functions && run.counted && coverageOf(functions, run.counted);
  armFaults(machine, run, result);
  machine.meter.record(run.isMetered === true);
  prepare?.(world, machine);
  const program = startLinuxProcess(machine, 'program', {
    ...run,
    argv,
    coverage,
    functions: () => functions,
    exited: () => void Object.assign(result, run.isMetered && allocationsOf(machine)),
    beforeRun: () => result.stopCount++,
    unsupported: (what) => result.unsupported.push(what),
    output: (text) => {
      result.output += text;
    },
  });
  world.runUntil(RUN_US_MAX, () => result.how === undefined);
  program.release();
  const measured = coverage && {
    ran: [...coverage.ran].map(({name}) => name),
    calls: Object.fromEntries(coverage.calls),
  };
  return {...result, ...measured, digest: world.digest()};
}
