// scenarios/operations/step-problems.ts: steps that cannot work: on an unknown member, a start of a member that runs, a restore without a snapshot.
// Follows the list as the operator would. After a mistake the member's state is unknown, so that one mistake is reported once.
import {assert} from '../../base/assert.ts';
import type {Step, StepKind, StepOf} from '../../cluster/setup/steps/steps.ts';
import {joinersOf, nameInStep} from '../../cluster/setup/steps/steps.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {RESTORE_CHANGES} from '../../server-core/release/ledger/restore.ts';

/** A mistake in a step: its index, and what is wrong. */
export interface StepProblem {
  readonly index: number;
  readonly message: string;
}

/** `ended`: it exited, as a step expects; whether it does shows only in the run. `unsure`: it may run, or not. */
type ProcessState = 'up' | 'down' | 'ended' | 'added' | 'out' | 'unsure';

/** Every step that cannot work in a cluster with these initial members. */
export function stepProblems(initialMembers: readonly string[], steps: readonly Step[]): StepProblem[] {
  const problems: StepProblem[] = [];
  statesAfter(initialMembers, steps, (index, message) => problems.push({index, message}));
  return problems;
}

/** Do the steps leave the cluster without a quorum when they are done? True only if it is certain. */
export function quorumIsStopped(initialMembers: readonly string[], steps: readonly Step[]): boolean {
  const voters = votersAfter(initialMembers, steps);
  const stopped = voters.filter(([, now]) => now === 'down' || now === 'added');
  return stopped.length * 2 >= voters.length;
}

/** Voters that certainly run when the steps are done. */
export const runningVoters = (initialMembers: readonly string[], steps: readonly Step[]): string[] =>
  votersAfter(initialMembers, steps).flatMap(([name, now]) => (now === 'up' ? [name] : []));

export function votersAfter(
  initialMembers: readonly string[],
  steps: readonly Step[],
): (readonly [string, ProcessState])[] {
  const learners = new Set<string>();
  for (const step of steps) {
    if (step.kind === 'add' && step.learner) learners.add(step.member);
    if (step.kind === 'promote' && step.refused === undefined) learners.delete(step.member);
  }
  const states = statesAfter(initialMembers, steps, () => undefined);
  return [...states].filter(([name, now]) => now !== 'out' && !learners.has(name));
}

function statesAfter(
  initialMembers: readonly string[],
  steps: readonly Step[],
  found: (index: number, message: string) => void,
): ReadonlyMap<string, ProcessState> {
  const states = new Map<string, ProcessState>(initialMembers.map((name) => [name, 'up']));
  let same: readonly string[] = [];
  let hasSnapshot = false;
  let hasBackup = false;
  for (const [index, step] of steps.entries()) {
    const report = (message: string) => found(index, `${step.kind}: ${message}`);
    for (const other of unknownIn(step, states)) {
      report(`there is no member ${other}; there are ${[...states.keys()].join(', ')}`);
      states.set(other, 'unsure');
    }
    const isRefused = 'refused' in step && step.refused !== undefined;
    for (const joins of joinersOf(step)) {
      // etcd must reject a member that it has already.
      if (states.has(joins) && !isRefused) report(`${joins} was part of the cluster already; use a new name`);
    }
    if (step.kind === 'send' && (step.action === 'move-leader') !== (step.to !== undefined))
      report('set `to` with the action move-leader, and with no other');
    if (step.kind === 'send' && step.action !== 'put' && step.count !== undefined)
      report('only put has a count; remove it');
    if (step.kind === 'snapshot-save') hasSnapshot = true;
    if (step.kind === 'snapshot-restore') {
      if (!hasSnapshot) report('no earlier step saves a snapshot; add snapshot-save');
      const wrong = isRefused ? undefined : wrongBump(step);
      if (wrong !== undefined) report(wrong);
      followRestore(states, step);
    }
    if (step.kind === 'backup-save') hasBackup = true;
    if (step.kind === 'backup-restore' && !hasBackup) report('no earlier step saves a backup; add backup-save');
    if (step.kind === 'migrate') {
      const up = [...states].find(([, now]) => now === 'up');
      if (up !== undefined) report(`${up[0]} runs; stop all members first`);
    }
    const name = nameInStep(step);
    if (name === undefined) continue;
    const possible = name === 'same' ? same : isResolvedLater(name) ? runningOf(states) : [name];
    if (possible.length === 0) {
      report(name === 'same' ? 'no earlier step is about a member' : 'no member runs');
      continue;
    }
    // If it may be any of several members, the step is wrong only if it is wrong for each of them.
    const wrongs = possible.map((one) => wrongFor(step.kind, one, states.get(one), isRefused));
    if (wrongs.every((wrong) => wrong !== undefined)) report(wrongs[0] as string);
    followOneOf(states, step, possible);
    same = possible;
  }
  return states;
}

/** Is the member chosen only when the step starts? */
const isResolvedLater = (name: string): boolean => name === 'leader' || name === 'follower' || name === 'same';

/** Members that may lead, or follow. */
const runningOf = (states: ReadonlyMap<string, ProcessState>): string[] =>
  [...states].flatMap(([name, now]) => (now === 'up' || now === 'unsure' ? [name] : []));

/** The tool would reject these options, and the run would report that as a failure of etcd. */
function wrongBump({release, bumpRevision, markCompacted = false}: StepOf<'snapshot-restore'>): string | undefined {
  if ((bumpRevision !== undefined) !== markCompacted) return 'set both bumpRevision and markCompacted, or neither';
  if (!markCompacted || switchesOf(RESTORE_CHANGES, release).restoreRaisesRevision) return undefined;
  return `etcd ${release} has no --bump-revision; remove bumpRevision and markCompacted, or use a newer release`;
}

function followRestore(states: Map<string, ProcessState>, step: StepOf<'snapshot-restore'>): void {
  if (step.refused !== undefined) return;
  for (const old of states.keys()) states.set(old, 'out');
  for (const restored of step.members) states.set(restored, 'up');
  for (const {member: ended} of step.ends ?? []) states.set(ended, 'ended');
}

/** If the step changes the state of one of several members, the state of each of them is unknown afterwards. */
function followOneOf(states: Map<string, ProcessState>, step: Step, possible: readonly string[]): void {
  const before = new Map(states);
  for (const name of possible) follow(states, step, name);
  if (possible.length === 1) return;
  for (const name of possible) if (states.get(name) !== before.get(name)) states.set(name, 'unsure');
}

/** Members that the step names but that the cluster never had. */
function unknownIn(step: Step, states: ReadonlyMap<string, ProcessState>): readonly string[] {
  const ends = 'ends' in step ? (step.ends ?? []).map(({member}) => member) : [];
  const through = step.kind === 'add' && step.through !== undefined ? [step.through] : [];
  const own = nameInStep(step);
  const migrated = step.kind === 'migrate' ? step.members : [];
  const target = step.kind === 'send' && step.to !== undefined ? [step.to] : [];
  const named = [
    ...migrated,
    ...target,
    ...ends,
    ...through,
    ...(own === undefined || isResolvedLater(own) ? [] : [own]),
  ];
  const joins = joinersOf(step);
  return [...new Set(named)].filter((name) => !states.has(name) && !joins.includes(name));
}

function wrongFor(kind: StepKind, name: string, now: ProcessState | undefined, isRefused: boolean): string | undefined {
  if (now === undefined || now === 'unsure' || kind === 'add') return undefined;
  if (now === 'out') return `${name} is no longer part of the cluster`;
  switch (kind) {
    case 'start':
    case 'force-new-cluster':
      return now === 'up' ? `${name} runs already` : undefined;
    case 'replace-binary':
      return now === 'up' ? `${name} runs; stop it first` : undefined;
    case 'stop':
    case 'kill':
    case 'restart':
    case 'defragment':
    case 'read-history':
    case 'snapshot-save':
    case 'damage-value':
    case 'update-peer-url':
      return now === 'up' ? undefined : `${name} does not run`;
    case 'promote':
      // The leader judges a learner by the last entry that it has acknowledged, also if it is down now. etcd: isLearnerReady.
      return now === 'up' || now === 'down' || isRefused ? undefined : `${name} does not run`;
    case 'move-leader':
      return now === 'up' || isRefused ? undefined : `${name} does not run`;
    default:
      return undefined;
  }
}

function follow(states: Map<string, ProcessState>, step: Step, name: string): void {
  switch (step.kind) {
    case 'stop':
    case 'kill':
    case 'damage-value':
      states.set(name, 'down');
      break;
    case 'start':
      states.set(name, step.refused === undefined ? 'up' : 'ended');
      for (const {member: ended} of step.ends ?? []) {
        states.set(ended, step.endsCountMin === undefined ? 'ended' : 'unsure');
      }
      break;
    case 'add':
      if (step.refused === undefined) states.set(name, 'added');
      for (const {member: ended} of step.ends ?? []) states.set(ended, 'ended');
      break;
    case 'remove':
      if (step.refused === undefined) states.set(name, 'out');
      break;
    case 'force-new-cluster':
    case 'backup-restore':
      for (const other of states.keys()) states.set(other, 'out');
      states.set(name, 'up');
      break;
    case 'replace-member':
      states.set(name, 'out');
      states.set(step.by, 'up');
      break;
    default:
      assert(states.has(name), 'a step on an unknown member', {name});
  }
}
