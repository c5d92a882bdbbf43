// commands/fidelity/boundaries/watch.ts: what shows the changes of watches.
import {watchCreateRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import type {WATCH_CHANGES} from '../../../server-core/release/ledger/watch.ts';
import type {Reply} from '../wire/raw-calls.ts';
import type {ProbeContext, Probes} from './probe.ts';
import type {RawStream} from './raw.ts';
import {withUsers} from './users.ts';

/** What a probe compares of watch responses: everything but the header. */
function bare(replies: readonly Reply[]): unknown[] {
  return replies.map((reply) => {
    if (typeof reply === 'string') return reply;
    const {header: _header, ...rest} = reply;
    return rest;
  });
}

/** A stream of a user who may only read the key `a`. */
async function streamOfReader(context: ProbeContext): Promise<RawStream> {
  const {raw, u} = await withUsers(context, {type: 'read', key: 'a', rangeEnd: ''});
  return raw.stream('Watch/Watch', {token: u});
}

export const WATCH_PROBES: Probes<typeof WATCH_CHANGES> = {
  acceptsEmptyRange: {
    show: async ({raw}) => {
      const stream = (await raw()).stream('Watch/Watch');
      stream.send({create: watchCreateRequest.make({key: 'b', rangeEnd: 'a'})});
      return bare(await stream.heard());
    },
  },
  readsFreedPages: {case: 'slow-watch-ends-member-13505'},
  exitsAtEmptyWatchRequest: {
    show: async ({raw}) => {
      const stream = (await raw()).stream('Watch/Watch');
      stream.send({});
      return stream.heard();
    },
  },
  skipsEverySecondProgress: {notShown: 'the default interval is 10 minutes, and 3.0 has no flag for it'},
  filtersEvents: {
    show: async ({client}) => {
      const watch = client.watch('a', {filters: ['no-put']});
      await client.put('a', '1');
      await client.delete('a');
      return (await watch.next()).value?.type;
    },
  },
  sendsPrevKv: {
    show: async ({client}) => {
      const watch = client.watch('a', {prevKv: true, startRevision: 3});
      await client.put('a', '1');
      await client.put('a', '2');
      return (await watch.next()).value?.prevKv?.value;
    },
  },
  checksWatchPermission: {
    show: async (context) => {
      const stream = await streamOfReader(context);
      stream.send({create: watchCreateRequest.make({key: 'b'})});
      return bare(await stream.heard());
    },
  },
  cancelsCompactedWatch: {
    show: async ({client}) => {
      for (const value of ['1', '2', '3']) await client.put('a', value);
      await client.compact({revision: 4});
      const responses = client.watchResponses('a', {startRevision: 2});
      await responses.next();
      const {value} = await responses.next();
      return [value?.compactRevision, value?.canceled];
    },
  },
  fragmentsResponses: {
    show: async ({client, raw}) => {
      const value = 'x'.repeat(700_000);
      for (const key of ['a1', 'a2', 'a3']) await client.put(key, value);
      const stream = (await raw()).stream('Watch/Watch');
      stream.send({create: watchCreateRequest.make({key: 'a', rangeEnd: 'b', startRevision: 2, fragment: true})});
      const replies = (await stream.heard(1_000)) as {events: unknown[]; fragment: boolean}[];
      return replies.map(({events, fragment}) => [events.length, fragment]);
    },
  },
  knowsProgressRequest: {
    show: async ({raw}) => {
      const stream = (await raw()).stream('Watch/Watch');
      stream.send({create: watchCreateRequest.make({key: 'a'})});
      await stream.heard();
      stream.send({progress: {}});
      return bare(await stream.heard());
    },
  },
  progressBeforeEvents: {
    show: async ({client, raw}) => {
      for (let i = 0; i < 5; i++) await client.put('a', `${i}`);
      const stream = (await raw()).stream('Watch/Watch');
      stream.send({create: watchCreateRequest.make({key: 'a', startRevision: 1})});
      stream.send({progress: {}});
      const replies = (await stream.heard(500)) as {events: unknown[]}[];
      return replies.map(({events}) => events.length);
    },
  },
  idleWatchGetsNoProgress: {
    show: async ({client, raw}) => {
      for (let i = 0; i < 5; i++) await client.put('a', `${i}`);
      const stream = (await raw()).stream('Watch/Watch');
      // The watch is still unsynced when the request comes, and nothing follows for it.
      stream.send({create: watchCreateRequest.make({key: 'unused', startRevision: 2})});
      stream.send({progress: {}});
      const before = (await stream.heard(500)).length;
      stream.send({progress: {}});
      return [before, (await stream.heard(500)).length];
    },
  },
  readsAfterDenial: {
    show: async (context) => {
      const stream = await streamOfReader(context);
      stream.send({create: watchCreateRequest.make({key: 'b'})});
      stream.send({create: watchCreateRequest.make({key: 'a'})});
      return (await stream.heard()).length;
    },
  },
  buffersFewResponses: {notShown: 'the capacity of a channel; it changes only when a slow client reads which events'},
  takesWatchId: {
    show: async ({raw}) => {
      const stream = (await raw()).stream('Watch/Watch');
      stream.send({create: watchCreateRequest.make({key: 'a', watchId: 7})});
      return bare(await stream.heard());
    },
  },
  namesCreateFailure: {
    show: async ({raw}) => {
      const stream = (await raw()).stream('Watch/Watch');
      stream.send({create: watchCreateRequest.make({key: 'b', rangeEnd: 'a'})});
      return bare(await stream.heard());
    },
  },
  spreadsProgress: {notShown: 'the added time is random'},
  tellsClientEnd: {notShown: 'only the metrics of gRPC count these ends'},
  creationHasNoPrevKv: {
    show: async ({client}) => {
      await client.put('a', '1');
      // The only way to delete and create a key in one revision: #22376.
      await client.txn({then: [{delete: {key: 'a', fromKey: true}}, {put: {key: 'a', value: '2'}}]});
      const watch = client.watch('a', {prevKv: true, startRevision: 3});
      const events = [await watch.next(), await watch.next()];
      return events.map(({value}) => [value?.type, value?.prevKv?.value]);
    },
  },
  denialTakesId: {
    show: async (context) => {
      const stream = await streamOfReader(context);
      stream.send({create: watchCreateRequest.make({key: 'b', watchId: 5})});
      return bare(await stream.heard());
    },
  },
  repeatsAfterSnapshot: {case: 'watch-after-snapshot-15271'},
  forgetsCompactedNotice: {notShown: 'the stream of a slow client must be full in the moment of a compaction'},
  progressBeforeStart: {
    show: async ({raw}) => {
      const stream = (await raw()).stream('Watch/Watch');
      stream.send({create: watchCreateRequest.make({key: 'a', startRevision: 100})});
      await stream.heard();
      stream.send({progress: {}});
      return (await stream.heard()).length;
    },
  },
  restoreForgetsFuture: {case: 'watch-future-revision-20221-events'},
  refusesNegativeStart: {
    show: async ({raw}) => {
      const stream = (await raw()).stream('Watch/Watch');
      stream.send({create: watchCreateRequest.make({key: 'a', startRevision: -1})});
      return bare(await stream.heard());
    },
  },
  restoreLosesEvents: {case: 'watch-after-snapshot-8411'},
  restoreExitsAtFutureWatch: {case: 'watch-future-revision-9775'},
  repeatsCompactedEnd: {case: 'compacted-again-22294'},
  keepsCompactedWatch: {notShown: 'every release has it; the last test compacted-watch shows it on binaries'},
};
