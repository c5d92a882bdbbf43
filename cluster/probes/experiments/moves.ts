// cluster/probes/experiments/moves.ts: makes the moves of one experiment, and keeps their results.
import {must} from '../../../base/assert.ts';
import {type Fiber, type FiberHandle, sleepUs, until} from '../../../base/env/fiber.ts';
import {masked} from '../../../history/findings/masked.ts';
import {describeStepFailure} from '../../../history/findings/step-failure.ts';
import type {Intermediary} from '../../clients/intermediary/intermediary.ts';
import {type CallOf, isApiCall, type PlannedCall} from '../../clients/requests/request-schema.ts';
import type {Nemesis} from '../../control/faults/nemesis.ts';
import type {Operator} from '../../operator/operator.ts';
import {HOUR_US} from '../../setup/limits.ts';
import {nameInStep, type Step} from '../../setup/steps/steps.ts';
import {Commands} from './commands.ts';
import type {Move, MoveOf} from './experiment-schema.ts';
import {exchange, postToGateway} from './gateway.ts';
import {METRICS_PATH} from './metrics.ts';
import type {Observations} from './observations.ts';
import {INTERRUPTED, type Outcome, type Results} from './outcome.ts';
import {aside, awaitVoters, type Site, votersOf} from './reset.ts';
import {Streams} from './streams.ts';

/** On a quiet cluster, a request that takes longer hangs. etcd repeats a lost ReadIndex after 500 ms. */
export const PATIENCE_US = 700_000;

/** After the name of a server's move, for its exit at the end of the experiment. */
export const AFTER_SIGTERM = ', after SIGTERM,';

export interface Hands extends Site {
  readonly nemesis: Nemesis;
  readonly operator: Operator;
  readonly intermediary?: Intermediary | undefined;
  /** Present if more than the responses is compared. */
  readonly observations?: Observations | undefined;
}

/** A result can be a list, if a move has several calls. */
const isInterrupted = (result: unknown): boolean =>
  Array.isArray(result) ? result.some(isInterrupted) : result === INTERRUPTED;

/** Equal results of several members are one. */
function joined(byMember: Readonly<Record<string, unknown>>): string {
  const results = Object.values(byMember);
  if (results.some(isInterrupted)) return JSON.stringify(INTERRUPTED);
  const texts = new Set(results.map((result) => JSON.stringify(result)));
  const [text = ''] = texts;
  return texts.size === 1 ? text : JSON.stringify(byMember);
}

export class Moves {
  readonly streams: Streams;
  /** It changes when the faults have ended. */
  results: Results;
  hasFaults = false;
  /** Voters that have not come back. */
  readonly lost = new Set<string>();
  /** The results so far. */
  readonly outcome: Record<string, string> = {};
  private readonly hands: Hands;
  private readonly member: string;
  private readonly commands: Commands;
  private readonly open = new Map<Move, FiberHandle<void>>();
  private readonly repeating: FiberHandle<void>[] = [];

  constructor(hands: Hands, member: string, results: Results) {
    this.hands = hands;
    this.member = member;
    this.results = results;
    this.streams = new Streams(hands.env);
    this.commands = new Commands(hands, (move, line) => hands.observations?.printed(move, line));
  }

  begin(move: Move): FiberHandle<void> {
    const handle = this.hands.env.spawn(move.name, this.make(move));
    this.open.set(move, handle);
    return handle;
  }

  get unfinished(): [Move, FiberHandle<void>][] {
    return [...this.open].filter(([, {ended}]) => !ended.ready());
  }

  giveUp(): void {
    for (const [{name}, handle] of this.unfinished) {
      handle.cancel();
      this.outcome[name] = JSON.stringify(this.results.unanswered);
    }
    this.hands.requester.heal();
  }

  /** `ofStreams`: for the whole experiment, with its faults. */
  *end(ofStreams: Results): Fiber<Outcome> {
    for (const handle of this.repeating) handle.cancel();
    this.giveUp();
    const byName = new Map<string, Record<string, unknown>>();
    for (const {name, member, result} of this.streams.end(ofStreams))
      byName.set(name, {...byName.get(name), [member]: [...((byName.get(name)?.[member] ?? []) as unknown[]), result]});
    for (const [name, byMember] of byName) {
      const results = Object.entries(byMember).map(([member, all]) => [member, single(all as unknown[])]);
      this.outcome[name] = joined(Object.fromEntries(results));
    }
    for (const [name, end] of yield* this.commands.end()) this.outcome[`${name}${AFTER_SIGTERM}`] = JSON.stringify(end);
    return this.outcome;
  }

  private *make(move: Move): Fiber<void> {
    const {env, nemesis, members} = this.hands;
    if (move.do === 'wait') return yield* sleepUs(env.clock, move.us);
    if (move.do === 'heal') return yield* this.heal();
    if (move.do === 'requests') return yield* this.request(move);
    if (move.do === 'command') {
      this.remark(`run ${[move.program, ...move.args].join(' ')}`);
      this.outcome[move.name] = JSON.stringify(yield* this.commands.run(move));
      return;
    }
    if (move.do === 'step') {
      const error = yield* this.perform(move.step);
      this.outcome[move.name] = JSON.stringify(error === undefined ? 'done' : {error});
      return;
    }
    const {target} = move.fault;
    this.hasFaults = true;
    const targets = members.names.filter((name) => target.who !== 'named' || target.names.includes(name));
    nemesis.begin({...move.fault, durationUs: HOUR_US}, targets);
  }

  remark(text: string): void {
    this.hands.transcript?.remarks.push({atUs: this.hands.port.nowUs(), text});
  }

  /** Returns why it has failed. Shrinking can have removed the step that adds its member. */
  private *perform(step: Step): Fiber<string | undefined> {
    const {env, operator, members} = this.hands;
    const member = nameInStep(step);
    if (member !== undefined && /^m\d+$/.test(member) && !members.everyone.some(({name}) => name === member))
      return `no step adds ${member}`;
    const failure = yield* operator.perform(env, step);
    return failure && masked(describeStepFailure(failure));
  }

  *heal(): Fiber<void> {
    this.hands.nemesis.lift();
    this.hasFaults = false;
    const late = yield* aside(this.hands, awaitVoters(this.hands));
    this.lost.clear();
    for (const member of late) this.lost.add(member);
  }

  private *request(move: MoveOf<'requests'>): Fiber<void> {
    const {env} = this.hands;
    const {everyUs, name, calls} = move;
    if (everyUs !== undefined) return void this.repeating.push(env.spawn(name, this.repeat(move, everyUs)));
    const byMember: Record<string, unknown[]> = {};
    const messages = calls.filter((call) => call.op === 'send').filter(() => move.route === undefined);
    const others = calls.filter((call) => call.op !== 'send' || move.route !== undefined);
    const sent = this.receiversOf(move).flatMap((member) => {
      const results: unknown[] = [];
      byMember[member] = results;
      const answered = others.map((call, at) => this.keep(this.send(call, member, move), results, at));
      return messages.length === 0 ? answered : [this.post(messages, member), ...answered];
    });
    if (sent.length === 1) yield* sent[0] as Fiber<void>;
    else for (const {ended} of sent.map((fiber) => env.spawn(name, fiber))) yield* until(ended);
    if (move.route === undefined && calls.every(({op}) => op !== 'call' && op !== 'http')) return;
    const results = Object.entries(byMember).map(([member, all]) => [member, single(all)]);
    this.outcome[name] = joined(Object.fromEntries(results));
  }

  private *keep(fiber: Fiber<unknown>, results: unknown[], at: number): Fiber<void> {
    results[at] = yield* fiber;
  }

  /** A step can have removed the member of the experiment. */
  private receiversOf({member = this.member, server, through}: MoveOf<'requests'>): string[] {
    const {members, intermediary} = this.hands;
    if (through !== undefined)
      return [must(intermediary, 'the plan has it').addressOf(member === 'all' ? this.member : member)];
    if (server !== undefined) return [server];
    if (member === 'all') return votersOf(members);
    return members.names.includes(member) ? [member] : votersOf(members).slice(0, 1);
  }

  private *repeat(move: MoveOf<'requests'>, everyUs: number): Fiber<void> {
    const {env, requester} = this.hands;
    for (;;) {
      yield* sleepUs(env.clock, everyUs);
      for (const member of this.receiversOf(move)) env.spawn(move.name, requester.sendAll(move.calls, member));
    }
  }

  /** In their order, which decides the ids of watches. */
  private *post(messages: readonly CallOf<'send'>[], member: string): Fiber<void> {
    for (const call of messages) {
      const stream = yield* this.hands.requester.post(call, member);
      if (stream === undefined) return this.streams.missed(call, member);
      this.streams.sent(stream, call, member);
    }
    yield* this.streams.answered(member, PATIENCE_US / 2);
  }

  private *send(call: PlannedCall, member: string, move: MoveOf<'requests'>): Fiber<unknown> {
    const {name, route, server, method, bodyBytes = 0} = move;
    const {env, requester, observations} = this.hands;
    if (route !== undefined && isApiCall(call))
      return (yield* postToGateway(this.hands, call, {route, receiver: member})) ?? this.results.unanswered;
    if (call.op === 'http' && (method !== undefined || bodyBytes > 0)) {
      const request = {method: method ?? 'GET', target: call.path, headers: {}, body: 'x'.repeat(bodyBytes)};
      const page = yield* exchange(this.hands, request, member);
      return this.results.ofAnswer('', {end: page && {kind: 'http', headers: {}, ...page}});
    }
    if (call.op === 'http') {
      const end = yield* requester.get(call.path, member);
      if (server !== undefined && call.path === METRICS_PATH && end?.kind === 'http')
        observations?.served(name, end.body);
      return this.results.ofAnswer('', {end});
    }
    if (call.op !== 'call') return void (yield* requester.sendAll([call], member));
    // Whether the token of a user still works is part of the outcome.
    const answer = () => requester.answer({...call, detached: true}, member, call.as === undefined);
    if ((call.times ?? 1) === 1) return this.results.ofAnswer(call.rpc, yield* answer());
    // They only move the log on, and their order is open.
    for (const {ended} of Array.from({length: call.times ?? 1}, () => env.spawn(name, answer()))) yield* until(ended);
    return undefined;
  }
}

const single = (results: readonly unknown[]): unknown => (results.length === 1 ? (results[0] ?? null) : results);
