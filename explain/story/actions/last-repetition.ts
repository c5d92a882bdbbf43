// explain/story/actions/last-repetition.ts: a plan that repeats its end makes the same actions again and again. The list
// has them only for the repetition that fails.

import {apiCallsOf} from '../../../cluster/clients/requests/request-schema.ts';
import {counted} from '../../../reports/format.ts';
import type {Plan} from '../../../scenarios/plan/plan.ts';
import {isRepeated, repetitionAt, repetitionCountOf} from '../../../scenarios/plan/repetitions.ts';
import {durationText, type ListedAction} from './action.ts';

/** The list can have two repetitions by design. */
const BACKLOG_MIN = 3;

interface Actions {
  readonly ofCluster: readonly ListedAction[];
  readonly ofClients: readonly ListedAction[];
}

/** `untilUs`: the time of the failure. */
export function withLastRepetition(actions: Actions, plan: Plan | undefined, untilUs: number): ListedAction[] {
  const {ofCluster, ofClients} = actions;
  if (plan?.repeat === undefined || untilUs < plan.repeat.fromUs) return [...ofCluster, ...ofClients];
  const {fromUs, everyUs} = plan.repeat;
  const faults = plan.faults.filter((fault) => isRepeated(fault, plan));
  const groups = (plan.requests ?? []).filter((group) => isRepeated(group, plan));
  const rpcs = new Set(apiCallsOf(groups).map(({rpc}) => rpc));
  const last = repetitionAt(plan, untilUs);
  // A failure that comes before the last move of a repetition can follow from the repetition before it.
  const lastMoveUs = last * everyUs + Math.max(...[...faults, ...groups].map(({atUs}) => atUs));
  const first = untilUs <= lastMoveUs ? Math.max(0, last - 1) : last;
  const shownUs = fromUs + first * everyUs;
  const ofLast = (one: ListedAction): ListedAction[] => {
    if (one.atUs < fromUs) return [one];
    if (one.atUs < shownUs) return [];
    return [one.kind === 'remark' ? one : {...one, isRepeated: true}];
  };
  const how = `up to ${counted(repetitionCountOf(plan), 'time')}, every ${durationText(everyUs)}, with varying gaps`;
  const text = `REPEAT the actions marked * ${how}; the list has only repetition ${first === last ? last + 1 : `${last} and ${last + 1}`}`;
  return [
    ...(faults.length > 0 ? ofCluster.flatMap(ofLast) : ofCluster),
    {atUs: fromUs, kind: 'remark', text},
    ...withoutBacklog(
      ofClients.flatMap((one) => (one.rpc === undefined || rpcs.has(one.rpc) || faults.length > 0 ? ofLast(one) : one)),
      untilUs,
    ),
  ];
}

/** Repetitions wait while their member takes no connection, and are then sent together. The list has the last of them. */
function withoutBacklog(actions: readonly ListedAction[], untilUs: number): readonly ListedAction[] {
  const sent = actions
    .filter(({isRepeated, atUs}) => isRepeated === true && atUs < untilUs)
    .toSorted((a, b) => a.atUs - b.atUs);
  const isPeriod = (length: number): boolean => sent.every(({text}, at) => text === sent[at % length]?.text);
  const period = sent.findIndex((_, at) => isPeriod(at + 1)) + 1;
  // Equal requests in a row become one line anyway.
  if (period < 2 || sent.length < BACKLOG_MIN * period) return actions;
  const count = Math.floor(sent.length / period) - 1;
  const omitted = new Set(sent.slice(0, count * period));
  const text = `the next ${period} requests were sent ${counted(count, 'time')} just before, too`;
  return [{atUs: sent[0]?.atUs ?? 0, kind: 'remark', text}, ...actions.filter((one) => !omitted.has(one))];
}
