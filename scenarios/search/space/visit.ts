// scenarios/search/space/visit.ts: writes one situation into a script, and gives its moves their times.
import {assert, must} from '../../../base/assert.ts';
import {type CallOf, requestCountOf} from '../../../cluster/clients/requests/request-schema.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import type {Move, MoveOf} from '../../../cluster/probes/experiments/experiment-schema.ts';
import type {Step} from '../../../cluster/setup/steps/steps.ts';
import {EMPTY_ENTRY, requestsAt} from './moves.ts';
import type {Cast, Situation} from './scene.ts';
import type {Script} from './script.ts';
import {ALL, named, sent} from './targets.ts';

/** What a request takes, roughly, and each further one that is sent together with it. */
export const REQUEST_US = 3_000;
const JOINT_REQUEST_US = 500;
/** From one write of steady clients to the next. */
const STEADY_WRITE_US = 40_000;
/** A longer backlog would cost more than the rest of the run. */
const BACKLOG_MAX = 130;
/** After the pause of the clients, until the requests that are on their way have ended. */
const LAST_WRITES_US = 300_000;

const HEALTHY: Step = {kind: 'wait-healthy'};

export interface Variation {
  readonly choose: Cast['choose'];
  /** The request that makes the entries of a backlog. */
  readonly entry: CallOf<'call'>;
}

const USUAL: Variation = {choose: (usual) => usual, entry: EMPTY_ENTRY};

function castOf(script: Script, member: string, {choose, entry}: Variation = USUAL): Cast {
  const {cluster, leader, up, newName, release, hasOperator} = script;
  const times = Math.min(BACKLOG_MAX, cluster.snapshotCount + cluster.snapshotCatchUpEntries + 2);
  const backlog = requestsAt(up.includes(leader) ? leader : script.other(), 'a backlog', {...entry, times});
  return {member, leader, others: up.filter((name) => name !== member), newName, release, backlog, hasOperator, choose};
}

/** The member gets the role that the situation needs. */
export function giveRole(script: Script, {role, needs = []}: Situation, member: string): void {
  if (role === 'leader') script.lead(member);
  else if (role === 'follower' && needs.includes('snapshots')) script.leadWithShortLog(member);
  else if (role === 'follower') script.lead(script.other(member));
}

const startsNewCluster = (move: Move): boolean =>
  move.do === 'step' && (move.step.kind === 'snapshot-restore' || move.step.kind === 'force-new-cluster');

export class Visit {
  readonly cast: Cast;
  private readonly script: Script;
  private readonly situation: Situation;
  /** What ends each fault that has begun. */
  private readonly lifts: (() => void)[] = [];

  constructor(script: Script, situation: Situation, member: string, variation?: Variation) {
    this.script = script;
    this.situation = situation;
    this.cast = castOf(script, member, variation);
  }

  enter(): this {
    for (const move of this.situation.enter(this.cast)) this.make(move);
    return this;
  }

  /** `beforeLast` writes what begins together with the last move. */
  leave(beforeLast: () => void = () => undefined): void {
    const {script, situation, cast} = this;
    const moves = situation.leave(cast);
    // A new cluster would lack the writes that come after the backup, or after the stop of its member.
    const needsPause = moves.some(startsNewCluster);
    if (needsPause) script.step(HEALTHY, {kind: 'traffic', flow: 'pause'}, {kind: 'wait', us: LAST_WRITES_US}, HEALTHY);
    for (const [index, move] of moves.entries()) {
      if (index === moves.length - 1) beforeLast();
      this.make(move);
    }
    if (needsPause) script.step(HEALTHY, {kind: 'traffic', flow: 'resume'});
    if (situation.moments?.includes('snapshot-sent') === true) script.snapshotSenders.add(script.leader);
  }

  private make(move: Move): void {
    const {script} = this;
    assert(move.do !== 'command', 'only the differential test runs commands');
    if (move.do === 'requests') this.send(move);
    else if (move.do === 'fault') this.begin(move.fault);
    else if (move.do === 'step') script.step(move.step);
    else if (move.do === 'wait') script.wait(move.us);
    else for (const lift of this.lifts.splice(0)) lift();
  }

  private send({member = this.cast.member, calls}: MoveOf<'requests'>): void {
    const {script} = this;
    const group = sent(0, member === 'all' ? ALL : named(member), calls);
    script.add(group);
    script.wait(
      calls.length * REQUEST_US +
        requestCountOf([group]) * (script.contents === 'faults' ? STEADY_WRITE_US : JOINT_REQUEST_US),
    );
  }

  private begin(fault: Fault): void {
    const {script, lifts} = this;
    const isCrash = fault.kind === 'kill' || fault.kind === 'power-off';
    const members = fault.target.who === 'named' ? fault.target.names : script.up;
    if (isCrash) for (const member of members) script.snapshotSenders.delete(member);
    if (isCrash && script.hasOperator) return this.keepDown(fault, members);
    script.add(fault);
    const written = must(script.faults.at(-1), 'the fault was added');
    const beginUs = script.nowUs;
    for (const member of members) script.away.add(member);
    lifts.push(() => {
      written.durationUs = Math.max(REQUEST_US, script.nowUs - beginUs);
      for (const member of members) script.away.delete(member);
    });
  }

  /** The time of the steps in between is not known, so the operator ends the crash. */
  private keepDown(crash: Fault, members: readonly string[]): void {
    const {script} = this;
    if (crash.kind === 'power-off') script.add({...crash, durationUs: 1});
    script.step(...members.map((member): Step => ({kind: 'kill', member})));
    script.wait(REQUEST_US);
    this.lifts.push(() => script.step(...members.map((member): Step => ({kind: 'start', member}))));
  }
}
