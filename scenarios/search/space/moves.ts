// scenarios/search/space/moves.ts: the parts of a situation. They have an order but no times, so an experiment can make them as they
// are, and a script can give them times.

import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import {type Fault, faultSchema} from '../../../cluster/control/faults/fault-schema.ts';
import {FAULT_SETTINGS, type FaultSetting} from '../../../cluster/control/faults/fault-settings.ts';
import type {Move, MoveOf} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {SETTLE_US} from '../../../cluster/probes/experiments/trial.ts';
import type {Step, StepOf} from '../../../cluster/setup/steps/steps.ts';
import {describeStep} from '../../../history/operator-step.ts';
import {call} from './calls.ts';
import {ALL, named} from './targets.ts';

/** Longer than two election timeouts of a short run. */
export const ELECTION_US = 1_200_000;
/** Longer than any timer of etcd's defaults that an experiment can wait for, such as that of checkpoints and tokens. */
export const MINUTES_US = 330_000_000;

export const requests = (name: string, ...calls: PlannedCall[]): MoveOf<'requests'> => ({do: 'requests', name, calls});

export const requestsAt = (member: string, ...move: Parameters<typeof requests>): MoveOf<'requests'> => ({
  ...requests(...move),
  member,
});

export const pause = (us: number): Move => ({
  do: 'wait',
  name: `a pause of ${us < 1_000_000 ? `${us / 1_000} ms` : `${us / 1_000_000} s`}`,
  us,
});

/** Until etcd has done what it does in the background. */
export const SETTLE: Move = pause(SETTLE_US);
export const HEAL: Move = {do: 'heal', name: 'the recovery from the fault'};
/** It makes an entry of the log, and changes no revision. */
export const EMPTY_ENTRY = call('KV/DeleteRange', {key: 'y'});

const NOUNS: Readonly<Partial<Record<Fault['kind'], string>>> = {
  kill: 'a kill',
  'power-off': 'a power cut',
  pause: 'a freeze',
  partition: 'the isolation',
  'stall-disk': 'a stall of the disk',
  'reset-connections': 'a reset of the connections',
};

/** With its default settings. A partition loses what is sent during it, and a clock must move to matter. */
export function faultOf(kind: Fault['kind'], who: string): Move {
  const defaults = Object.entries<FaultSetting>(FAULT_SETTINGS[kind]).map(([name, {byDefault}]) => [name, byDefault]);
  const own = kind === 'partition' ? {loses: true} : kind === 'clock' ? {stepUs: MINUTES_US} : {};
  const target = who === 'all members' ? ALL : named(who);
  const fault = faultSchema.parse({kind, atUs: 0, durationUs: 0, target, ...Object.fromEntries(defaults), ...own});
  return {do: 'fault', name: `${NOUNS[kind] ?? `the fault ${kind}`} of ${who}`, fault};
}

export const wait = (us: number): Step => ({kind: 'wait', us});

/** The operator does not wait for the response, and the request times out after 2 s. */
export const send = (
  action: StepOf<'send'>['action'],
  member: string,
  settings: Partial<Pick<StepOf<'send'>, 'us' | 'count' | 'to'>> = {},
): Step => ({kind: 'send', member, action, us: 2_000_000, ...settings});

export const moveOfStep = (step: Step): Move => ({do: 'step', name: `the step \`${describeStep(step)}\``, step});

export const steps = (...all: Step[]): Move[] => all.map(moveOfStep);
