// cluster/protocol/generator/settings.ts: the setting of a plan: how the members are started, which workloads the plan has, and what happens once. A
// seed draws its setting first.

import {must} from '../../../base/assert.ts';
import {InputError} from '../../../base/input-error.ts';
import {Random} from '../../../base/random.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {JWT_FLAG} from '../../setup/token-key.ts';
import {type Features, fixedCall, reference} from './arbitraries.ts';
import {enableAuth} from './auth.ts';
import type {GroupOp, SingleOp} from './call-sequence.ts';
import {QUOTA_BYTES} from './quota.ts';
import type {SettingName} from './setting-names.ts';
import {SETTING_NAMES} from './setting-names.ts';
import {enableV2Auth} from './v2.ts';

export interface Setting {
  readonly name: string;
  /** etcd's command line, for all members. */
  readonly flags: Readonly<Record<string, string>>;
  /** The members start with this release; a group of the plan upgrades them. */
  readonly olderRelease?: string;
  /** Names of the workloads; absent: all. */
  readonly workloads?: readonly string[];
  /** Replaces some features of the release. */
  readonly features?: Partial<Features>;
  /** Comes when this share of the operations, in percent, has been drawn. */
  readonly once?: {readonly atPercent: number; readonly group: GroupOp};
  /** Automatic compaction removes all revisions but the newest: see WAITS. */
  readonly compactsAll?: true;
}

/** What the settings depend on. */
export interface SettingInput {
  readonly features: Features;
  /** The release under comparison. */
  readonly release: string;
  /** A binary of the minor before, if there is one. */
  readonly olderRelease: string | undefined;
}

interface Choice {
  readonly weight: number;
  /** Undefined: the release does not have it. */
  readonly make: (input: SettingInput) => Omit<Setting, 'name'> | undefined;
}

/** Real members crash if it ends before they serve: the compactor starts before the server. etcd: NewServer. */
const RETENTION_MS = 300;
/** etcd: revInterval in server/etcdserver/api/v3compactor/revision.go. */
const REVISION_CHECK_MS = 5 * 60_000;
const RETAINED_REVISIONS = 10;

const WITHOUT_WAITING = ['keys', 'watches', 'leases', 'maintenance', 'members'];
export const OF_USERS = [...WITHOUT_WAITING, 'administration of users', 'authentication', 'users'];

/** Releases before 3.2 always serve the v2 API and have no flag for it; 3.6 has none. */
function v2Setting(release: string, setting: Pick<Setting, 'workloads' | 'once'>): Omit<Setting, 'name'> | undefined {
  if (isSince(release, '3.6.0')) return undefined;
  return {flags: isSince(release, '3.2.0') ? {'enable-v2': 'true'} : {}, ...setting};
}

const CHOICES: Readonly<Record<SettingName, Choice>> = {
  defaults: {weight: 4, make: () => ({flags: {}})},
  'small quota': {
    weight: 2,
    make: () => ({
      flags: {'quota-backend-bytes': `${QUOTA_BYTES}`},
      workloads: [...WITHOUT_WAITING, 'quota'],
      features: {largeValues: false},
    }),
  },
  'simple tokens': {
    weight: 2,
    make: () => ({flags: {}, workloads: OF_USERS, once: {atPercent: 0, group: enableAuth}}),
  },
  JWT: {
    weight: 2,
    make: ({release}) =>
      isSince(release, '3.4.0')
        ? {flags: {'auth-token': JWT_FLAG}, workloads: OF_USERS, once: {atPercent: 0, group: enableAuth}}
        : undefined,
  },
  'periodic compaction': {
    weight: 2,
    make: ({release}) =>
      isSince(release, '3.3.0')
        ? {
            flags: {'auto-compaction-mode': 'periodic', 'auto-compaction-retention': `${RETENTION_MS}ms`},
            workloads: WITHOUT_WAITING,
            compactsAll: true,
            features: {compactsItself: true},
          }
        : undefined,
  },
  // etcd compacts every five minutes in this mode: only on request.
  'compaction by revision': {
    weight: 0,
    make: ({release, features}) =>
      isSince(release, '3.3.0')
        ? {
            flags: {'auto-compaction-mode': 'revision', 'auto-compaction-retention': `${RETAINED_REVISIONS}`},
            once: {atPercent: 50, group: compactedByRevision(features)},
          }
        : undefined,
  },
  'v2 API': {weight: 0, make: ({release}) => v2Setting(release, {workloads: [...WITHOUT_WAITING, 'v2 keys']})},
  'users of the v2 API': {
    weight: 0,
    make: ({release}) =>
      v2Setting(release, {workloads: ['keys', 'v2 users'], once: {atPercent: 0, group: enableV2Auth}}),
  },
  'data of the minor before': {
    weight: 2,
    make: ({release, olderRelease, features}) =>
      olderRelease === undefined
        ? undefined
        : {flags: {}, olderRelease, once: {atPercent: 30, group: upgrade(release, features)}},
  },
};

/** All members, one after the other. */
const upgrade = (release: string, {memberCount}: Features): GroupOp => ({
  op: 'group',
  why: `the members are upgraded to ${release}`,
  ops: Array.from({length: memberCount}, (_, member): SingleOp => ({op: 'restart', member, how: 'stop', release})),
});

/** Reads around the revision to which the server must have compacted. */
const compactedByRevision = ({memberCount}: Features): GroupOp => ({
  op: 'group',
  why: 'automatic compaction by revision',
  ops: [
    {op: 'sleep', ms: REVISION_CHECK_MS + 5_000},
    ...[-1, 0, 1].map((plus) => {
      const revision = reference({$: 'rev', from: 'head', plus: plus - RETAINED_REVISIONS});
      return fixedCall('KV/Range', {key: 'a', range_end: 'l', revision}, {member: memberCount - 1});
    }),
    fixedCall('Maintenance/HashKV', {}),
  ],
});

/** The setting of this name, or the one that the seed draws. A seed whose setting the release does not have gets the defaults. */
export function settingOf(seed: number, name: string | undefined, input: SettingInput): Setting {
  const drawn = name ?? drawName(seed);
  const choice = Object.hasOwn(CHOICES, drawn) ? CHOICES[drawn as SettingName] : undefined;
  if (choice === undefined) throw new InputError(`--setting ${drawn}: takes ${SETTING_NAMES.join(', ')}`);
  const made = choice.make(input);
  if (made !== undefined) return {name: drawn, ...made};
  if (name !== undefined)
    throw new InputError(`--setting ${name}: ${input.release} does not have it, or a binary is missing`);
  return DEFAULTS;
}

/** All members start without flags, and everything may happen. */
export const DEFAULTS: Setting = {name: 'defaults', flags: {}};

function drawName(seed: number): string {
  const names = Object.entries(CHOICES).flatMap(([name, {weight}]) => Array.from({length: weight}, () => name));
  return must(names[Random.fromSeed(seed).stream('setting').below(names.length)], 'a setting');
}
