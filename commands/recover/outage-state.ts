// commands/recover/outage-state.ts: the first part of the answer: the state of each input and member.
import {printable} from '../../base/printable.ts';
import {listed} from '../../reports/format.ts';
import type {InputState, OutageState} from '../../reports/recover/recovery-answer.ts';
import {isTrusted} from './acknowledged.ts';
import {committedIn, type Input} from './inputs.ts';
import {hasMoved, hasOwnLog, isSameMember, newestOf, ownerOf, stateIn} from './members.ts';
import type {Outage} from './outage.ts';

/** What only the other inputs show. */
function problemsAmong({machines, log, history}: Outage, input: Input): string[] {
  const machine = machines.find((one) => one.input === input);
  const newer = machines.find(
    (one) => one.input !== input && input.log && one.input?.log?.memberId === input.log.memberId,
  );
  if (!history.includes(input) || input.log === undefined) return [];
  return [
    ...(machine !== undefined && !hasOwnLog(machine) ? ['the cluster has removed this member'] : []),
    ...(newer === undefined ? [] : [`it is an older copy of ${newer.input?.path}`]),
    ...(input.problems.length === 0 && !isTrusted(input.log, log) ? ['its log seems to have lost entries'] : []),
  ];
}

export function inputStateOf(input: Input, outage: Outage | undefined): InputState {
  const {path, kind, isRunning, survey, log} = input;
  const {history = [], foreign = [], machines = [], starts} = outage ?? {};
  const start = starts?.get(input);
  // It learns that from its first peer.
  const isRemoved = machines.some((one) => one.input === input && !hasOwnLog(one));
  const hasEntries = log !== undefined && log.lastIndex > 0;
  const lacksNothing = ({log: all}: Outage): boolean => all.changeCount(all.sharedEnd(input), all.lastIndex) === 0;
  return {
    path,
    kind,
    use: history.includes(input) ? 'used' : foreign.includes(input) ? 'other-history' : 'unreadable',
    member: machines.find((one) => one.input === input)?.name ?? ownerOf(input)?.name,
    isRunning,
    start: kind === 'backup' ? undefined : {works: start?.acceptsWrites === true && !isRemoved, exit: start?.exit},
    problems: [...input.problems, ...(outage === undefined ? [] : problemsAmong(outage, input))].map(printable),
    database: survey.db && {index: survey.db.content.consistentIndex, revision: Math.max(1, survey.db.revision)},
    committedIndex: committedIn(input),
    log: hasEntries ? {firstIndex: log.firstIndex, lastIndex: log.lastIndex} : undefined,
    isNewest: outage !== undefined && history.includes(input) && lacksNothing(outage),
  };
}

function notesOf({machines, listed: members}: Outage): string[] {
  const namesOf = (some: readonly {readonly name: string}[]): string => listed(some.map(({name}) => name));
  const missing = machines.filter(({input, foreign}) => input === undefined && foreign === undefined);
  const learners = members.filter(({isLearner, isUnstarted}) => isLearner && !isUnstarted);
  const unstarted = members.filter((one) => one.isUnstarted && !machines.some((machine) => isSameMember(machine, one)));
  const assumed = machines.filter(({listed: own, config}) => own?.isUrlAssumed === true && config === undefined);
  const isRunning = machines.length > 0 && machines.every(({input}) => input?.isRunning === true);
  return [
    ...(isRunning
      ? ['All members are running. If they serve clients and have no alarm, you may need no recovery.']
      : []),
    ...(missing.length > 0 ? [`No input has the log of ${namesOf(missing)}.`] : []),
    ...machines.filter(hasMoved).map(({name, peerUrls}) => `${name} has the new peer URL ${peerUrls.join()}.`),
    ...unstarted.map(
      ({peerUrls}) => `The member at ${peerUrls.join()} was added and has never started, so it is left out.`,
    ),
    ...(learners.length > 0 ? [`Learners are not recovered: ${namesOf(learners)}.`] : []),
    ...(assumed.length > 0
      ? [`No input has the client URL of ${namesOf(assumed)}; correct it in the steps, or add --config.`]
      : []),
  ].map(printable);
}

export function outageStateOf(outage: Outage): OutageState {
  const {release, isReleaseAssumed, build, inputs, history, machines, log} = outage;
  return {
    release,
    isReleaseAssumed,
    engine: build === undefined ? 'model' : 'binary',
    inputs: inputs.map((input) => inputStateOf(input, outage)),
    members: machines.map(({name, peerUrls, input, foreign}) => ({
      name,
      peerUrl: peerUrls.join(),
      path: (input ?? foreign)?.path,
    })),
    committedIndex: log.committedIndex,
    lastIndex: log.lastIndex,
    acknowledgedIndex: outage.acknowledged.lastIndex,
    alarms: [...new Set(stateIn(newestOf(history), history).alarms.map(({alarm}) => alarm.toUpperCase()))],
    notes: notesOf(outage),
  };
}
