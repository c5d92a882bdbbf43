// scenarios/search/space/faults.ts: the table of the faults that the search draws. The compiler keeps it complete: each kind
// has an entry, or the reason why it has none.

import {assert} from '../../../base/assert.ts';
import type {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {type ClientFaultKind, HELD_MESSAGES} from '../../../cluster/control/faults/fault-settings.ts';
import {DATA_ROLES} from '../../../cluster/control/faults/file-roles.ts';
import {FAILPOINTS_WITH_ERROR, type FailpointName} from '../../../server-core/release/failpoints.ts';
import {DISK_MOMENTS, LOG_MOMENT} from '../../../sim/function-traps.ts';
import {anyScale, type Drawn, oneIn} from './odds.ts';
import type {FaultSetting} from './scene.ts';

type Kind = Exclude<Fault['kind'], ClientFaultKind>;
type Settings<K extends Kind> = Omit<Extract<Fault, {kind: K}>, 'kind' | 'atUs' | 'durationUs' | 'target'> & {
  /** Absent: from a part of an election timeout to several. */
  readonly durationUs?: number;
};

interface FaultEntry<K extends Kind> extends Drawn {
  readonly needsPeers?: true;
  /** It acts only on what the member does next, so it can begin before that. */
  readonly waits?: true;
  readonly draw: (setting: FaultSetting) => Settings<K>;
}

const NOT_DRAWN = {
  'bad-sectors': 'raft tolerates only limited damage; lying-disks draws it within that limit',
  'ignored-directory-fsync': 'as bad-sectors',
  'block-log': 'it acts only if something makes the member log, so the situation `blocked log` has it',
  'no-descriptors': 'it acts only if somebody connects, so the situation `no descriptors` has it',
  'unknown-host': 'members keep their connections, so it is a partition that needs another fault first',
} as const;

export type DrawnFaultKind = Exclude<Kind, keyof typeof NOT_DRAWN>;

export const isDrawnKind = (kind: string): kind is DrawnFaultKind => Object.hasOwn(FAULTS, kind);

/** For a fault that no situation aims. Plain writes lead to these, and a crash there leaves an incomplete operation. */
const CRASH_POINTS: readonly FailpointName[] = [
  'raftBeforeLeaderSend',
  'raftBeforeSave',
  'raftAfterSave',
  'raftBeforeSaveSnap',
  'raftAfterSaveSnap',
  'raftBeforeApplySnap',
  'raftAfterApplySnap',
  'raftAfterWALRelease',
  'raftBeforeFollowerSend',
  'raftBeforeAdvance',
  'raftBeforeWALSaveSnaphot',
  'walBeforeSync',
  'walAfterSync',
  'beforeApplyOneEntryNormal',
  'applyBeforeOpenSnapshot',
  'applyAfterOpenSnapshot',
  'beforeCommit',
  'afterCommit',
];

const plain = (): object => ({});
/** A fault that waits for a moment must end soon. Otherwise it would mostly act in the next start, which has very many. */
const WINDOW_US = 300_000;
const CRASHES = ['kill', 'kill', 'power-off'] as const;
const MOMENTS = [LOG_MOMENT, LOG_MOMENT, LOG_MOMENT, ...Object.values(DISK_MOMENTS).flat()];

/** A line of the log, a call of the disk, or the first call of any of a random set. */
function drawFunction({random}: FaultSetting): Settings<'function'> {
  const name = oneIn(random, 3) ? '*' : random.pick(MOMENTS);
  const crashes = oneIn(random, 3);
  return {
    durationUs: WINDOW_US,
    name,
    how: crashes ? random.pick(CRASHES) : 'stall',
    afterHits: random.between(1, random.pick([1, 3, 10])),
    // Before a crash, the other goroutines get time to store what the stalled one has half done.
    delayUs: crashes ? random.pick([0, 20_000, 120_000]) : anyScale(random, 4_000, SECOND_US),
    oneIn: name === '*' ? random.pick([30, 100]) : 1,
    pick: name === '*' ? random.below(1_000_000) : 0,
  };
}

function drawStalls({random}: FaultSetting): Settings<'stalls'> {
  return {
    durationUs: anyScale(random, WINDOW_US, 4 * SECOND_US),
    at: 'locks',
    delayUs: random.pick([5_000, 20_000, 20_000, 150_000]),
    oneIn: random.pick([4, 16, 64]),
    pick: random.below(1_000_000),
  };
}

/** The same fault at another failpoint, which may also be able to return an error. */
export function atFailpoint(fault: Fault, name: FailpointName, random: Random): Fault {
  assert(fault.kind === 'failpoint', 'only such a fault has a failpoint');
  const {delayUs: _, ...undelayed} = fault;
  const fails = FAILPOINTS_WITH_ERROR.includes(name) && oneIn(random, 2);
  return {...(fails ? {...undelayed, how: 'error'} : fault), name, afterHits: 1};
}

export const FAULTS: {readonly [K in DrawnFaultKind]: FaultEntry<K>} = {
  kill: {percent: 45, draw: plain},
  'power-off': {percent: 35, draw: plain},
  'power-off-before-fsync': {
    percent: 12,
    waits: true,
    draw: ({random}) => ({file: random.pick(['wal', 'db'] as const), afterWrites: random.between(1, 4)}),
  },
  pause: {percent: 25, draw: plain},
  partition: {
    percent: 35,
    needsPeers: true,
    draw: ({random}) => ({
      shape: random.pick([
        'isolate',
        'isolate',
        'isolate',
        'isolate',
        'one-way-in',
        'one-way-out',
        'halves',
        'bridge',
        'ring',
      ] as const),
      clientsToo: oneIn(random, 8),
      loses: !oneIn(random, 3),
    }),
  },
  'bad-link': {
    percent: 10,
    needsPeers: true,
    draw: ({random}) => ({latencyUs: anyScale(random, 2_000, 512_000), lossOneIn: random.pick([0, 5, 50])}),
  },
  clog: {percent: 20, needsPeers: true, draw: plain},
  'hold-message': {
    percent: 20,
    needsPeers: true,
    waits: true,
    draw: ({random}) => ({type: random.pick(HELD_MESSAGES), afterHits: random.pick([1, 1, 2, 3])}),
  },
  'reset-connections': {percent: 10, draw: () => ({durationUs: 0})},
  'slow-disk': {percent: 10, waits: true, draw: ({random}) => ({factor: random.pick([10, 30, 100])})},
  'stall-disk': {percent: 25, waits: true, draw: plain},
  'fsync-error': {percent: 5, waits: true, draw: plain},
  'disk-full': {percent: 5, waits: true, draw: plain},
  'disk-error': {
    percent: 15,
    waits: true,
    draw: ({random}) => ({
      file: random.pick([...DATA_ROLES, 'db']),
      call: random.pick(['open', 'write', 'rename', 'unlink'] as const),
      oneIn: random.pick([1, 1, 3]),
    }),
  },
  clock: {
    percent: 8,
    draw: ({random}) => ({
      stepUs: random.pick([0, 3_600 * SECOND_US, -3_600 * SECOND_US, 500_000, -500_000]),
      driftPpm: random.pick([0, 500, -500, 100_000, -100_000]),
    }),
  },
  failpoint: {
    percent: 90,
    waits: true,
    draw: ({random}) => {
      const place = {durationUs: 2 * WINDOW_US, name: random.pick(CRASH_POINTS), afterHits: random.between(1, 3)};
      return oneIn(random, 2)
        ? {...place, how: random.pick(CRASHES)}
        : {...place, how: 'delay', delayUs: anyScale(random, 4_000, 256_000)};
    },
  },
  function: {percent: 60, waits: true, draw: drawFunction},
  stalls: {percent: 35, waits: true, draw: drawStalls},
};

/** `durationUs` is for the kinds that do not need a certain length. */
export function drawFault(
  kind: DrawnFaultKind,
  target: Fault['target'],
  setting: FaultSetting,
  durationUs = anyScale(setting.random, setting.electionUs / 8, 4 * setting.electionUs),
): Fault {
  return {kind, atUs: 0, durationUs, target, ...FAULTS[kind].draw(setting)} as Fault;
}
