// explain/step-events.ts: what the operator did before a failure, in sentences. Steps that belong together are one event.
import {operatorSteps} from '../reports/operator-steps.ts';
import type {Text} from '../reports/story.ts';
import {strong} from '../reports/story.ts';
import type {NotedStep} from '../reports/view-types.ts';
import type {Candidate, Seen} from './seen.ts';
import {endOf} from './seen.ts';

const STEPS_SHOWN = 3;

/** Steps as reports/operator-steps.ts names them, and their sentences. The first pattern that matches counts. */
const SENTENCES: readonly (readonly [step: RegExp, sentence: string])[] = [
  [/^stop (\S+)/, '$1 is stopped'],
  [/^kill (\S+)/, '$1 is killed (SIGKILL)'],
  [/^pause (\S+)/, '$1 is paused (SIGSTOP)'],
  [/^continue (\S+)/, '$1 continues (SIGCONT)'],
  [/^power-off (\S+)/, '$1 loses power'],
  [/^start (\S+).*/, '$1 is started'],
  [/^restart (\S+)/, '$1 is restarted'],
  [/^add-learner (\S+)|^add (\S+) .*learner\)/, '$1$2 is added as a learner'],
  [/^add\S* (\S+).*/, '$1 is added to the cluster'],
  [/^promote (\S+)/, '$1 is promoted to a voter'],
  [/^remove (\S+)/, '$1 is removed from the cluster'],
  [/^replace-member (\S+)/, '$1 is replaced'],
  [/^update-peer-url (\S+)/, '$1 gets another peer URL'],
  [/^move-leader/, 'the leadership is moved'],
  [/^defragment (\S+)/, '$1 is defragmented'],
  [/^Defragment$/, 'a defragmentation begins'],
  [/^compact$/, 'the store is compacted'],
  [/^(?:snapshot-save|save-snapshot) (\S+)/, 'a snapshot of $1 is saved'],
  [/^(snapshot|backup)-restore/, 'the $1 is restored'],
  [/^restore (\S+)/, '$1 is restored from the snapshot'],
  [/^backup\S* (\S+)/, 'a backup of $1 is made'],
  [/^put-data (\S+)/, 'the data directory of $1 is replaced by a copy'],
  [/^migrate/, 'etcdctl migrate runs on'],
  [/^force-new-cluster (\S+)/, '$1 is started with --force-new-cluster'],
  [/^damage-value (\S+)/, 'one bit of a value changes in the database of $1'],
  [/^spend (\d+).*/, 'writes raise the revision by $1'],
  [/^AuthEnable$/, 'authentication is enabled'],
  [/^AuthDisable$/, 'authentication is disabled'],
  [/^[A-Z]\w+$/, 'the operator calls $&'],
];

function sentenceOf({text, member}: NotedStep): string {
  const named = text.replace(/\b(?<!-)(leader|follower|same)\b/, member);
  const found = SENTENCES.find(([step]) => step.test(named));
  return found === undefined ? `the operator runs "${named}"` : named.replace(...found);
}

/** The last steps, and the promotions that the databases do not have. `isShown`: another event is about that step. */
export function stepEvents(seen: Seen, isShown: (step: NotedStep) => boolean): Candidate[] {
  const all = operatorSteps(seen.record).filter(({atUs, isWait}) => !isWait && atUs <= endOf(seen));
  const promotions = forgottenPromotions(seen);
  const isPromotion = ({text}: NotedStep): boolean =>
    promotions.some(({lane}) => /^(?:add\S*|promote) (\S+)/.exec(text)?.[1] === lane);
  const steps = all.filter((step) => !step.text.startsWith('replace-binary') && !isPromotion(step) && !isShown(step));
  const events = steps.flatMap((step, at): Candidate[] => {
    const {atUs, member, text} = step;
    if (isRestart(step, steps[at + 1])) return [];
    const sentence = /^(re)?start /.test(text) ? startText(step, steps[at - 1], seen) : sentenceOf(step);
    const lane = seen.record.members.includes(member) && !/^(add|promote|remove)/.test(text) ? member : 'operator';
    return sentence === undefined ? [] : [{atUs, lane, text: [sentence], isBad: false, rank: 2}];
  });
  return [...promotions, ...withoutRepeats(events).slice(-STEPS_SHOWN)];
}

/** Equal events in a row are one, if the time between them is shorter than this. */
const REPEAT_US_MAX = 500_000;

const isRepeat = (first: Candidate | undefined, next: Candidate | undefined): boolean =>
  first !== undefined && next !== undefined && first.text[0] === next.text[0] && next.atUs - first.atUs < REPEAT_US_MAX;

function withoutRepeats(events: readonly Candidate[]): Candidate[] {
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
  /^(stop|kill) /.test(stop.text) &&
  start.text.startsWith('start ') &&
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
  return `${member} is ${before?.text.startsWith('kill') === true ? 'killed (SIGKILL) and ' : ''}restarted${upgraded}`;
}

/** Members that the cluster takes for voters, but the member list in a database for learners. Only another release reads that list. */
function forgottenPromotions(seen: Seen): Candidate[] {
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
      return {
        atUs,
        lane: name,
        text: at === 0 ? first : [`the same happens to ${name}`],
        isBad: true,
        rank: at < 2 ? 1 : 3,
      };
    });
}

/** When the learner became a voter; the operator can have requested it long before. */
function promotedUs(name: string, {steps, record}: Seen): number | undefined {
  const own = steps.states.filter(({member}) => member === name);
  const voter = own.find(({role}, at) => role !== 'learner' && own[at - 1]?.role === 'learner');
  return (voter ?? operatorSteps(record).find(({text}) => text === `promote ${name}`))?.atUs;
}
