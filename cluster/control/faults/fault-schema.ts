// cluster/control/faults/fault-schema.ts: faults as data: what happens, when, for how long, and to which members. Times are whole microseconds from
// the start of the run.

import {z} from 'zod';
import {FAILPOINT_NAMES} from '../../../server-core/release/failpoints.ts';
import {AWAITED_STATE_NAMES} from '../../evidence/awaited-states.ts';
import {TIME_US_MAX, whole} from '../../setup/limits.ts';
import {type CurrentStep, labelSchema, STEP_KINDS} from '../../setup/steps/steps.ts';
import {type ClientFaultKind, type FaultSettings, isClientFaultKind, planSettings} from './fault-settings.ts';

const us = whole(0, TIME_US_MAX);
const targetCount = whole(1, 99);
export const memberName = z.string().regex(/^m[1-9]\d?$/);

/**
 * The members that a fault hits; resolved when it starts, at random where there is a choice. A fault of the next leader starts soon after
 * another member than the current leader is elected. `same` is the member of `when`. `named` are those of these names that are members then.
 */
export const targetSchema = z.discriminatedUnion('who', [
  z.strictObject({who: z.literal('leader')}),
  z.strictObject({who: z.literal('next-leader')}),
  z.strictObject({who: z.literal('same')}),
  z.strictObject({who: z.literal('followers'), count: targetCount}),
  z.strictObject({who: z.literal('members'), count: targetCount}),
  z.strictObject({who: z.literal('all')}),
  z.strictObject({who: z.literal('named'), names: z.array(memberName).min(1).max(99)}),
]);

/** A fault can also hit a replica of the user's program, or the one that holds a lock then. */
const faultTarget = z.discriminatedUnion('who', [
  ...targetSchema.options,
  z.strictObject({who: z.literal('replica'), number: targetCount}),
  z.strictObject({who: z.literal('lock-holder')}),
]);

/**
 * What a fault waits for after `atUs`: a step of the operator, by its kind or its label, then a state of any member, then a time. States need simulated members.
 */
export const whenSchema = z.strictObject({
  step: z.enum(STEP_KINDS).optional(),
  label: labelSchema.optional(),
  state: z.enum(AWAITED_STATE_NAMES).optional(),
  afterUs: us.optional(),
});

/** A binary can have others than the model. */
const failpointName = z.union([
  z.enum(FAILPOINT_NAMES),
  z
    .string()
    .regex(/^\w{1,100}$/)
    .meta({examples: ['raftAfterSave']}),
]);

const lasting = {atUs: us, durationUs: us, when: whenSchema.optional()};

const fault = <Kind extends keyof FaultSettings>(kind: Kind) =>
  z.strictObject({kind: z.literal(kind), ...lasting, target: faultTarget, ...planSettings(kind)});

export const faultSchema = z.discriminatedUnion('kind', [
  fault('kill').describe('SIGKILL; restarted after durationUs'),
  fault('power-off').describe('data without fsync is lost; restarted after durationUs'),
  fault('power-off-before-fsync').describe(
    'the power fails after this number of writes to such a file, before the fsync; restarted after durationUs',
  ),
  fault('pause').describe('SIGSTOP, then SIGCONT'),
  fault('partition').describe(
    'the target is cut off from its peers, with clientsToo from clients as well; with loses, its connections break, so what was sent meanwhile never arrives',
  ),
  fault('bad-link').describe(
    'links between the target and its peers have more latency, lose one frame in lossOneIn (0: none), and can have a bandwidth such as 10MB/s',
  ),
  fault('clog').describe('frames to the target are held and arrive in one burst'),
  fault('hold-message').describe(
    'the raft message of this type that the target sends as number afterHits is held until the fault ends, with what follows on its connection',
  ),
  fault('reset-connections').describe('all connections of the target are reset; durationUs is 0'),
  fault('unknown-host').describe('the host name of the target does not resolve; open connections stay'),
  fault('slow-disk').describe('disk operations take factor times as long'),
  fault('stall-disk').describe('disk operations wait for its end'),
  fault('block-log').describe('nobody reads the log of a binary, so each goroutine that logs waits for its end'),
  fault('no-descriptors').describe('a binary has too many open files: accept, open and socket fail with EMFILE'),
  fault('fsync-error').describe('fsync fails with EIO, so etcd exits; restarted after durationUs'),
  fault('disk-full').describe('writes fail with ENOSPC, so etcd exits; restarted after durationUs'),
  fault('bad-sectors').describe(
    'one sector in oneIn of such files is damaged although the call succeeds; the member sees it when it reads the file again',
  ),
  fault('disk-error').describe('one call in oneIn for such files fails with EIO'),
  fault('ignored-directory-fsync').describe(
    'fsync of a directory succeeds but does nothing: the next power cut may remove new names',
  ),
  fault('clock').describe('the wall clock jumps by stepUs for good, and clocks drift for durationUs'),
  fault('failpoint')
    .extend({name: failpointName})
    .describe(
      'what happens if the member reaches a failpoint of etcd within durationUs: it crashes (kill, power-off) and is restarted after that, waits for delayUs each time, or returns an error',
    ),
  fault('function').describe(
    'once within durationUs, when a binary calls a Go function that matches name, the goroutine stalls for delayUs; with kill or power-off, the member then crashes',
  ),
  fault('stalls').describe(
    'during durationUs, goroutines of a binary stall again and again for up to delayUs: at one in oneIn of its operations on locks and channels, or of the given lines',
  ),
  fault('compact').describe(
    'the watches of your program lose their connections, and resume only after holdUs, two more revisions and a compaction',
  ),
  fault('expire-leases').describe(
    'the keep-alives of your program, and the request at which it begins, are held until its leases have expired; leases with a TTL above ttlMaxUs stay',
  ),
  fault('pause-client').describe('your program gets SIGSTOP, and SIGCONT after holdUs'),
  fault('cut-connections').describe(
    'one connection of your program to the target is reset, or all of them, or the idle ones, on which no write waits for its response',
  ),
  fault('delay-request').describe(
    'one request of your program arrives after holdUs, also if the program has given it up',
  ),
  fault('lose-response').describe('a write of your program succeeds, and its connection is reset before the response'),
  fault('silence-member').describe(
    'a member that your program uses, for a watch if it has one, is cut off from everything for holdUs; no connection is closed',
  ),
  fault('refuse-streams').describe(
    'for holdUs, the streams of watches and keep-alives of your program end as unavailable, as behind a load balancer without a backend',
  ),
  fault('expire-tokens').describe(
    'the tokens of your program become invalid, because root sets the same passwords again',
  ),
  fault('fill-quota').describe('the alarm NOSPACE is raised as by a full database, and disarmed after holdUs'),
]);

export type Fault = z.infer<typeof faultSchema>;
/** A fault that is aimed at the user's program. */
export type ClientFault = Extract<Fault, {kind: ClientFaultKind}>;

export const isClientFault = (fault: Fault): fault is ClientFault => isClientFaultKind(fault.kind);

export type Target = z.infer<typeof targetSchema>;
export type ReplicaTarget = Extract<Fault['target'], {who: 'replica' | 'lock-holder'}>;
export type When = z.infer<typeof whenSchema>;

export const waitsForStep = (when: When | undefined): when is When => (when?.step ?? when?.label) !== undefined;

/** Is this the step that a fault waits for? */
export const isAwaited = (when: When, {kind, label}: Pick<CurrentStep, 'kind' | 'label'>): boolean =>
  (when.step ?? kind) === kind && (when.label ?? label) === label;
