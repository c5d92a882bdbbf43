// explain/story/causality/steps.ts: what the operator did before a failure, in sentences. Steps that belong together are one event.

import {isDeepStrictEqual} from 'node:util';
import {describeStep, type OperatorStep, type OperatorStepKind} from '../../../history/operator-step.ts';
import {operatorSteps} from '../../../reports/run/operator-steps.ts';
import type {NotedStep} from '../../../reports/run/view-types.ts';
import type {Text} from '../../../reports/story/story.ts';
import {strong} from '../../../reports/story/story.ts';
import type {Seen} from '../seen.ts';
import {endOf} from '../seen.ts';
import {type Happening, happening, Thing} from './happening.ts';

/** A step with the member that `leader`, `follower` or `same` meant. */
type Named = OperatorStep & {readonly member: string};

const STOPS: readonly OperatorStepKind[] = ['stop', 'kill', 'pause', 'power-off'];

const CALLS: Readonly<Record<string, string>> = {
  Defragment: 'a defragmentation begins',
};

const into = ({members = [], member, release, bumpRevision}: Named): string =>
  `into ${members.join(', ') || member} (${release}${bumpRevision === undefined ? '' : `, revision ${bumpRevision} higher`})`;

const SENTENCES: {readonly [Kind in OperatorStepKind]?: (step: Named) => string} = {
  stop: ({member}) => `${member} is stopped`,
  kill: ({member}) => `${member} is killed (SIGKILL)`,
  pause: ({member}) => `${member} is paused (SIGSTOP)`,
  continue: ({member}) => `${member} continues (SIGCONT)`,
  'power-off': ({member}) => `${member} loses power`,
  start: ({member}) => `${member} is started`,
  restart: ({member}) => `${member} is restarted`,
  add: ({member, learner}) => `${member} is added ${learner === true ? 'as a learner' : 'to the cluster'}`,
  promote: ({member}) => `${member} is promoted to a voter`,
  remove: ({member}) => `${member} is removed from the cluster`,
  'replace-member': ({member, by, release}) => `${member} is replaced by ${by} (${release})`,
  'update-peer-url': ({member}) => `${member} gets another peer URL`,
  'move-leader': ({member}) => `the leadership is moved to ${member}`,
  defragment: ({member}) => `${member} is defragmented`,
  compact: () => 'the store is compacted',
  'snapshot-save': ({member}) => `a snapshot of ${member} is saved`,
  'snapshot-restore': (step) => `the snapshot is restored ${into(step)}`,
  'backup-restore': (step) => `the backup is restored ${into(step)}`,
  restore: ({member}) => `${member} is restored from the snapshot`,
  'backup-save': ({member}) => `a backup of ${member} is made`,
  'put-data': ({member}) => `the data directory of ${member} is replaced by a copy`,
  migrate: ({members = []}) => `etcdctl migrate runs on ${members.join(', ')}`,
  'force-new-cluster': ({member}) => `${member} is started with --force-new-cluster`,
  'damage-value': ({member}) => `one bit of a value changes in the database of ${member}`,
  'raise-alarm': ({member}) => `the alarm NOSPACE is raised for ${member}`,
  'read-history': ({member}) => `old revisions are read from ${member}`,
  send: ({member, action}) => `the operator sends "${action}" to ${member}`,
  'spend-revisions': ({count}) => `writes raise the revision by ${count}`,
  call: ({method = ''}) => CALLS[method] ?? `the operator calls ${method}`,
};

const sentenceOf = ({step, member}: NotedStep): string =>
  SENTENCES[step.kind]?.({...step, member}) ?? `the operator runs "${describeStep(step)}"`;

const isOneOf = ({step}: NotedStep, ...kinds: readonly OperatorStepKind[]): boolean => kinds.includes(step.kind);

const isDefragmentation = ({kind, action, method}: OperatorStep): boolean =>
  kind === 'defragment' || action === 'defragment' || method === 'Defragment';

/** The steps, and the promotions that the databases do not have. Changes of users are shown by their entries. */
export function stepHappenings(seen: Seen): Happening[] {
  const isAside = ({atUs, step}: NotedStep): boolean => step.kind === 'call' && seen.asideUs?.has(atUs) === true;
  const all = operatorSteps(seen.record).filter((one) => !one.isWait && !isAside(one) && one.atUs <= endOf(seen));
  const promotions = forgottenPromotions(seen);
  const isPromotion = (step: NotedStep): boolean =>
    isOneOf(step, 'add', 'promote') && promotions.some(({lane}) => lane === step.member);
  const steps = all.filter(
    (step) => !isOneOf(step, 'replace-binary', 'audit') && !isPromotion(step) && step.step.service !== 'Auth',
  );
  const events = steps.flatMap((step, at): Happening[] => {
    const {atUs, member} = step;
    if (isRestart(step, steps[at + 1])) return [];
    const sentence = isOneOf(step, 'start', 'restart') ? startText(step, steps[at - 1], seen) : sentenceOf(step);
    const lane =
      seen.record.members.includes(member) && !isOneOf(step, 'add', 'promote', 'remove') ? member : 'operator';
    const own = isOneOf(step, 'start', 'restart')
      ? [Thing.start(member)]
      : isOneOf(step, ...STOPS)
        ? [Thing.fault(member)]
        : [];
    const action = isDefragmentation(step.step) ? 'defragmentation' : undefined;
    return sentence === undefined ? [] : [happening({atUs, lane, text: [sentence], touches: ['step', ...own], action})];
  });
  return [...promotions, ...withoutRepeats(events)];
}

/** Equal events in a row are one, if the time between them is shorter than this. */
const REPEAT_US_MAX = 500_000;

const isRepeat = (first: Happening | undefined, next: Happening | undefined): boolean =>
  first !== undefined &&
  next !== undefined &&
  isDeepStrictEqual(first.text, next.text) &&
  next.atUs - first.atUs < REPEAT_US_MAX;

export function withoutRepeats(events: readonly Happening[]): Happening[] {
  let count = 0;
  return events.flatMap((event, at) => {
    count = isRepeat(events[at - 1], event) ? count + 1 : 1;
    if (isRepeat(event, events[at + 1])) return [];
    return [count === 1 ? event : {...event, text: [...event.text, `, ${count} times`]}];
  });
}

/** After this time, a member has missed so much that its stop is an event of its own. */
const RESTART_US_MAX = 500_000;

const isRestart = (stop: NotedStep | undefined, start: NotedStep | undefined): boolean =>
  stop !== undefined &&
  start?.member === stop.member &&
  isOneOf(stop, 'stop', 'kill') &&
  isOneOf(start, 'start') &&
  start.atUs - stop.atUs < RESTART_US_MAX;

/** 'm4 is restarted with 3.6.14'; undefined: it is the first start, which follows from adding the member. */
function startText(step: NotedStep, before: NotedStep | undefined, {record}: Seen): string | undefined {
  const {member, atUs} = step;
  const starts = record.timeline.flatMap((event) => (event.kind === 'start' && event.member === member ? [event] : []));
  const at = starts.findIndex((start) => start.atUs >= atUs);
  if (at === 0) return undefined;
  const release = starts[at]?.release;
  const upgraded = release === starts[at - 1]?.release ? '' : ` with ${release}`;
  if (!isRestart(before, step)) return `${sentenceOf(step)}${upgraded}`;
  return `${member} is ${before?.step.kind === 'kill' ? 'killed (SIGKILL) and ' : ''}restarted${upgraded}`;
}

/** Members that the cluster takes for voters, but the member list in a database for learners. Only another release reads that list. */
function forgottenPromotions(seen: Seen): Happening[] {
  const {cluster, timeline} = seen.record;
  if (new Set(timeline.flatMap((event) => (event.kind === 'start' ? [event.release] : []))).size < 2) return [];
  const found = new Map<string, number>();
  for (const {atUs, members, backendMembers} of cluster?.snapshots ?? []) {
    const learners = backendMembers?.members.filter(({isLearner}) => isLearner).map(({id}) => id) ?? [];
    for (const {id, name, isLearner} of members?.members ?? [])
      if (atUs <= endOf(seen) && !isLearner && learners.includes(id) && name !== '' && !found.has(name))
        found.set(name, promotedUs(name, seen) ?? atUs);
  }
  return [...found]
    .toSorted(([, a], [, b]) => a - b)
    .map(([name, atUs], at) => {
      const first: Text = [
        `${name}, added as a learner, is promoted; `,
        strong('in the databases it remains a learner'),
      ];
      const text = at === 0 ? first : [`${name}, too, is promoted and remains a learner in the databases`];
      return happening({atUs, lane: name, text, isBad: true, touches: [at < 2 ? 'promotion' : 'step']});
    });
}

/** When the learner became a voter; the operator can have requested it long before. */
function promotedUs(name: string, {steps, record}: Seen): number | undefined {
  const own = steps.states.filter(({member}) => member === name);
  const voter = own.find(({role}, at) => role !== 'learner' && own[at - 1]?.role === 'learner');
  return (voter ?? operatorSteps(record).find(({step, member}) => step.kind === 'promote' && member === name))?.atUs;
}
