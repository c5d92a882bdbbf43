// scenarios/search/space/calls.ts: requests that situations send for their effect: writes that move the log on, reads, and watches.
import type {Random} from '../../../base/random.ts';
import type {CallOf, PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import type {Fields} from '../../../cluster/protocol/generator/bindings.ts';
import type {Plain} from '../../../cluster/protocol/generator/codec.ts';
import {anyScale, oneIn} from './odds.ts';

/** Those of most random requests. */
export const USUAL_KEYS = {key: 'a', range_end: 'l'} as const;
const KEYS = ['a', 'b', 'k0', 'k1', 'k2'];
export const WATCH = 'Watch/Watch';

export const call = (rpc: string, request?: Fields): CallOf<'call'> => ({op: 'call', rpc, ...(request && {request})});
export const sleep = (us: number): PlannedCall => ({op: 'sleep', us});
export const numbered = (text: string): Plain => reference({$: 'numbered', text});
export const revisionAt = (from: 'head' | 'compacted', plus = 0): Plain => reference({$: 'rev', from, plus});

export const put = (random: Random, value: Plain = numbered('v')): CallOf<'call'> =>
  call('KV/Put', {key: random.pick(KEYS), value});

/** Writes that are sent together share their syncs and messages, so they cost little. */
export const burst = (random: Random, times: number, value?: Plain): CallOf<'call'> => ({...put(random, value), times});

export const write = (random: Random): CallOf<'call'> =>
  random.below(3) === 0 ? call('KV/DeleteRange', {key: random.pick(KEYS)}) : put(random);

export const read = (): CallOf<'call'> => call('KV/Range', USUAL_KEYS);

/** Of one key or of all, now or a moment ago. */
export const anyRead = (random: Random): CallOf<'call'> =>
  call('KV/Range', {
    ...(oneIn(random, 2) ? USUAL_KEYS : {key: random.pick(KEYS)}),
    ...random.pick([{}, {}, {serializable: true}, {revision: revisionAt('head', -random.below(4))}]),
  });

const RENEWAL_STREAM = 7;

export const renewal = (ID: Plain): CallOf<'send'> => ({
  op: 'send',
  rpc: 'Lease/LeaseKeepAlive',
  stream: RENEWAL_STREAM,
  request: {ID},
});

/** A revision at one of the edges of the store, or beyond it. */
export const edgeRevision = (random: Random): Plain =>
  random.pick([
    0,
    revisionAt('compacted'),
    revisionAt('compacted', random.between(-1, 1)),
    revisionAt('head', random.between(-3, 1)),
    revisionAt('head', anyScale(random, 2, 512)),
  ]);

export const watch = (stream: number, options: Fields = {}): CallOf<'send'> => ({
  op: 'send',
  rpc: WATCH,
  stream,
  request: {create_request: {...USUAL_KEYS, ...options}},
});

export const endWatches = (stream: number): PlannedCall => ({op: 'close', rpc: WATCH, stream, how: 'cancel'});
