// cluster/control/faults/client-faults.ts: faults that are aimed at the user's program. Each waits for a moment of the program,
// acts once, and is in the timeline from then on. client-effects.ts has what they do.

import {must} from '../../../base/assert.ts';
import {PROGRAM_MOMENTS, type ProgramActivity, type ProgramMessage} from '../../evidence/program-activity.ts';
import type {ClusterPort} from '../../port.ts';
import {actOnProgram} from './client-effects.ts';
import type {ClientFault} from './fault-schema.ts';
import {noteIdleFault} from './idle-faults.ts';
import {type Action, isOf, type ProgramScene} from './program-scene.ts';

/** `aim.targets`: the members whose requests count, and that get the calls of the fault. Returns what ends it. */
export function armClientFault(
  fault: ClientFault,
  aim: Pick<ProgramScene, 'port' | 'targets' | 'replica' | 'isolate'>,
): () => void {
  const {port, targets, replica} = aim;
  const activity = must(port.machines, 'only the simulation has this fault').clients;
  const action = new FaultAction(fault.kind, aim, activity);
  const {program} = activity;
  activity.newestFault = action;
  if (program === undefined) {
    action.giveUp('no program takes part in this run');
    return () => undefined;
  }
  const act = (trigger?: ProgramMessage): void => {
    action.begin();
    actOnProgram(fault, {...aim, activity, program, trigger, action});
  };
  const at = 'at' in fault ? fault.at : 'now';
  if (at === 'now' || (at === 'lock' && activity.holdsLock(replica))) {
    act();
    return () => action.end();
  }
  // A lost response needs its write, and a program is about to write when it receives what it has read.
  const side = fault.kind === 'lose-response' || at === 'locked-read' ? 'response' : 'request';
  let missing = 'afterHits' in fault ? fault.afterHits : 1;
  const stopWaiting = activity.listen((message) => {
    if (!targets.includes(message.call.member) || !isOf(replica, message.call)) return;
    const isHit = at === 'lock' ? activity.holdsLock(replica) : message.side === side && message.moments.includes(at);
    if (!isHit || (at !== 'lock' && --missing > 0)) return;
    stopWaiting();
    act(at === 'lock' ? undefined : message);
  });
  return () => {
    stopWaiting();
    if (action.state === 'waiting') action.giveUp(`${action.who} did not ${PROGRAM_MOMENTS[at]} in time`);
    else action.end();
  };
}

class FaultAction implements Action {
  state: Action['state'] = 'waiting';
  text = '';
  isOver = false;
  doubt: string | undefined;
  members: readonly string[] = [];
  readonly who: string;
  private readonly kind: ClientFault['kind'];
  private readonly port: ClusterPort;
  private readonly replica: string | undefined;
  private readonly activity: ProgramActivity;
  private readonly releases: (() => void)[] = [];
  private atUs = 0;

  constructor(
    kind: ClientFault['kind'],
    {port, replica}: Pick<ProgramScene, 'port' | 'replica'>,
    activity: ProgramActivity,
  ) {
    this.replica = replica;
    this.who = port.recorder.through?.program ?? 'the program';
    this.kind = kind;
    this.port = port;
    this.activity = activity;
  }

  begin(): void {
    this.state = 'acting';
    this.atUs = this.port.nowUs();
  }

  did(text: string, state: 'acting' | 'acted' = 'acted'): void {
    if (this.isOver) return;
    this.text = this.replica === undefined || text.startsWith(this.replica) ? text : `${this.replica}: ${text}`;
    this.state = state;
    this.activity.onFault?.(`${this.kind}: ${this.text}`);
  }

  atEnd(release: () => void): void {
    this.releases.push(release);
  }

  letGo(): void {
    for (const release of this.releases.splice(0)) release();
  }

  endAfter(us: number | undefined): void {
    if (us !== undefined) this.port.at(this.port.nowUs() + us, () => this.end());
  }

  giveUp(reason: string): void {
    if (this.isOver) return;
    this.text = reason;
    this.state = 'idle';
    noteIdleFault(this.port, `${this.kind}: ${reason}`);
    this.release();
  }

  end(): void {
    if (this.isOver) return;
    if (this.text === '') return this.giveUp('it ended before it took effect');
    const {port, kind, atUs, text, members, doubt} = this;
    this.state = 'acted';
    this.release();
    port.trace.mark(`client fault: ${kind}`);
    const event = {kind: 'fault', fault: kind, members, atUs, untilUs: port.nowUs(), detail: text} as const;
    port.recorder.event(event);
    if (doubt === undefined) return;
    this.activity.withoutEffect.add(event);
    noteIdleFault(port, `${kind}: ${doubt}`);
  }

  private release(): void {
    this.isOver = true;
    this.letGo();
  }
}
