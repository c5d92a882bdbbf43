// explain/repeat/second-thread.ts: the second thread of a single explanation. The explanation is one search that never waits for promises, so both threads take
// its expected runs from one list in shared memory (second-thread-worker.ts).
// Guarantee: whatever that thread does not deliver, the explanation runs itself.

import {randomUUID} from 'node:crypto';
import {BroadcastChannel, type MessagePort, receiveMessageOnPort} from 'node:worker_threads';
import {Pool, threadsOfMachine, workerNamed} from '../../base/host/pool.ts';
import type {Experiment, Lookahead, Observed} from './experiments.ts';
import {observe, useLookahead, workSeconds} from './experiments.ts';
import type {Answer, Line, Ticket} from './tickets.ts';
import {ANSWERS, claim, newTickets, offer} from './tickets.ts';

/** A new thread is slow for its first seconds, so a short explanation is faster without it. */
const ALONE_SECONDS = 4;
/** Runs that were made in advance, and are kept although others are expected now. */
const KEPT_MAX = 8;
/** For a run that the other thread has started. */
const WAIT_MS_MAX = 3_000;

const keyOf = ({plan, seed, plant, fixes = [], untilEvent}: Experiment): string =>
  JSON.stringify([seed, plant, fixes, untilEvent, plan]);

export class SecondThread implements Lookahead {
  private readonly line: Line = {channel: randomUUID(), shared: newTickets()};
  private readonly channel = new BroadcastChannel(this.line.channel);
  private readonly pool = new Pool<Line, never>({
    program: workerNamed('second-thread-worker', import.meta.url),
    threadCount: 1,
  });
  private readonly startsAt: number;
  private isStarted = false;
  private lastId = 0;
  private expected = new Map<string, Ticket>();
  private readonly answers = new Map<number, Observed | undefined>();

  constructor(aloneSeconds = ALONE_SECONDS) {
    this.startsAt = workSeconds() + aloneSeconds;
    // Between two searches the event loop takes the messages.
    this.channel.onmessage = (message) => {
      const {id, observed} = (message as {readonly data: Answer}).data;
      this.answers.set(id, observed);
    };
  }

  expect(experiments: readonly Experiment[]): void {
    if (workSeconds() < this.startsAt) return;
    // It never answers in this way, and ends with close().
    if (!this.isStarted) this.pool.run(this.line).catch(() => {});
    this.isStarted = true;
    // A run that has started may be needed again, because the search announces a few runs before each of them.
    const started = [...this.expected].filter(([, {id}]) => !claim(this.line, id)).slice(-KEPT_MAX);
    this.expected = new Map(started);
    this.receive();
    for (const id of this.answers.keys()) if (!started.some(([, one]) => one.id === id)) this.answers.delete(id);
    const tickets: Ticket[] = [];
    for (const [at, experiment] of experiments.entries()) {
      const key = keyOf(experiment);
      if (this.expected.has(key)) continue;
      const ticket = {id: ++this.lastId, experiment};
      this.expected.set(key, ticket);
      offer(this.line, ticket.id);
      // The first one is needed at once, so this thread makes it.
      if (at > 0) tickets.push(ticket);
    }
    this.channel.postMessage(tickets);
  }

  take(experiment: Experiment): Observed | undefined {
    const key = keyOf(experiment);
    const ticket = this.expected.get(key);
    this.expected.delete(key);
    if (ticket === undefined || claim(this.line, ticket.id)) return undefined;
    for (;;) {
      const seen = Atomics.load(this.line.shared, ANSWERS);
      this.receive();
      if (this.answers.has(ticket.id)) return this.answers.get(ticket.id);
      if (!this.runAnother() && Atomics.wait(this.line.shared, ANSWERS, seen, WAIT_MS_MAX) === 'timed-out')
        return undefined;
    }
  }

  async close(): Promise<void> {
    this.channel.close();
    await this.pool.close();
  }

  /** False: none is left. */
  private runAnother(): boolean {
    const next = [...this.expected.values()].find(({id}) => claim(this.line, id));
    if (next === undefined) return false;
    try {
      this.answers.set(next.id, observe(next.experiment));
    } catch {
      this.answers.set(next.id, undefined); // it throws again if it is needed
    }
    return true;
  }

  private receive(): void {
    // Node takes both kinds of ports; its types name only one.
    const next = () => receiveMessageOnPort(this.channel as unknown as MessagePort)?.message as Answer | undefined;
    for (let answer = next(); answer !== undefined; answer = next()) this.answers.set(answer.id, answer.observed);
  }
}

/** Does the work with a second thread, if the machine has one. */
export async function withSecondThread<T>(work: () => Promise<T>): Promise<T> {
  if (threadsOfMachine() < 2) return work();
  const thread = new SecondThread();
  useLookahead(thread);
  try {
    return await work();
  } finally {
    useLookahead(undefined);
    await thread.close();
  }
}
