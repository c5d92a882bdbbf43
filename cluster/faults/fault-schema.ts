// cluster/faults/fault-schema.ts: faults as data: what happens, when, for how long, and to which members. Times are whole microseconds from
// the start of the run.
import {z} from 'zod';
import {FAILPOINT_NAMES} from '../../server-core/release/failpoints.ts';
import {AWAITED_STATE_NAMES} from '../evidence/awaited-states.ts';
import {DRAWN_US_MAX, HOUR_US, oneIn, TIME_US_MAX, whole} from '../setup/limits.ts';
import {STEP_KINDS} from '../steps/steps.ts';
import {DATA_ROLES, DISK_CALLS, FILE_ROLES, SECTOR_DAMAGES} from './file-roles.ts';

const YEAR_US = 365 * 24 * HOUR_US;
/** What a failpoint does: gofail's `panic`, also with a loss of power, its `sleep` and its `return`. */
export const FAILPOINT_ACTIONS = ['kill', 'power-off', 'delay', 'error'] as const;
const us = whole(0, TIME_US_MAX);
const targetCount = whole(1, 99);
const memberName = z.string().regex(/^m[1-9]\d?$/);

/**
 * The members that a fault hits; resolved when it starts, at random where there is a choice. A fault of the next leader starts soon after
 * another member than the current leader is elected. `same` is the member of `when`. `named` are those of these names that are members then.
 */
const target = z.discriminatedUnion('who', [
  z.strictObject({who: z.literal('leader')}),
  z.strictObject({who: z.literal('next-leader')}),
  z.strictObject({who: z.literal('same')}),
  z.strictObject({who: z.literal('followers'), count: targetCount}),
  z.strictObject({who: z.literal('members'), count: targetCount}),
  z.strictObject({who: z.literal('all')}),
  z.strictObject({who: z.literal('named'), names: z.array(memberName).min(1).max(99)}),
]);

/**
 * What a fault waits for after `atUs`: a step of the operator, then a state of any member, then a time. States need simulated members.
 */
const when = z.strictObject({
  step: z.enum(STEP_KINDS).optional(),
  state: z.enum(AWAITED_STATE_NAMES).optional(),
  afterUs: us.optional(),
});

const lasting = {atUs: us, durationUs: us, when: when.optional()};

export const faultSchema = z.discriminatedUnion('kind', [
  z.strictObject({kind: z.literal('kill'), ...lasting, target}).describe('SIGKILL; restarted after durationUs'),
  z
    .strictObject({kind: z.literal('power-off'), ...lasting, target})
    .describe('data without fsync is lost; restarted after durationUs'),
  z
    .strictObject({
      kind: z.literal('power-off-before-fsync'),
      ...lasting,
      target,
      file: z.enum(DATA_ROLES),
      afterWrites: whole(1, 1_000_000),
    })
    .describe(
      'the power fails after this number of writes to such a file, before the fsync; restarted after durationUs',
    ),
  z.strictObject({kind: z.literal('pause'), ...lasting, target}).describe('SIGSTOP, then SIGCONT'),
  z
    .strictObject({
      kind: z.literal('partition'),
      ...lasting,
      target,
      shape: z.enum(['isolate', 'one-way-in', 'one-way-out', 'halves', 'bridge', 'ring']),
      clientsToo: z.boolean(),
    })
    .describe('the target is cut off from its peers, with clientsToo from clients as well'),
  z
    .strictObject({
      kind: z.literal('bad-link'),
      ...lasting,
      target,
      latencyUs: whole(0, DRAWN_US_MAX),
      lossOneIn: oneIn,
    })
    .describe('links between the target and its peers have more latency and lose one frame in lossOneIn (0: none)'),
  z
    .strictObject({kind: z.literal('clog'), ...lasting, target})
    .describe('frames to the target are held and arrive in one burst'),
  z
    .strictObject({kind: z.literal('reset-connections'), ...lasting, target})
    .describe('all connections of the target are reset; durationUs is 0'),
  z
    .strictObject({kind: z.literal('slow-disk'), ...lasting, target, factor: whole(1, 10_000)})
    .describe('disk operations take factor times as long'),
  z.strictObject({kind: z.literal('stall-disk'), ...lasting, target}).describe('disk operations wait for its end'),
  z
    .strictObject({kind: z.literal('fsync-error'), ...lasting, target})
    .describe('fsync fails with EIO, so etcd exits; restarted after durationUs'),
  z
    .strictObject({kind: z.literal('disk-full'), ...lasting, target})
    .describe('writes fail with ENOSPC, so etcd exits; restarted after durationUs'),
  z
    .strictObject({
      kind: z.literal('bad-sectors'),
      ...lasting,
      target,
      file: z.enum(DATA_ROLES),
      damage: z.enum(SECTOR_DAMAGES),
      oneIn: whole(1, 1_000_000_000),
    })
    .describe(
      'one sector in oneIn of such files is damaged although the call succeeds; the member sees it when it reads the file again',
    ),
  z
    .strictObject({
      kind: z.literal('disk-error'),
      ...lasting,
      target,
      file: z.enum(FILE_ROLES),
      call: z.enum(DISK_CALLS),
      oneIn: whole(1, 1_000_000_000),
    })
    .describe('one call in oneIn for such files fails with EIO'),
  z
    .strictObject({kind: z.literal('ignored-directory-fsync'), ...lasting, target})
    .describe('fsync of a directory succeeds but does nothing: the next power cut may remove new names'),
  z
    .strictObject({
      kind: z.literal('clock'),
      ...lasting,
      target,
      stepUs: whole(-10 * YEAR_US, 10 * YEAR_US),
      driftPpm: whole(-100_000, 100_000),
    })
    .describe('the wall clock jumps by stepUs for good, and clocks drift for durationUs'),
  z
    .strictObject({
      kind: z.literal('failpoint'),
      ...lasting,
      target,
      name: z.enum(FAILPOINT_NAMES),
      how: z.enum(FAILPOINT_ACTIONS),
      afterHits: whole(1, 1_000_000),
      delayUs: whole(1, DRAWN_US_MAX).optional(),
    })
    .describe(
      'what happens if the member reaches a failpoint of etcd within durationUs: it crashes (kill, power-off) and is restarted after that, waits for delayUs each time, or returns an error',
    ),
]);

export type Fault = z.infer<typeof faultSchema>;
export type Target = Fault['target'];
export type When = z.infer<typeof when>;
