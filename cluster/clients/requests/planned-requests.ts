// cluster/clients/requests/planned-requests.ts: starts each group of a plan's requests at its moment. When the faults end, it undoes
// what would keep other clients from showing progress: authentication, alarms, and members that never start.

import {must} from '../../../base/assert.ts';
import type {Env} from '../../../base/env/env.ts';
import {type Fiber, sleepUs, until} from '../../../base/env/fiber.ts';
import {Channel} from '../../../base/env/sync.ts';
import {offers} from '../../../history/engine.ts';
import {needOfState} from '../../control/faults/fault-needs.ts';
import {FaultSchedule} from '../../control/faults/fault-schedule.ts';
import type {When} from '../../control/faults/fault-schema.ts';
import type {Members} from '../../control/members/members.ts';
import type {ClusterPort} from '../../port.ts';
import type {Fields} from '../../protocol/generator/bindings.ts';
import type {CurrentStep} from '../../setup/steps/steps.ts';
import type {Intermediary} from '../intermediary/intermediary.ts';
import {listIn} from './known-values.ts';
import {apiCallsOf, type PlannedCall, type RequestGroup} from './request-schema.ts';
import {Requester, type RequesterOptions} from './requester.ts';
import {noTarget, noteUnsent, PAUSED, TOO_LATE, whyPending} from './unsent-requests.ts';

/** The machine of the client. */
export const REQUESTS_HOST = 'requests';

/** The model reports a state after each step for as long as it lasts. */
const REPEAT_US = 100_000;
/** A request that has timed out can still take effect, so cleaning up is repeated until the run is over. */
const CLEAN_UP_US = 200_000;

export interface PlannedRequestsOptions extends Pick<RequesterOptions, 'rude' | 'snapshotWindowBytes'> {
  readonly groups: readonly RequestGroup[];
  readonly port: ClusterPort;
  readonly members: Members;
  readonly intermediary?: Intermediary | undefined;
  /** Is told when a member begins to get the calls of a group, and returns what is told when they have been sent. */
  readonly onGroup?: ((group: RequestGroup, member: string) => () => void) | undefined;
  readonly timeoutUs: number;
  readonly isHealed: () => boolean;
  readonly isOver: () => boolean;
  /** The operator wants no traffic now. */
  readonly isPaused: () => boolean;
}

type Work = (requester: Requester, env: Env) => Fiber<void>;

export class PlannedRequests {
  private requester: Requester | undefined;
  private readonly schedule: FaultSchedule<RequestGroup>;
  private readonly options: PlannedRequestsOptions;
  /** Groups become due inside the events of members, in which no fiber of the client may start. */
  private readonly due = new Channel<Work>(Number.MAX_SAFE_INTEGER);

  constructor(options: PlannedRequestsOptions) {
    this.options = options;
    const {port, members, isPaused} = options;
    this.schedule = new FaultSchedule<RequestGroup>({
      random: port.random('requests'),
      nowUs: () => port.nowUs(),
      at: (timeUs, act) => port.at(timeUs, act),
      leader: () => port.leader(),
      candidates: () => members.names,
      awaitState: (state, proceed, _ofStep, {repeats}) => this.awaitState(state, proceed, repeats === true),
      begin: (group, targets) => {
        if (isPaused()) noteUnsent(port, group.calls, PAUSED);
        else if (targets.length === 0) noteUnsent(port, group.calls, noTarget(group));
        else for (const member of targets) this.due.trySend((requester) => this.send(requester, group, member));
      },
    });
  }

  start(): void {
    const {port, groups} = this.options;
    const canWait = ({when}: RequestGroup): boolean =>
      when?.state === undefined || offers(port.engine, needOfState(when.state));
    if (!groups.every(canWait)) port.recorder.leftOut.add('awaited-states');
    for (const group of groups.filter((one) => !canWait(one)))
      noteUnsent(port, group.calls, `these members do not show the state ${group.when?.state}`);
    port.program(REQUESTS_HOST, 'client', (env) => this.run(env));
    this.schedule.add(groups.filter(canWait));
  }

  stepChanged(step: CurrentStep | undefined): void {
    // A restored cluster begins its log again, and a request with a simple token would wait for the index in that token.
    if (step?.kind === 'snapshot-restore') this.requester?.known.forgetTokens();
    this.schedule.stepChanged(step);
  }

  heal(): void {
    const {port} = this.options;
    this.schedule.stop();
    for (const group of this.schedule.pending) noteUnsent(port, group.calls, whyPending(group, port.nowUs()));
    this.due.trySend((requester, env) => this.cleanUp(requester, env));
  }

  private awaitState(state: NonNullable<When['state']>, proceed: (member: string) => void, repeats: boolean): void {
    const {port} = this.options;
    const states = must(port.states, 'the group can wait');
    if (!repeats) return states.once(state, proceed);
    const lastUs = new Map<string, number>();
    states.each(state, (member) => {
      const nowUs = port.nowUs();
      if (nowUs >= (lastUs.get(member) ?? -REPEAT_US) + REPEAT_US) proceed(member);
      lastUs.set(member, nowUs);
    });
  }

  private *run(env: Env): Fiber<void> {
    const requester = new Requester(env, this.options);
    this.requester = requester;
    for (;;) env.spawn('group', must(yield* until(this.due.receive), 'it is never closed')(requester, env));
  }

  private *send(requester: Requester, group: RequestGroup, member: string): Fiber<void> {
    const {calls, roams} = group;
    const ended = this.options.onGroup?.(group, member);
    yield* roams === undefined ? this.sendTo(requester, calls, member) : this.roam(requester, calls, member);
    ended?.();
  }

  private *roam(requester: Requester, calls: readonly PlannedCall[], first: string): Fiber<void> {
    const {port, members, isHealed, isPaused} = this.options;
    const {names} = members;
    for (const [index, call] of calls.entries()) {
      if (isHealed() || isPaused()) noteUnsent(port, [call], isHealed() ? TOO_LATE : PAUSED);
      else yield* this.sendTo(requester, [call], names[(names.indexOf(first) + index) % names.length] ?? first);
    }
  }

  private *sendTo(requester: Requester, calls: readonly PlannedCall[], member: string): Fiber<void> {
    const {port, isHealed, isPaused, intermediary} = this.options;
    const unsent = yield* requester.sendAll(calls, member);
    const why =
      intermediary === undefined || unsent[0]?.op === 'connect'
        ? `${member} took no connection`
        : `${intermediary.name} did not answer`;
    const whyInTime = intermediary !== undefined && isPaused() ? PAUSED : why;
    noteUnsent(port, unsent, isHealed() ? TOO_LATE : whyInTime);
  }

  private *cleanUp(requester: Requester, env: Env): Fiber<void> {
    const {groups, port, isOver} = this.options;
    const sent = new Set(apiCallsOf(groups).map(({rpc}) => rpc));
    requester.heal();
    for (let round = 0; !isOver(); round++) {
      const {serving} = port;
      const member = serving[round % serving.length];
      if (member !== undefined) yield* undo(sent, (rpc, request) => requester.ask({op: 'call', rpc, request}, member));
      yield* sleepUs(env.clock, CLEAN_UP_US);
      requester.closeStale();
    }
  }
}

type Ask = (rpc: string, request: Fields) => ReturnType<Requester['ask']>;

function* undo(sent: ReadonlySet<string>, ask: Ask): Fiber<void> {
  if (sent.has('Auth/AuthEnable')) yield* ask('Auth/AuthDisable', {});
  const alarms = sent.has('Maintenance/Alarm') ? yield* ask('Maintenance/Alarm', {action: 'GET'}) : undefined;
  for (const {memberID = 0, alarm = 0} of listIn(alarms?.(), 'alarms'))
    yield* ask('Maintenance/Alarm', {action: 'DEACTIVATE', memberID, alarm});
  const list = sent.has('Cluster/MemberAdd') ? yield* ask('Cluster/MemberList', {}) : undefined;
  for (const {ID = 0, peerURLs} of listIn(list?.(), 'members'))
    if (!/\/\/m\d/.test(`${peerURLs}`)) yield* ask('Cluster/MemberRemove', {ID});
}
