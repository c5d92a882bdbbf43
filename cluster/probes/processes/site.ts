// cluster/probes/processes/site.ts: what the examination after a run works with.
import {must} from '../../../base/assert.ts';
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {Subject} from '../../../history/findings/rule.ts';
import type {Inspection} from '../../../sim/inspection.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {Intermediary} from '../../clients/intermediary/intermediary.ts';
import type {Nemesis} from '../../control/faults/nemesis.ts';
import type {Waits} from '../../setup/waits.ts';
import {awaitVoters, type Site} from '../experiments/reset.ts';

/** That of gRPC. Sending takes no virtual time, so a stream without an end would fill any larger one before its client can leave. */
export const WINDOW_BYTES = 65_535;

export interface ProcessSite extends Site {
  readonly nemesis: Nemesis;
  readonly intermediary: Intermediary | undefined;
  /** The global integers that the plan has set in each member. */
  readonly goVariables: Readonly<Record<string, number>> | undefined;
  readonly waits: Waits;
}

/** A member, or the client or proxy in between, while one process of it runs. */
export interface Examined {
  readonly machine: Machine;
  readonly inspection: Inspection;
  readonly subject: Pick<Subject, 'member' | 'program'>;
  /** The same for all processes of one binary. */
  readonly binary: string;
}

export const stillRuns = ({machine, inspection}: Examined): boolean => machine.inspector.process === inspection;

/** The machines of all members, also of those that join later, and that of the intermediary. */
export function machinesOf({
  port,
  members,
  intermediary,
}: Pick<ProcessSite, 'port' | 'members' | 'intermediary'>): Omit<Examined, 'inspection'>[] {
  const {machines, guests} = port;
  const ofMembers = members.everyone.map(({name, release}) => ({
    machine: must(machines, 'the clock is virtual').machine(name),
    subject: {member: name},
    binary: release,
  }));
  if (intermediary === undefined) return ofMembers;
  const {name: program} = intermediary;
  const machine = must(guests, 'the members are binaries').machine(program);
  return [...ofMembers, {machine, subject: {program}, binary: program}];
}

export const processesOf = (site: Parameters<typeof machinesOf>[0]): Examined[] =>
  machinesOf(site).flatMap((one) => {
    const inspection = one.machine.inspector.process;
    return inspection === undefined ? [] : [{...one, inspection}];
  });

/** A stall can outlast its fault, and whatever it holds up is not late. */
export function* awaitStalls(site: ProcessSite): Fiber<void> {
  const leftUs = Math.max(0, ...processesOf(site).map(({machine}) => machine.held.leftUs()));
  if (leftUs === 0) return;
  yield* sleepUs(site.env.clock, leftUs);
  yield* awaitVoters(site, site.waits.patienceUs);
}

/** For what one timeout starts, such as the closing of a connection. */
const AFTER_TIMEOUTS_US = SECOND_US / 2;

/** Lets every timeout expire. The processes are stopped meanwhile, because minutes of heartbeats would cost more than the run. */
export function* passLongTime(site: ProcessSite): Fiber<void> {
  const processes = processesOf(site);
  for (const {machine} of processes) machine.pause();
  yield* sleepUs(site.env.clock, site.waits.longTimeUs);
  for (const {machine} of processes.filter(stillRuns)) machine.resume();
  yield* sleepUs(site.env.clock, AFTER_TIMEOUTS_US);
  yield* awaitVoters(site, site.waits.patienceUs);
}
