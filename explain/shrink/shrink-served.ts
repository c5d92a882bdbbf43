// explain/shrink/shrink-served.ts: where the search for a small case of a served run begins. Such a run has thousands of inputs and lasts minutes, so
// removing halves would take hours. The finding says when it went wrong: first a short time before it is tried, with simulated clients.

import {InputError} from '../../base/input-error.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {SimulatedOptions} from '../../cluster/engines/model/simulated-options.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isAlike} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Input, JournalEntry} from '../../library/journal/inputs.ts';
import {ANY_EVENT, RecordedAnswers} from '../../library/journal/judge-journal.ts';
import {fromRevision, inputsOf, type RealRequest, realRequestsIn} from '../../library/journal/real-requests.ts';
import type {Budget} from '../repeat/budget.ts';
import {runJournal} from '../repeat/experiments.ts';
import {keepEntries} from './shrink-journal.ts';

/** Inputs that fail as the recorded ones do. */
export interface Beginning {
  readonly entries: readonly JournalEntry[];
  readonly endUs: number;
}

/** The times before the finding whose requests are tried. */
const WINDOWS_US = [20_000, SECOND_US, 20 * SECOND_US, Number.POSITIVE_INFINITY];
/** Faults and steps of this time before the requests are tried, before all are. */
const RECENT_US = 30 * SECOND_US;
/** Earlier pauses are cut to this. Members agree on a new cluster version in less. */
const PAUSE_US_MAX = 6 * SECOND_US;
/** Each variation comes a little later, and has other members in the roles. */
const VARIATION_US = 37_000;
const VARIATION_COUNT = 3;

/** At worst the recorded run up to the finding. */
export async function beginningOf(
  options: SimulatedOptions,
  {
    record,
    journal,
    finding,
  }: {readonly record: RunRecord; readonly journal: readonly JournalEntry[]; readonly finding: Finding},
  budget: Budget,
): Promise<Beginning> {
  const whole = {entries: journal, endUs: record.statistics.simulatedUs};
  const {atUs: untilUs = whole.endUs} = finding;
  const before = journal.filter(({atUs, input}) => atUs <= untilUs && input.do !== 'probe');
  const probes = journal.filter(({input}) => input.do === 'probe');
  const fails = async ({entries, endUs}: Beginning): Promise<boolean> => {
    try {
      const kept = keepEntries(entries, new Set(entries.keys()));
      const {findings} = await runJournal(options, {entries: kept, endUs}, new RecordedAnswers());
      const first = findings.find(({kind}) => kind === 'violation');
      return first !== undefined && isAlike(finding, first);
    } catch (error) {
      // An input without what it needs.
      if (error instanceof InputError) return false;
      throw error;
    }
  };
  const requests = realRequestsIn(options, before);
  for (const entries of candidates(before, requests, {record, finding, untilUs})) {
    if (budget.isSpent) break;
    const endUs = entries.at(-1)?.atUs ?? 0;
    const candidate = {entries: [...entries, ...probes.map((probe) => ({...probe, atUs: endUs}))], endUs};
    if (await fails(candidate)) return candidate;
  }
  const cut = {entries: [...before, ...closesAfter(before, untilUs + SECOND_US), ...probes], endUs: untilUs};
  return untilUs < whole.endUs && (await fails(cut)) ? cut : whole;
}

function closesAfter(entries: readonly JournalEntry[], atUs: number): JournalEntry[] {
  return entries.flatMap(({input}) =>
    input.do === 'outside' && input.input.t === 'connect'
      ? [{event: ANY_EVENT, atUs, input: {do: 'outside', input: {t: 'close', c: input.input.c}}}]
      : [],
  );
}

interface Failure {
  readonly record: RunRecord;
  readonly finding: Finding;
  readonly untilUs: number;
}

const OF_CLIENTS: readonly Input['do'][] = [
  'open-gate',
  'outside',
  'open-client',
  'mark',
  'follow-process',
  'end-program',
];

/** The smallest first. */
function* candidates(
  before: readonly JournalEntry[],
  requests: readonly RealRequest[],
  {record, finding, untilUs}: Failure,
): Generator<JournalEntry[]> {
  const gateAt = before.findIndex(({input}) => input.do === 'open-gate' || input.do === 'outside');
  const stepsSince = (fromUs: number): JournalEntry[] => {
    const places = [...before.entries()].flatMap(([place, {atUs, input}]) =>
      !OF_CLIENTS.includes(input.do) && (place < gateAt || atUs >= fromUs) ? [place] : [],
    );
    return withoutSecondStarts(keepEntries(before, new Set(places)));
  };
  const shown = record.operations.filter(({id}) => finding.operations?.includes(id) === true);
  const watch = record.watches?.find(({id}) => id === finding.watch);
  const firstUs = Math.min(untilUs, ...shown.map(({callUs}) => callUs));
  const setup = stepsSince(Number.POSITIVE_INFINITY);
  let lastCount = 0;
  for (const windowUs of WINDOWS_US) {
    const fromUs = firstUs - windowUs;
    const chosen = requestsSince(
      requests,
      fromUs,
      ({atUs, client}) => atUs === watch?.openedUs && client === watch.client,
    );
    if (chosen.length === lastCount) continue;
    lastCount = chosen.length;
    const members = Object.keys(Object(record.plan['cluster']));
    for (let variation = 0; variation < VARIATION_COUNT; variation++)
      yield together(setup, rotated(chosen, members, variation), variation);
    let stepCount = setup.length;
    for (const steps of [stepsSince(fromUs - RECENT_US), stepsSince(0)]) {
      if (steps.length > stepCount) yield together(steps, chosen, 0);
      stepCount = steps.length;
    }
  }
}

/** Without the steps before, a member may be running already. */
function withoutSecondStarts(entries: readonly JournalEntry[]): JournalEntry[] {
  const running = new Set<string>();
  return entries.filter(({input}) => {
    if (input.do === 'signal' || input.do === 'power-off') running.delete(input.member);
    if (input.do === 'begin-fault') for (const name of input.targets) running.delete(name);
    if (input.do !== 'start') return true;
    const wasRunning = running.has(input.member);
    running.add(input.member);
    return !wasRunning;
  });
}

/** `isNeeded`: an earlier request is sent at the beginning. */
function requestsSince(
  requests: readonly RealRequest[],
  fromUs: number,
  isNeeded: (request: RealRequest) => boolean,
): RealRequest[] {
  const earlier = requests.filter(({atUs}) => atUs < fromUs);
  const base = earlier.reduce((most, {response}) => Math.max(most, response?.header?.revision ?? 0), 1);
  const later = requests.slice(earlier.length);
  if (earlier.length === 0) return later;
  const needed = earlier.filter((one) => isNeeded(one) || isOfUsers(one));
  // In their order, and each after the response to the one before.
  const moved = needed.map((one, at) => ({
    ...one,
    atUs: Math.max(one.atUs, fromUs - (needed.length - at) * SECOND_US),
  }));
  return [...moved, ...later].map((one) => fromRevision(one, base));
}

const isOfUsers = ({input}: RealRequest): boolean => input.do === 'call' && input.method.includes('.Auth/');

function rotated(requests: readonly RealRequest[], members: readonly string[], by: number): RealRequest[] {
  return requests.map((one) => ({
    ...one,
    member: members[(members.indexOf(one.member) + by) % members.length] ?? one.member,
  }));
}

/** In order of time, with shorter pauses up to the first request. */
function together(steps: readonly JournalEntry[], requests: readonly RealRequest[], variation: number): JournalEntry[] {
  const calls = inputsOf(requests);
  const firstUs = Math.min(...calls.slice(0, 1).map(({atUs}) => atUs));
  let [lastUs, shiftUs] = [0, 0];
  return [...steps, ...calls]
    .sort((a, b) => a.atUs - b.atUs)
    .map(({atUs, input}) => {
      if (atUs <= firstUs) shiftUs -= Math.max(0, atUs - lastUs - PAUSE_US_MAX);
      if (lastUs < firstUs && atUs >= firstUs) shiftUs += variation * VARIATION_US;
      lastUs = atUs;
      return {event: ANY_EVENT, atUs: atUs + shiftUs, input};
    });
}
