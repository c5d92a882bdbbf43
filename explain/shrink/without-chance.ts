// explain/shrink/without-chance.ts: the changes that put into a plan what one failed run has got by chance: the moment of each fault,
// the leader, the place of a stall, and what a power cut has lost. Other seeds then fail too, and so do smaller plans.

import {isDeepStrictEqual} from 'node:util';
import {type Fault, waitsForStep} from '../../cluster/control/faults/fault-schema.ts';
import {isClientFaultKind} from '../../cluster/control/faults/fault-settings.ts';
import {roleOf} from '../../cluster/control/faults/file-roles.ts';
import {namesMoments} from '../../cluster/control/faults/function-fault.ts';
import type {AwaitedState} from '../../cluster/evidence/awaited-states.ts';
import type {CallMoment, Moments, StateMoment} from '../../cluster/evidence/moments.ts';
import {reference} from '../../cluster/protocol/generator/arbitraries.ts';
import {notesAbout} from '../../history/notes.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {innerStallsIn} from '../../history/stalls.ts';
import type {FaultEvent} from '../../history/timeline.ts';
import {initialNames} from '../../scenarios/plan/plan.ts';
import {call} from '../../scenarios/search/space/calls.ts';
import {LEADER, named, sent} from '../../scenarios/search/space/targets.ts';
import {isOfEtcd} from '../story/go-stack.ts';
import {type Change, set} from './plan-changes.ts';
import {movesOf, shifted} from './plan-moves.ts';

/** A fault that came later than this after a state or a call has not needed its exact time. */
const SOON_US = 150_000;
/** Members reach one state at about the same time, because it comes with one entry or message. */
const TOGETHER_US = 15_000;
/** Members are in the other states all the time. */
const RARE_STATES: readonly AwaitedState[] = [
  'snapshot-sent',
  'snapshot-received',
  'compacting',
  'conf-change-appended',
  'voted-late',
  'started',
  'elected',
];
/** Enough for the other goroutines to answer a client. */
const STALL_US_MIN = 5_000;
/** Long enough for several requests, and too short for an election. */
const WIDE_STALL_US = 100_000;
const TRANSFER_US = 100_000;

type Run = Pick<RunRecord, 'timeline'>;

export const isCrash = (fault: Fault): boolean =>
  /^(?:kill|power-off)/.test(fault.kind === 'function' ? fault.how : fault.kind);

/** Also a failpoint, whose crash needs no tie to a moment. */
export const endsInCrash = (fault: Fault): boolean =>
  isCrash(fault) || (fault.kind === 'failpoint' && (fault.how === 'kill' || fault.how === 'power-off'));

export interface Crash {
  readonly member: string;
  readonly atUs: number;
  readonly how: 'kill' | 'power-off';
}

export const crashesIn = ({timeline}: Run): Crash[] =>
  timeline.flatMap((one) =>
    one.kind === 'stop' && (one.how === 'kill' || one.how === 'power-off') ? [{...one, how: one.how}] : [],
  );

/** A finding about a lost write has the time of that write, and the crash that loses it comes a little later. */
export const withNextCrash = (run: Run, untilUs: number): number =>
  crashesIn(run).find(({atUs}) => atUs > untilUs && atUs <= untilUs + SOON_US)?.atUs ?? untilUs;

/** Undefined: it has not begun. */
export const eventOf = ({kind, atUs, when, target}: Fault, {timeline}: Run): FaultEvent | undefined =>
  timeline
    .filter((event) => event.kind === 'fault')
    .toSorted((a, b) => a.atUs - b.atUs)
    .find(({fault, atUs: beginUs, awaited}) => {
      if (fault !== kind || beginUs < atUs || awaited?.state !== when?.state) return false;
      if (awaited !== undefined) return beginUs === awaited.atUs + (when?.afterUs ?? 0);
      // A fault that is aimed at a client or proxy waits for a moment of that program.
      return when !== undefined || target.who === 'next-leader' || isClientFaultKind(kind) || beginUs === atUs;
    });

/** Without the faults that have done nothing before that time. They would act with other seeds. */
export const withoutIdleFaults =
  (run: Run, untilUs: number): Change =>
  (plan) => {
    const idle = notesAbout(run.timeline, 'idle-fault');
    const hasActed = (fault: Fault): boolean => {
      const event = eventOf(fault, run);
      if (event === undefined || event.atUs > untilUs) return false;
      const isIdleOn = (name: string): boolean =>
        idle.some(({member, atUs}) => member === name && atUs === event.untilUs);
      return event.members.length === 0 || !event.members.every(isIdleOn);
    };
    return {...plan, faults: plan.faults.filter((fault) => waitsForStep(fault.when) || hasActed(fault))};
  };

/**
 * Each power cut loses the kinds of files that the last one before the failure has. It can have lost only a part of the writes to a
 * file, so the second change loses no writes.
 */
export function withSameLoss({timeline}: Run, untilUs: number): Change[] {
  const lost = notesAbout(timeline, 'lost-changes').findLast(({atUs}) => atUs <= untilUs)?.about.lost ?? [];
  return [lost, lost.filter(({change}) => change !== 'write')].map((some) => (plan) => {
    const isDrawn =
      plan.world.powerCutLoses === undefined && crashesIn({timeline}).some(({how}) => how === 'power-off');
    return isDrawn ? set('world', {powerCutLoses: [...new Set(some.map(({path}) => roleOf(path)))]})(plan) : undefined;
  });
}

/** The leader of that time is made the leader before the first move from `fromUs` on, because moves name their members. */
export const withSameLeader =
  ({timeline}: Run, atUs: number, fromUs = 0): Change =>
  (plan) => {
    const leader = timeline.findLast((event) => event.kind === 'role' && event.role === 'leader' && event.atUs <= atUs);
    const index = leader?.kind === 'role' ? initialNames(plan).indexOf(leader.member) : -1;
    const firstUs = Math.min(...movesOf(plan).flatMap((move) => (move.atUs < fromUs ? [] : [move.atUs])));
    if (index < 0 || plan.cluster.memberCount === 1 || plan.steps.length > 0 || !Number.isFinite(firstUs))
      return undefined;
    const transfer = sent(firstUs, LEADER, [
      call('Maintenance/MoveLeader', {targetID: reference({$: 'member', index})}),
    ]);
    if (plan.requests?.some(({atUs: us, calls}) => us === firstUs && isDeepStrictEqual(calls, transfer.calls)))
      return undefined;
    const later = shifted(plan, fromUs, -TRANSFER_US);
    return {...later, requests: [transfer, ...(later.requests ?? [])]};
  };

/** Halfway from the moment before, so that another seed meets neither that one nor none. */
const armedFor = (atUs: number, beforeUs = 0): number => Math.max(Math.ceil((beforeUs + atUs) / 2), atUs - SOON_US);

interface Awaited extends StateMoment {
  readonly armedUs: number;
}

/** The last rare state that the member has reached soon before that time, as the first member has reached it. */
function stateBefore({states}: Moments, member: string, untilUs: number): Awaited | undefined {
  const concerns = (one: StateMoment): boolean => one.member === member || one.state === 'snapshot-sent';
  const own = states.findLast((one) => concerns(one) && one.atUs <= untilUs && RARE_STATES.includes(one.state));
  if (own === undefined || untilUs - own.atUs > SOON_US) return undefined;
  const same = states.filter(({state}) => state === own.state);
  const at = same.findIndex(({atUs}) => atUs >= own.atUs - TOGETHER_US);
  const first = same[at] ?? own;
  return {...first, armedUs: armedFor(first.atUs, same[at - 1]?.atUs)};
}

type Effect = Pick<Extract<Fault, {kind: 'function'}>, 'how' | 'delayUs'> & {readonly untilUs: number};

/** A fault at this very call. Of the functions on its stack, the one that makes such calls least often tells it from the others. */
function faultAt(moment: CallMoment, moments: Moments, {untilUs, ...effect}: Effect): Fault | undefined {
  const {member, name, stack, atUs} = moment;
  const earlier = moments.calls
    .slice(0, moments.calls.indexOf(moment))
    .filter((one) => one.member === member && one.name === name);
  const callsIn = (within: string): CallMoment[] =>
    earlier.filter((one) => one.stack.some((frame) => frame.name.toLowerCase().includes(within.toLowerCase())));
  // The numbers of closures differ between builds.
  const callers = stack.filter(isOfEtcd).map((frame) => frame.name.replace(/\.(?:func|gowrap|deferwrap)\d.*/, ''));
  const [within] = callers.toSorted((a, b) => callsIn(a).length - callsIn(b).length);
  if (within === undefined) return undefined;
  const awaited = stateBefore(moments, member, atUs - 1);
  const armedUs = awaited?.atUs ?? armedFor(atUs, callsIn(within).at(-1)?.atUs);
  const afterHits = 1 + callsIn(within).filter((one) => one.atUs > armedUs).length;
  const timing = awaited === undefined ? {atUs: armedUs} : {atUs: awaited.armedUs, when: {state: awaited.state}};
  const durationUs = Math.max(untilUs, atUs + effect.delayUs + SOON_US) - armedUs;
  return {
    kind: 'function',
    ...timing,
    durationUs,
    target: named(member),
    name,
    within,
    afterHits,
    oneIn: 1,
    pick: 0,
    ...effect,
  };
}

const endOf = ({durationUs}: Fault, {atUs, untilUs = atUs + durationUs}: FaultEvent): number => untilUs;

/** For a fault that counts all calls of a kind to the disk or the log. */
function atItsHit(fault: Fault, event: FaultEvent, {timeline}: Run, moments: Moments): Fault | undefined {
  if (fault.kind !== 'function' || !namesMoments(fault.name) || fault.within !== undefined) return undefined;
  const {name, how, delayUs} = fault;
  const hit = notesAbout(timeline, 'function-hit').find(
    (one) => event.members.includes(one.member) && one.atUs >= event.atUs && one.about.name === name,
  );
  const moment = moments.calls.find(
    (one) => one.atUs === hit?.atUs && one.name === name && isDeepStrictEqual(one.stack, hit.stack),
  );
  return moment && faultAt(moment, moments, {how, delayUs, untilUs: endOf(fault, event)});
}

/** The files of a member change only with its calls, so a goroutine that stalls in the last one keeps them as the crash has found them. */
function atLastCall(fault: Fault, event: FaultEvent, run: Run, moments: Moments): Fault | undefined {
  const untilUs = endOf(fault, event);
  const crash = crashesIn(run).find(
    ({member, atUs}) => event.members.includes(member) && atUs >= event.atUs && atUs <= untilUs,
  );
  if (crash === undefined || !isCrash(fault) || (fault.kind === 'function' && fault.within !== undefined))
    return undefined;
  const {member, atUs, how} = crash;
  const last = moments.calls.findLast(
    (one) => one.member === member && one.atUs <= atUs && /Sync|Rename/.test(one.name),
  );
  if (last === undefined || atUs - last.atUs > SOON_US) return undefined;
  return faultAt(last, moments, {how, delayUs: Math.max(STALL_US_MIN, atUs - last.atUs), untilUs});
}

/** The same fault, tied to the event that it has followed in the run. The closest tie comes first. */
export function tiesOf(fault: Fault, run: Run, moments: Moments): Fault[] {
  const event = waitsForStep(fault.when) ? undefined : eventOf(fault, run);
  const [member, ...others] = event?.members ?? [];
  if (event === undefined || member === undefined) return [];
  const {atUs} = event;
  const atCall =
    others.length === 0 ? (atItsHit(fault, event, run, moments) ?? atLastCall(fault, event, run, moments)) : undefined;
  const awaited =
    fault.kind !== 'function' && fault.when === undefined ? stateBefore(moments, member, atUs) : undefined;
  const atState = awaited && {
    ...fault,
    atUs: awaited.armedUs,
    when: {state: awaited.state, afterUs: atUs - awaited.atUs},
  };
  return [atCall, atState].filter((one) => one !== undefined);
}

/**
 * Faults that each stall one goroutine of the member in its last call before the failure, the latest first. If the failure
 * has needed that goroutine to be half-way through something, the stall widens that moment.
 */
export function stallsBefore(moments: Moments, member: string | undefined, untilUs: number): Fault[] {
  const recent = moments.calls.filter(
    (one) => one.member === member && one.atUs <= untilUs && untilUs - one.atUs <= SOON_US,
  );
  const byGoroutine = Map.groupBy(recent.toReversed(), ({stack}) => stack.findLast(isOfEtcd)?.name);
  const effect = {how: 'stall', delayUs: WIDE_STALL_US, untilUs} as const;
  return [...byGoroutine.values()].flatMap(([last]) => (last && faultAt(last, moments, effect)) ?? []);
}

/** Faults that stall goroutines at one of the places at which this one has, the last before the failure first. */
export function singleStalls(fault: Fault, run: Run, untilUs: number): Fault[] {
  const event = eventOf(fault, run);
  if (fault.kind !== 'stalls' || fault.places !== undefined || event === undefined) return [];
  const own = innerStallsIn(run.timeline).filter(
    ({member, atUs}) =>
      event.members.includes(member) && atUs >= event.atUs && atUs <= Math.min(untilUs, event.untilUs ?? untilUs),
  );
  const names = own.toSorted((a, b) => b.atUs + b.delayUs - a.atUs - a.delayUs).map(({place}) => place.name);
  return [...new Set(names)].map((name) => ({...fault, places: [name], oneIn: 1, pick: 0}));
}
