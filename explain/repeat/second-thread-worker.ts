// explain/repeat/second-thread-worker.ts: the thread that makes runs which an explanation expects (second-thread.ts).
import {BroadcastChannel} from 'node:worker_threads';
import {serve} from '../../base/host/pool-worker.ts';
import {observe} from './experiments.ts';
import type {Answer, Line, Ticket} from './tickets.ts';
import {ANSWERS, claim} from './tickets.ts';

serve((line: Line) => {
  const channel = new BroadcastChannel(line.channel);
  channel.onmessage = (message) => {
    for (const ticket of (message as {readonly data: readonly Ticket[]}).data) {
      if (!claim(line, ticket.id)) continue;
      channel.postMessage({id: ticket.id, observed: observe(ticket.experiment)} satisfies Answer);
      Atomics.add(line.shared, ANSWERS, 1);
      Atomics.notify(line.shared, ANSWERS);
    }
  };
  return new Promise<never>(() => {});
});
