// scenarios/search/space/program-faults.ts: the tables of the faults that are drawn for the user's program.
import type {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import type {ProgramProfile} from '../../../history/go-program.ts';
import {oneIn} from './odds.ts';
import {ALL, LEADER} from './targets.ts';

type Target = Fault['target'];

export type Unscheduled = Fault extends infer One ? (One extends Fault ? Omit<One, 'atUs'> : never) : never;

export interface ProgramScene {
  readonly random: Random;
  readonly memberCount: number;
  /** Undefined: the program is no service. */
  readonly replicas: number | undefined;
  /** Undefined: nothing is known about the program. */
  readonly profile: ProgramProfile | undefined;
}

export interface ProgramFaultEntry {
  /** How often it comes in a round. */
  readonly count: number;
  /** What the program must do for it to have an effect. */
  readonly needs?: 'requests' | 'writes' | 'watches' | 'leases' | 'locks' | 'logins' | 'restarts';
  /** It takes most of a run, so only some runs have it, and at most once. */
  readonly isLong?: true;
  /** It comes near the start, because it repairs what earlier faults have done to the program. */
  readonly isEarly?: true;
  readonly draw: (scene: ProgramScene) => Unscheduled;
}

export type ProgramFaults = Readonly<Record<string, ProgramFaultEntry>>;

/** How long a fault may wait for its moment, and then last. */
export const WINDOW_US = 20 * SECOND_US;
/** Longer leases would keep a write waiting for most of a test. */
const SHORT_TTL_US = 15 * SECOND_US;
/** The default of clientv3's sessions. */
const LONG_TTL_US = 60 * SECOND_US;
/** Longer than kube-apiserver needs to notice a dead connection. */
const SILENCE_US = 60 * SECOND_US;

const seconds = ({random}: ProgramScene, min: number, max: number): number =>
  random.between(min * 100, max * 100) * 10_000;

function anyReplica({random, replicas = 1, profile}: ProgramScene): Target {
  const mayHoldLock = replicas > 1 && profile?.ttlUs !== undefined;
  return mayHoldLock && oneIn(random, 2) ? {who: 'lock-holder'} : {who: 'replica', number: random.between(1, replicas)};
}

/** If all replicas had the same fault, none could take over. */
const atOnce = (scene: ProgramScene) => ({
  target: (scene.replicas ?? 1) > 1 ? anyReplica(scene) : ALL,
  durationUs: WINDOW_US,
});

/** A program repeats the same few requests, so always taking the next one would miss some of them. */
const aimed = (scene: ProgramScene) => ({...atOnce(scene), afterHits: scene.random.between(1, 4)});
const next = (scene: ProgramScene) => ({...atOnce(scene), afterHits: 1});

const isolated = (target: Target, durationUs: number): Unscheduled => ({
  kind: 'partition',
  shape: 'isolate',
  clientsToo: false,
  target,
  durationUs,
});

/** A new leader gives each lease its whole TTL again. */
const untilExpiryUs = ({profile}: ProgramScene): number =>
  profile?.ttlUs === undefined ? LONG_TTL_US + 5 * SECOND_US : Math.min(LONG_TTL_US, profile.ttlUs) + WINDOW_US;

export const PROGRAM_FAULTS: ProgramFaults = {
  'a lock expires during a write': {
    count: 2,
    needs: 'locks',
    draw: (scene) => ({kind: 'expire-leases', ...aimed(scene), at: 'locked-write', ttlMaxUs: SHORT_TTL_US}),
  },
  'leases expire': {
    count: 1,
    needs: 'leases',
    draw: (scene) => ({
      kind: 'expire-leases',
      ...next(scene),
      at: 'now',
      ttlMaxUs: LONG_TTL_US,
      durationUs: untilExpiryUs(scene),
    }),
  },
  'a pause under a lock': {
    count: 1,
    needs: 'locks',
    draw: (scene) => ({kind: 'pause-client', ...aimed(scene), at: 'locked-read', holdUs: seconds(scene, 2, 6)}),
  },
  'a compaction': {
    count: 2,
    needs: 'watches',
    draw: (scene) => ({kind: 'compact', ...atOnce(scene), holdUs: seconds(scene, 1, 2)}),
  },
  'a lost response': {
    count: 2,
    needs: 'writes',
    draw: (scene) => ({kind: 'lose-response', ...aimed(scene), at: 'write'}),
  },
  'a late write': {
    count: 1,
    needs: 'writes',
    draw: (scene) => ({kind: 'delay-request', ...aimed(scene), at: 'write', holdUs: seconds(scene, 0.2, 2)}),
  },
  'a write after its timeout': {
    count: 1,
    needs: 'writes',
    draw: (scene) => ({kind: 'delay-request', ...aimed(scene), at: 'write', holdUs: seconds(scene, 3, 7)}),
  },
  'a late watch': {
    count: 2,
    needs: 'watches',
    draw: (scene) => ({kind: 'delay-request', ...next(scene), at: 'watch', holdUs: seconds(scene, 0.5, 2)}),
  },
  'a cut at a write': {
    count: 1,
    needs: 'writes',
    draw: (scene) => ({kind: 'cut-connections', ...aimed(scene), at: 'write', which: 'one'}),
  },
  'all connections are cut': {
    count: 1,
    needs: 'requests',
    draw: (scene) => ({kind: 'cut-connections', ...next(scene), at: 'now', which: 'all'}),
  },
  'tokens expire': {
    count: 1,
    needs: 'logins',
    draw: (scene) => ({kind: 'expire-tokens', ...atOnce(scene), target: ALL}),
  },
  'a full quota': {
    count: 1,
    needs: 'writes',
    draw: (scene) => ({kind: 'fill-quota', ...atOnce(scene), target: ALL, holdUs: seconds(scene, 0.5, 2)}),
  },
  // The member still has its clients, which get old data and no events from it.
  'a follower is cut off': {count: 1, draw: (scene) => isolated({who: 'followers', count: 1}, seconds(scene, 3, 7))},
  'the leader is cut off': {count: 1, draw: (scene) => isolated(LEADER, seconds(scene, 3, 7))},
  'the leader is killed': {
    count: 1,
    draw: (scene) => ({kind: 'kill', target: LEADER, durationUs: seconds(scene, 1, 3)}),
  },
  'a replica is cut off': {
    count: 2,
    needs: 'restarts',
    draw: (scene) =>
      isolated(anyReplica(scene), Math.min(LONG_TTL_US, scene.profile?.ttlUs ?? 0) + seconds(scene, 2, 7)),
  },
  'a replica is killed': {
    count: 1,
    isEarly: true,
    needs: 'restarts',
    draw: (scene) => ({kind: 'kill', target: anyReplica(scene), durationUs: seconds(scene, 0.1, 3)}),
  },
  'a silent member': {
    count: 1,
    needs: 'requests',
    isLong: true,
    draw: (scene) => ({kind: 'silence-member', ...atOnce(scene), durationUs: SILENCE_US}),
  },
  'no quorum': {
    count: 1,
    isLong: true,
    draw: (scene) => ({
      kind: 'kill',
      target: {who: 'members', count: Math.floor(scene.memberCount / 2) + (scene.memberCount % 2)},
      durationUs: seconds(scene, 15, 30),
    }),
  },
};

/** etcd's own client and proxies must also cope with a load balancer, which few programs of users meet. */
export const INTERMEDIARY_FAULTS: ProgramFaults = {
  ...PROGRAM_FAULTS,
  'streams are refused': {
    count: 2,
    draw: (scene) => ({kind: 'refuse-streams', ...atOnce(scene), holdUs: seconds(scene, 0.1, 1)}),
  },
};

/** clientv3 repeats reads, resumes watches and keep-alives, and logs in again. It repeats no write that may have arrived. */
export const GENTLE_FAULTS: ProgramFaults = {
  'a slow write': {
    count: 3,
    needs: 'writes',
    draw: (scene) => ({kind: 'delay-request', ...aimed(scene), at: 'write', holdUs: seconds(scene, 0.01, 0.2)}),
  },
  'a slow resumption': {
    count: 2,
    needs: 'watches',
    draw: (scene) => ({kind: 'delay-request', ...next(scene), at: 'resume', holdUs: seconds(scene, 0.01, 0.2)}),
  },
  'a short pause': {
    count: 3,
    draw: (scene) => ({kind: 'pause-client', ...next(scene), at: 'now', holdUs: seconds(scene, 0.01, 0.2)}),
  },
  'idle connections are cut': {
    count: 4,
    needs: 'requests',
    draw: (scene) => ({kind: 'cut-connections', ...next(scene), at: 'now', which: 'idle'}),
  },
  'tokens expire': {
    count: 1,
    needs: 'logins',
    draw: (scene) => ({kind: 'expire-tokens', ...atOnce(scene), target: ALL}),
  },
};
