import {describe, expect, it} from 'vitest';
import {CLIENT_RULES} from '../../../history/findings/rules/client.ts';
import {HeldTime} from '../../../sim/held-time.ts';
import {Recorder} from '../../evidence/recorder.ts';
import {ClientPromises} from './client-promises.ts';
import {driverEventIn} from './driver-lines.ts';

const PUT = '/etcdserverpb.KV/Put';
const RANGE = '/etcdserverpb.KV/Range';
const WATCH = '/etcdserverpb.Watch/Watch';
const KEEP_ALIVE = '/etcdserverpb.Lease/LeaseKeepAlive';
const lease = '0000000000000007';

const TIMED_OUT = {code: 'Unavailable', message: 'etcdserver: request timed out', kind: 'of-etcd'};
const NO_LEADER = {code: 'Unavailable', message: 'etcdserver: no leader', kind: 'no-leader'};
const OLD_TOKEN = {code: 'InvalidArgument', message: 'etcdserver: revision of auth store is old', kind: 'old-token'};
const DENIED = {code: 'PermissionDenied', message: 'etcdserver: permission denied', kind: 'permission-denied'};

/**
 * A number lets so many milliseconds pass, and `calm` ends the faults. Without it, they end after the last step.
 * `stallMs` stalls the driver, and `gainMs` is what its clock has gained by drifting.
 */
function failuresOf(steps) {
  let [nowUs, gainUs] = [0, 0];
  const recorder = new Recorder(() => nowUs);
  const clockUs = () => nowUs + gainUs;
  const held = new HeldTime({monotonicUs: clockUs});
  const time = {clockUs, freeUs: () => held.freeUs(), stalledUs: () => held.leftUs(), delayUs: 0};
  const promises = new ClientPromises({nowUs: () => nowUs, recorder}, time);
  for (const step of steps) {
    if (step === 'calm') promises.heal();
    else if (typeof step === 'number') nowUs += step * 1_000;
    else if (step.stallMs !== undefined) held.stall(step.stallMs * 1_000);
    else if (step.gainMs !== undefined) gainUs += step.gainMs * 1_000;
    else promises.take(driverEventIn(`etcdsim: ${JSON.stringify(step)}`));
  }
  const phases = promises.finish();
  for (let next = phases.next(); !next.done; next = phases.next(true)) nowUs = next.value.untilUs;
  return recorder.reported.map(({rule, detail}) => (detail === undefined ? rule : `${rule}: ${detail}`));
}

const failed = (method, error, more = {}) => ({
  event: 'failed',
  method,
  error,
  attemptCount: 1,
  loginCount: 0,
  hasUser: true,
  ...more,
});

const reopened = (pauseMs) =>
  Array.from({length: 30}, (_, stream) => [
    {event: 'opened', stream, client: 1, call: 2, method: WATCH},
    1,
    {event: 'ended', stream, error: TIMED_OUT},
    pauseMs,
  ]).flat();

const wanted = (count, wasCreated) => ({event: 'wanted-watches', call: 2, count, wasCreated});
const served = (count) => ({event: 'served-watches', stream: 3, count});
const ONE_WATCH = [wanted(1), {event: 'opened', stream: 3, client: 1, call: 2, method: WATCH}, served(1)];
const TWO_WATCHES = [...ONE_WATCH, wanted(2), served(2)];
const closed = (error, requiresLeader = false) => ({event: 'watch-closed', error, requiresLeader});

const keeping = (requiresLeader = false) => [
  {event: 'keeping', id: 4, client: 1, lease, requiresLeader},
  {event: 'opened', stream: 5, client: 1, method: KEEP_ALIVE},
];
const renewal = (ttl) => [
  {event: 'renewing', stream: 5, lease},
  {event: 'renewed', stream: 5, lease, ttl},
];
const kept = (isGivenUp) => ({event: 'kept', id: 4, isGivenUp});
const abandoned = (deletionCount) => ({event: 'abandoned', method: '/v3lockpb.Lock/Lock', key: 'l/7', deletionCount});
const OUTLIVES = {event: 'outlives', id: 6, what: 'the channel of Watch'};

const BROKEN = [
  ['write-repeated', [{event: 'repeated', method: PUT, error: TIMED_OUT}]],
  ['write-repeated', [{event: 'repeated', method: '/etcdserverpb.Auth/UserAdd', error: null}]],
  ['read-not-repeated', [failed(RANGE, TIMED_OUT)]],
  ['token-not-renewed', [failed(PUT, OLD_TOKEN, {attemptCount: 100})]],
  ['reconnects-without-pause: Watch/Watch', reopened(0)],
  ['watch-not-resumed', [closed(TIMED_OUT, true)]],
  ['watch-not-resumed', [closed(NO_LEADER)]],
  ['watch-closed-silently', [closed(null)]],
  ['cancelled-watch-remains: created', [...TWO_WATCHES, wanted(1, true)]],
  ['cancelled-watch-remains: creating', [...ONE_WATCH, wanted(2), wanted(1, false), served(2)]],
  ['keep-alive-closed-early', [...keeping(), ...renewal(60), 5_000, kept(false)]],
  ['keep-alive-closed-early', [...keeping(), ...renewal(60), 59_000, kept(false)]],
  ['keep-alive-not-closed', [...keeping(), ...renewal(0), 2_000]],
  ['abandoned-lease-renewed', [...keeping(), ...renewal(60), kept(true), 'calm', 2_000, ...renewal(60)]],
  ['abandoned-key-remains: Lock/Lock', [abandoned(0)]],
  ['context-outlived: Watch', [OUTLIVES]],
];

const KEPT = {
  'a write is repeated after a rejection': [{event: 'repeated', method: PUT, error: OLD_TOKEN}],
  'a read is repeated after a timeout': [{event: 'repeated', method: RANGE, error: TIMED_OUT}],
  'a read fails after many attempts': [failed(RANGE, TIMED_OUT, {attemptCount: 100})],
  'a write is not repeated': [failed(PUT, TIMED_OUT)],
  'a new token does not help': [failed(PUT, OLD_TOKEN, {loginCount: 1})],
  'a client without a user cannot log in': [failed(PUT, OLD_TOKEN, {hasUser: false})],
  'a stream is opened again after pauses': reopened(2),
  'a watch that requires a leader has none': [closed(NO_LEADER, true)],
  'a watch ends with a lasting error': [closed(DENIED)],
  'a cancelled watch ends at its member': [...TWO_WATCHES, wanted(1, true), served(1)],
  'the stream of a cancelled watch ends': [...TWO_WATCHES, wanted(1, true), {event: 'ended', stream: 3, error: null}],
  'keep-alives end with their lease': [...keeping(), ...renewal(60), 20_000, ...renewal(0), kept(false)],
  'keep-alives end without a response': [...keeping(), ...renewal(60), 60_000, kept(false)],
  'a fast clock ends keep-alives': [...keeping(), ...renewal(60), 55_000, {gainMs: 5_000}, kept(false)],
  'a stall holds a response until the lease has run out': [
    ...keeping(),
    ...renewal(60),
    55_000,
    {stallMs: 6_000},
    ...renewal(60),
    6_000,
    kept(false),
  ],
  'a stall that outlasts its fault delays the last keep-alive': [
    ...keeping(),
    ...renewal(60),
    {stallMs: 5_000},
    kept(true),
    'calm',
    5_000,
    ...renewal(60),
  ],
  'keep-alives that require a leader have none': [...keeping(true), ...renewal(60), kept(false)],
  'a fault delays the last keep-alive': [...keeping(), ...renewal(60), kept(true), 5_000, ...renewal(60)],
  'a waiter deletes its key': [abandoned(1)],
  'a channel is closed late': [OUTLIVES, 5_000, {event: 'returned', id: 6}],
};

describe("clientv3's own promises", () => {
  it.each(BROKEN)('finds %s', (failure, steps) => {
    expect(failuresOf(steps)).toEqual([failure]);
  });

  it.each(Object.entries(KEPT))('finds nothing if %s', (_, steps) => {
    expect(failuresOf(steps)).toEqual([]);
  });

  it('sees each rule fail that the events of the driver can break', () => {
    const seen = BROKEN.map(([failure]) => failure.split(':')[0]);
    expect(Object.keys(CLIENT_RULES).filter((rule) => !seen.includes(rule))).toEqual(['intermediary-unavailable']);
  });
});
