// explain/story/actions/action-list.ts: all that a run does until its failure, as one list in the order of time: requests,
// faults and steps. It is made from what was really sent, so it is the same for plans, audits, experiments and cases.

import {printable} from '../../../base/printable.ts';
import type {Transcript} from '../../../cluster/control/members/transcript.ts';
import {isCasePlan} from '../../../library/journal/record.ts';
import {counted, listed} from '../../../reports/format.ts';
import type {TimedAction} from '../../../reports/story/story.ts';
import {parseRecordedPlan} from '../../../scenarios/plan/plan.ts';
import {shortened} from '../causality/phrases.ts';
import {subjectOf} from '../causality/subject.ts';
import type {Seen} from '../seen.ts';
import {durationText, type ListedAction} from './action.ts';
import {clusterActions, clusterLines, timingLines} from './cluster-actions.ts';
import {withLastRepetition} from './last-repetition.ts';
import {requestActions} from './request-actions.ts';

/** Of a longer list, requests are left out and counted. */
const REQUESTS_MAX = 60;
/** That many requests before and after each fault or step stay then. */
const NEIGHBOURS = 3;
const LAST_REQUESTS = 12;
const PAUSE_US_MIN = 1_000_000;

export interface ActionList {
  readonly lines: readonly string[];
  readonly timed: readonly TimedAction[];
  readonly requestCount: number;
}

export function actionList(seen: Seen, transcript: Transcript): ActionList {
  const {record, finding} = seen;
  const plan = isCasePlan(record.plan) ? undefined : parseRecordedPlan(record.plan, 'the record');
  const {untilUs, operations, call} = subjectOf(seen);
  const made = {ofCluster: clusterActions(seen, transcript), ofClients: requestActions(seen, transcript, untilUs)};
  const all = withLastRepetition(made, plan, untilUs)
    // A client can send its next request at the moment of the wrong response.
    .filter(({atUs, kind}) => (kind === 'request' ? atUs < untilUs : atUs <= untilUs))
    .toSorted((a, b) => a.atUs - b.atUs);
  const requests = all.filter(({kind}) => kind === 'request');
  const named = [...operations, ...(call === undefined ? [] : [call])];
  const isNamed = (one: ListedAction): boolean =>
    one === requests.at(-1) ||
    named.some(({callUs, returnUs = 0}) => callUs <= one.atUs && (one.endUs ?? Number.POSITIVE_INFINITY) <= returnUs);
  const told = withPauses(withoutRepeats(all)).map((one) => ({...one, isNamed: isNamed(one)}));
  const rows = withFewerRequests(told).map(({atUs, endUs = atUs, kind, text, result, isNamed: isFull, isRepeated}) => ({
    atUs,
    endUs,
    kind,
    text: `${isRepeated === true ? '* ' : ''}${text}${result === undefined ? '' : ` -> ${isFull ? result.full : result.short}`}`,
  }));
  const [failure] = shortened([`FAILURE: ${finding.brief ?? finding.message}`], seen.steps);
  const timed = [...rows, {atUs: untilUs, endUs: untilUs, kind: 'failure', text: String(failure)} as const];
  const width = secondsText(untilUs).length;
  return {
    lines: [
      ...clusterLines(record, transcript, plan),
      ...(plan === undefined ? [] : timingLines(plan)),
      ...timed.map(({atUs, text}) => `${secondsText(atUs).padStart(width)}  ${text}`),
    ].map(printable),
    timed: timed.map(({atUs, endUs, kind}) => ({fromUs: atUs, toUs: endUs, kind})),
    requestCount: requests.length,
  };
}

const secondsText = (us: number): string => `${(us / 1_000_000).toFixed(3)} s`;

/** Equal requests in a row are one line. */
function withoutRepeats(actions: readonly ListedAction[]): ListedAction[] {
  const runs: ListedAction[][] = [];
  for (const one of actions) {
    const run = runs.at(-1);
    const isRepeat = run?.[0]?.text === one.text && one.atUs - (run.at(-1)?.atUs ?? 0) < PAUSE_US_MIN;
    // Two responses to equal requests can contradict each other.
    if (
      isRepeat &&
      (one.result === undefined || !/Range|Txn/.test(one.rpc ?? '') || run[0]?.result?.full === one.result.full)
    )
      run.push(one);
    else runs.push([one]);
  }
  return runs.flatMap((run) => {
    const [first, last] = [run[0], run.at(-1)];
    if (first === undefined || last === undefined || run.length < 3) return run;
    const areAllStored = first.rpc === 'KV/Put' && run.every(({result}) => result?.short.startsWith('revision'));
    if (areAllStored) return [{...last, atUs: first.atUs, text: `${run.length} times ${first.text}`}];
    return [
      {
        ...first,
        endUs: run.at(-2)?.endUs,
        result: resultOfAll(run.slice(0, -1)),
        text: `${run.length - 1} times ${first.text}`,
      },
      last,
    ];
  });
}

/** That of the last request, unless they have ended in different ways: then it would hide a write that was acknowledged. */
function resultOfAll(run: readonly ListedAction[]): ListedAction['result'] {
  const ways = Map.groupBy(
    run,
    ({result}) => /^(?:error.*|no response|given up)/.exec(result?.short ?? '')?.[0] ?? 'ok',
  );
  if (ways.size === 1) return run.at(-1)?.result;
  const text = listed([...ways].map(([way, some]) => `${way} (${some.length})`));
  return {short: text, full: text};
}

/** Says where a request overlaps an earlier one, and where nothing happens for long. */
function withPauses(actions: readonly ListedAction[]): ListedAction[] {
  let busyUs: number | undefined;
  let answeredUs = 0;
  const firstRepeated = actions.find(({isRepeated}) => isRepeated === true);
  return actions.flatMap((one): ListedAction[] => {
    const {atUs, endUs = atUs, kind} = one;
    // The repetitions that the list omits are no pause.
    const pauseUs = one === firstRepeated ? 0 : atUs - (busyUs ?? atUs);
    const pause = {atUs: busyUs ?? 0, kind: 'remark', text: `wait ${durationText(pauseUs)}`} as const;
    const overlaps = kind === 'request' && atUs < answeredUs;
    if (kind !== 'remark' || busyUs !== undefined) busyUs = Math.max(busyUs ?? 0, endUs);
    if (kind === 'request') answeredUs = Math.max(answeredUs, endUs);
    return [...(pauseUs < PAUSE_US_MIN ? [] : [pause]), overlaps ? {...one, text: `meanwhile ${one.text}`} : one];
  });
}

type Told = ListedAction & {readonly isNamed?: boolean};

/** What stays of too many requests: those of the finding, the last ones, those around other actions, and those of rare kinds. */
function withFewerRequests(actions: readonly Told[]): Told[] {
  const requests = actions.filter(({kind}) => kind === 'request');
  if (requests.length <= REQUESTS_MAX) return [...actions];
  const last = new Set(requests.slice(-LAST_REQUESTS));
  const byRpc = Map.groupBy(requests, ({rpc}) => rpc);
  const isKept = (one: Told, at: number): boolean =>
    (one.kind !== 'request' && !one.text.startsWith('wait ')) ||
    one.isNamed === true ||
    last.has(one) ||
    at < NEIGHBOURS ||
    (byRpc.get(one.rpc)?.length ?? Number.POSITIVE_INFINITY) <= LAST_REQUESTS ||
    actions
      .slice(Math.max(0, at - NEIGHBOURS), at + NEIGHBOURS + 1)
      .some(({kind}) => kind === 'fault' || kind === 'step');
  const kept: Told[] = [];
  let omitted: Told[] = [];
  for (const [at, one] of actions.entries()) {
    if (isKept(one, at)) {
      kept.push(...summaryOf(omitted), one);
      omitted = [];
    } else omitted.push(one);
  }
  return [...kept, ...summaryOf(omitted)];
}

function summaryOf(omitted: readonly Told[]): readonly Told[] {
  const requests = omitted.filter(({kind}) => kind === 'request');
  const [first] = omitted;
  if (first === undefined || requests.length < 2) return omitted;
  const kinds = [...Map.groupBy(requests, ({rpc}) => rpc)].map(([rpc, some]) => `${some.length} ${rpc}`);
  return [{atUs: first.atUs, kind: 'remark', text: `${counted(requests.length, 'more request')}: ${listed(kinds)}`}];
}
