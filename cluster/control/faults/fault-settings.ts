// cluster/control/faults/fault-settings.ts: the one table of the kinds of faults and their settings, with limits and defaults. A plan gives each setting under
// its name here (fault-schema.ts). A case may omit those with a default, and writes times as durations, without `Us` (library/run/faults.ts).

import {z} from 'zod';
import {FAILPOINT_NAMES} from '../../../server-core/release/failpoints.ts';
import type {ProgramMoment} from '../../evidence/program-activity.ts';
import {DRAWN_US_MAX, HOUR_US, oneIn, whole} from '../../setup/limits.ts';
import {bandwidthSchema} from './bandwidth.ts';
import {DATA_ROLES, DISK_CALLS, FILE_ROLES, SECTOR_DAMAGES} from './file-roles.ts';

const YEAR_US = 365 * 24 * HOUR_US;
/** What a failpoint does: gofail's `panic`, also with a loss of power, its `sleep` and its `return`. */
export const FAILPOINT_ACTIONS = ['kill', 'power-off', 'delay', 'error'] as const;
const FUNCTION_ACTIONS = ['stall', 'kill', 'power-off'] as const;
/** In a shorter stall, hardly another goroutine would get any work. */
export const STALL_US_MIN = 600;

/** The raft messages that members exchange on their streams. */
export const HELD_MESSAGES = [
  'MsgApp',
  'MsgAppResp',
  'MsgHeartbeat',
  'MsgHeartbeatResp',
  'MsgPreVote',
  'MsgPreVoteResp',
  'MsgVote',
  'MsgVoteResp',
  'MsgProp',
  'MsgReadIndex',
  'MsgReadIndexResp',
  'MsgTimeoutNow',
] as const;

export interface FaultSetting {
  readonly values: z.ZodType;
  /** Absent: a case must give it too. */
  readonly byDefault?: unknown;
}

const setting = <Values extends z.ZodType>(values: Values, byDefault: z.infer<Values>) => ({values, byDefault});

const dataFile = setting(z.enum(DATA_ROLES), 'wal');
const count = setting(whole(1, 1_000_000), 1);
const odds = setting(whole(1, 1_000_000_000), 1);
const pick = setting(whole(0, 1_000_000_000), 0);
export const sourceLine = z.string().regex(/^.+\.go:[1-9]\d*$/, 'write a line as file.go:12');

/** The moment of the program for which a fault waits, and how many such moments it counts. */
const moment = <const Names extends readonly [ProgramMoment, ...ProgramMoment[]]>(...names: Names) => ({
  at: {values: z.enum(names), byDefault: names[0]},
  afterHits: count,
});
const anyMoment = moment('now', 'lock', 'locked-read', 'write', 'locked-write', 'watch', 'resume');
/** How long the effect lasts from its moment on. Absent: until the fault ends. */
const holdUs = setting(whole(0, HOUR_US).optional(), undefined);

/** The faults that are aimed at the user's program. */
const CLIENT_FAULT_SETTINGS = {
  compact: {holdUs: setting(whole(0, HOUR_US), 1_000_000)},
  'expire-leases': {...anyMoment, ttlMaxUs: setting(whole(0, YEAR_US).optional(), undefined)},
  'pause-client': {...anyMoment, holdUs},
  'cut-connections': {...anyMoment, which: setting(z.enum(['all', 'one', 'idle']), 'all')},
  'delay-request': {...moment('write', 'locked-write', 'watch', 'resume'), holdUs},
  'lose-response': moment('write', 'locked-write'),
  'silence-member': {holdUs},
  'refuse-streams': {holdUs},
  'expire-tokens': {},
  'fill-quota': {holdUs},
} as const;

export type ClientFaultKind = keyof typeof CLIENT_FAULT_SETTINGS;

export const isClientFaultKind = (kind: string): kind is ClientFaultKind => Object.hasOwn(CLIENT_FAULT_SETTINGS, kind);

export const FAULT_SETTINGS = {
  kill: {},
  'power-off': {},
  pause: {},
  partition: {
    shape: setting(z.enum(['isolate', 'one-way-in', 'one-way-out', 'halves', 'bridge', 'ring']), 'isolate'),
    clientsToo: setting(z.boolean(), false),
    loses: setting(z.boolean().optional(), undefined),
  },
  'bad-link': {
    latencyUs: setting(whole(0, DRAWN_US_MAX), 50_000),
    lossOneIn: setting(oneIn, 0),
    bandwidth: setting(bandwidthSchema.optional(), undefined),
  },
  clog: {},
  'hold-message': {type: setting(z.enum(HELD_MESSAGES), 'MsgApp'), afterHits: count},
  'reset-connections': {},
  'unknown-host': {},
  'slow-disk': {factor: setting(whole(1, 10_000), 100)},
  'stall-disk': {},
  'block-log': {},
  'no-descriptors': {},
  'fsync-error': {},
  'disk-full': {},
  'bad-sectors': {file: dataFile, damage: setting(z.enum(SECTOR_DAMAGES), 'corrupt'), oneIn: odds},
  'disk-error': {file: setting(z.enum(FILE_ROLES), 'wal'), call: setting(z.enum(DISK_CALLS), 'write'), oneIn: odds},
  'ignored-directory-fsync': {},
  'power-off-before-fsync': {file: dataFile, afterWrites: count},
  clock: {stepUs: setting(whole(-10 * YEAR_US, 10 * YEAR_US), 0), driftPpm: setting(whole(-100_000, 100_000), 0)},
  failpoint: {
    name: {values: z.enum(FAILPOINT_NAMES)},
    how: setting(z.enum(FAILPOINT_ACTIONS), 'kill'),
    afterHits: count,
    /** Only for `delay`. */
    delayUs: setting(whole(1, DRAWN_US_MAX).optional(), 100_000),
  },
  function: {
    /** `*` stands for any text. */
    name: setting(z.string().min(1).max(1_000), '*'),
    how: setting(z.enum(FUNCTION_ACTIONS), 'stall'),
    afterHits: count,
    /** How long the goroutine stalls, also before a crash. */
    delayUs: setting(whole(0, DRAWN_US_MAX), 100_000),
    /** Only one in this number of the matching functions counts, and `pick` chooses which ones. */
    oneIn: odds,
    pick,
    /** Only calls count that have a function on their stack whose name contains this, in upper or lower case. */
    within: setting(z.string().min(1).max(1_000).optional(), undefined),
  },
  stalls: {
    at: setting(z.enum(['locks', 'lines']), 'locks'),
    /** Only for `lines`. A file is named by the end of its path. */
    lines: setting(z.array(sourceLine).min(1).max(10_000).readonly().optional(), undefined),
    /** Only at these of the places, as a record names them, and there each time and for the whole delay. */
    places: setting(z.array(z.string().min(1).max(1_000)).min(1).max(1_000).readonly().optional(), undefined),
    /** The longest stall. */
    delayUs: setting(whole(STALL_US_MIN, DRAWN_US_MAX), 20_000),
    oneIn: odds,
    pick,
  },
  ...CLIENT_FAULT_SETTINGS,
} as const satisfies Record<string, Record<string, FaultSetting>>;

export type FaultSettings = typeof FAULT_SETTINGS;

type ValuesOf<Settings> = {
  -readonly [Name in keyof Settings]: Settings[Name] extends {readonly values: infer Values} ? Values : never;
};

/** The settings of a kind, as fields of a plan. */
export function planSettings<Kind extends keyof FaultSettings>(kind: Kind): ValuesOf<FaultSettings[Kind]> {
  const settings = Object.entries<FaultSetting>(FAULT_SETTINGS[kind]);
  return Object.fromEntries(settings.map(([name, {values}]) => [name, values])) as ValuesOf<FaultSettings[Kind]>;
}
