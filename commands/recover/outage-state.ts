// commands/recover/outage-state.ts: the first part of the answer: the state of each input and member.
import {printable} from '../../base/printable.ts';
import {factsOfInputs} from '../../deployment/data/stored-facts.ts';
import {committedIn, type Input} from '../../deployment/examination/inputs/inputs.ts';
import {isIntact} from '../../deployment/examination/stored/acknowledged.ts';
import {
  hasMoved,
  isSameMember,
  type ListedMember,
  lacksInput,
  ownerOf,
} from '../../deployment/examination/stored/members.ts';
import {holderOf} from '../../deployment/examination/stored/old-copies.ts';
import {listed} from '../../reports/format.ts';
import type {InputState, OutageState} from '../../reports/recover/recovery-answer.ts';
import type {Outage} from './outage.ts';

const isRemovedFrom = (members: readonly ListedMember[], {log}: Input): boolean =>
  log !== undefined && members.every(({id}) => id !== log.memberId);

/** A learner that has started has committed entries. Without any, it has lost its directory, and raft ends it at each start. */
export const emptiedLearnerOf = ({listed: members}: Outage, input: Input): ListedMember | undefined =>
  input.kind === 'backup' || committedIn(input) > 0
    ? undefined
    : members.find(({id, isLearner, isUnstarted}) => isLearner && !isUnstarted && input.log?.memberId === id);

/** What only the other inputs show. */
function problemsAmong(outage: Outage, input: Input): string[] {
  const {listed: members, log, history, inputs, old} = outage;
  const holder = holderOf(input, inputs);
  if (emptiedLearnerOf(outage, input) !== undefined)
    return ['this learner has lost its log, so it panics when the leader reaches it'];
  if (!history.includes(input) || input.log === undefined) return [];
  return [
    ...(isRemovedFrom(members, input) ? ['the cluster has removed this member'] : []),
    ...[old.get(input) ?? []].flat(),
    ...(holder === undefined ? [] : [`it is set aside in ${holder.path}, so no member starts on it`]),
    ...(input.problems.length === 0 && !isIntact(input.log, log) ? ['the end of its WAL seems to be missing'] : []),
  ];
}

/** Without a history, only `readable` is known. */
export function inputStateOf(input: Input, outage: Outage | Pick<Outage, 'readable'>): InputState {
  const {path, kind, isRunning, survey, log} = input;
  const whole = 'history' in outage ? outage : undefined;
  const {history = [], foreign = [], machines = [], starts, wrongBinary} = whole ?? {};
  const sides = whole?.decision.counted ?? [];
  const start = starts?.get(input);
  const exit = wrongBinary?.exits.get(input) ?? start?.exit;
  // It learns that from its first peer.
  const isRemoved = whole !== undefined && history.includes(input) && isRemovedFrom(whole.listed, input);
  const isEmptied = whole !== undefined && emptiedLearnerOf(whole, input) !== undefined;
  const works = start?.acceptsWrites === true && !isRemoved && !isEmptied && exit === undefined;
  const hasEntries = log !== undefined && log.lastIndex > 0;
  const lacksNothing = ({log: all}: Outage): boolean => all.changeCount(all.sharedEnd(input), all.lastIndex) === 0;
  return {
    path,
    kind,
    use: history.includes(input) ? 'used' : foreign.includes(input) ? 'other-history' : 'unreadable',
    member: machines.find((one) => one.input === input)?.name ?? ownerOf(input)?.name,
    isRunning,
    start: kind === 'backup' ? undefined : {works, exit},
    problems: [...input.problems, ...(whole === undefined ? [] : problemsAmong(whole, input))].map(printable),
    database: survey.db && {index: survey.db.content.consistentIndex, revision: Math.max(1, survey.db.revision)},
    readableKeyCount: outage.readable.get(input)?.keyCount,
    hasDiverged: (sides.length > 1 && sides.some(({inputs}) => inputs.includes(input))) || undefined,
    committedIndex: committedIn(input),
    log: hasEntries ? {firstIndex: log.firstIndex, lastIndex: log.lastIndex} : undefined,
    isNewest: whole !== undefined && history.includes(input) && lacksNothing(whole),
  };
}

function notesOf({machines, leftOut, listed: members}: Outage): string[] {
  const namesOf = (some: readonly {readonly name: string}[]): string => listed(some.map(({name}) => name));
  const missing = machines.filter(lacksInput);
  const learners = members.filter(
    (one) => one.isLearner && !one.isUnstarted && !machines.some((machine) => isSameMember(machine, one)),
  );
  const unstarted = members.filter((one) => one.isUnstarted && !machines.some((machine) => isSameMember(machine, one)));
  const assumed = machines.filter(({listed: own, config}) => own?.isUrlAssumed === true && config === undefined);
  return [
    ...(missing.length > 0 ? [`No input has the WAL of ${namesOf(missing)}.`] : []),
    ...(leftOut.length > 0 ? [`Left out, as you say: ${namesOf(leftOut)}.`] : []),
    ...machines.filter(hasMoved).map(({name, peerUrls}) => `${name} has the new peer URL ${peerUrls.join()}.`),
    ...unstarted.map(
      ({peerUrls}) => `The member at ${peerUrls.join()} was added and has never started, so it is left out.`,
    ),
    ...(learners.length > 0 ? [`The steps do not start or repair learners: ${namesOf(learners)}.`] : []),
    ...(assumed.length > 0
      ? [`No input has the client URL of ${namesOf(assumed)}; correct it in the steps, or add --config.`]
      : []),
  ].map(printable);
}

export function outageStateOf(outage: Outage): OutageState {
  const {release, isReleaseAssumed, build, inputs, skipped, history, machines, log} = outage;
  return {
    release,
    isReleaseAssumed,
    engine: build === undefined ? 'model' : 'binary',
    inputs: inputs.map((input) => inputStateOf(input, outage)),
    skipped,
    leftOutCount: outage.leftOut.length,
    members: machines.map(({name, peerUrls, input, foreign}) => ({
      name,
      peerUrl: peerUrls.join(),
      path: (input ?? foreign)?.path,
    })),
    committedIndex: log.committedIndex,
    lastIndex: log.lastIndex,
    acknowledgedIndex: outage.acknowledged.lastIndex,
    alarms: [...new Set(factsOfInputs(history)?.alarms?.map(({alarm}) => alarm))],
    notes: notesOf(outage),
  };
}
