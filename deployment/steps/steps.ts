// deployment/steps/steps.ts: what an operator does in an upgrade, as one list of data. execute.ts executes it, and instructions.ts prints it.
// What only the simulation does (the past of the cluster, clients, crashes, the examination) is in walk.ts.

import {clusterVersionWanted} from '../../cluster/control/members/expectations.ts';
import {hopOf} from '../../scenarios/operations/paths.ts';
import {isOn} from '../../server-core/release/ledger/change.ts';
import {RESTORE_CHANGES} from '../../server-core/release/ledger/restore.ts';
import {isOf0, isSince, minorOf} from '../../server-core/release/release.ts';
import {isV2Only, newestOf} from '../../server-core/release/released.ts';
import type {FlagStep, UserFlags} from './flags.ts';
import {flagStep} from './flags.ts';
import type {Stage} from './route.ts';
import {currentStage, FIRST_WAY_BACK, outdatesLists, SNAPSHOT_SOON} from './route.ts';
import type {Method} from './setting.ts';

/** How the operator talks to the members: that of the oldest one decides. */
export type Api = 'v0' | 'v2' | 'v3';

/** A flag that members of one minor get for the sake of the upgrade. */
export interface AddedFlag {
  readonly minor: string;
  readonly name: string;
  readonly value: string;
  /** The value is the default, and the operator removes the flag for good. */
  readonly isRemoval?: true;
}

export type ClusterStep =
  /** Waits until each member is healthy and reports the release that it was started with. */
  | {readonly kind: 'check-endpoints'; readonly api: Api}
  | {readonly kind: 'check-alarms' | 'disarm-alarms'}
  /** Waits until each member lists all members, as started voters. */
  | {readonly kind: 'check-members'; readonly api: Api}
  /** Waits until the cluster is healthy as a whole, with this version. */
  | {readonly kind: 'check-cluster-version'; readonly version: string}
  | {readonly kind: 'downgrade'; readonly action: 'validate' | 'enable'; readonly target: string}
  | {readonly kind: 'check-storage-version'; readonly target: string}
  | {readonly kind: 'wait'; readonly seconds: number}
  | {readonly kind: 'write'; readonly api: Api; readonly key: string; readonly count: number}
  | {readonly kind: 'delete'; readonly api: Api; readonly key: string}
  | {readonly kind: 'delete-v2-keys'};

/** For the member whose turn it is. After `add-member`, binary, flags and start are those of the new machine. */
export type MemberStep =
  | {readonly kind: 'stop' | 'start' | 'restart'}
  | {readonly kind: 'replace-binary'; readonly release: string}
  | {readonly kind: 'change-flags'; readonly change: FlagStep}
  /** Both take effect at the next start. */
  | {readonly kind: 'add-flag' | 'remove-flag'; readonly flag: AddedFlag}
  | {readonly kind: 'add-member'; readonly release: string}
  | {readonly kind: 'start-new-member'}
  /** To the new member, if the old one leads. */
  | {readonly kind: 'move-leader'}
  | {readonly kind: 'remove-member'}
  /** MemberUpdate with the URL that the member has. */
  | {readonly kind: 'update-peer-url'};

export interface EachMember {
  readonly kind: 'each-member';
  /** `leader-last`: the rolling part of a move, during which members of both releases run. */
  readonly order: 'leader-last' | 'any';
  readonly steps: readonly (MemberStep | ClusterStep)[];
}

export type UpgradeStep = ClusterStep | EachMember;

/** What only reads the data, and so cannot change the result. It is printed as not simulated. */
export type Precaution =
  | {readonly kind: 'backup'; readonly release: string}
  /** `tool`: the release of the etcdutl that can do it. */
  | {readonly kind: 'check-v2-store'; readonly tool: string};

/** How a cluster returns to the release before a move. */
export type WayBack =
  | {readonly kind: 'old-binary'; readonly until: 'any-time' | 'last-member'}
  | {readonly kind: 'cancel-downgrade'}
  | {readonly kind: 'upgrade-again'}
  | {readonly kind: 'downgrade-job'}
  /** `or`: a release that starts on the newer files with --next-cluster-version-compatible. */
  | {readonly kind: 'restore-backup'; readonly or?: string};

interface OnStage {
  /** The index in the route. */
  readonly stage: number;
  /** What the members run at the end of the section. */
  readonly release: string;
  readonly steps: readonly UpgradeStep[];
}

export interface Move extends OnStage {
  readonly purpose: 'move';
  readonly from: string;
  readonly changesFlags: boolean;
  readonly waysBack: readonly WayBack[];
  /** Before its steps. */
  readonly precautions: readonly Precaution[];
}

/** All members stop, get the data of the backup and `configure`, and start as a new cluster. Then `steps` follow. */
export interface Restore extends OnStage {
  readonly purpose: 'restore';
  readonly from: string;
  /** With --mark-compacted; 0: the tool cannot do it. */
  readonly bumpRevision: number;
  readonly skipsHashCheck: boolean;
  readonly configure: readonly Extract<MemberStep, {kind: 'replace-binary' | 'change-flags'}>[];
  readonly steps: readonly ClusterStep[];
}

/** One numbered part of the plan. */
export type Section =
  | Move
  | Restore
  | (OnStage & {readonly purpose: 'before'; readonly precautions: readonly Precaution[]})
  | (OnStage & {readonly purpose: 'restart' | 'empty-v2' | 'snapshots' | 'peer-urls'});

/** What decides the steps besides the route. */
export interface StepOptions {
  readonly by: Method;
  /** The release that the members run now; those before it are their past. Default: the first one. */
  readonly now?: string;
  /** The user's flags. Each release gets what has the same meaning there. */
  readonly flags: UserFlags;
  /** The operator does not change the flags. */
  readonly keepsFlags?: boolean;
}

const KEY = 'etcdsim-upgrade';
/** 0.4 looks every three seconds whether a snapshot is due. */
export const SNAPSHOT_OF_0_SECONDS = 4;
/** Members report the new storage version before it is on disk. */
const STORAGE_SECONDS = 2;

/** The steps from the release that the members run now to the end of the route. */
export function stepsOf(route: readonly Stage[], options: StepOptions): Section[] {
  if (options.by === 'restoring') return [restore(route, options)];
  const current = currentStage(route, options.now);
  return route.flatMap((stage, index) => {
    if (index < current) return [];
    const first = index === current ? before(route, index) : moveTo(route, index, options);
    return [first, ...preparations(stage, index, checksListsLater(route, index))];
  });
}

/** The moves with which the members came to the release that they run now. */
export const pastStepsOf = (route: readonly Stage[], options: StepOptions): Move[] =>
  route.slice(1, currentStage(route, options.now) + 1).map((_, i) => moveTo(route, i + 1, options));

export const apiOf = (...releases: string[]): Api =>
  releases.some(isOf0) ? 'v0' : releases.some(isV2Only) ? 'v2' : 'v3';

/** MoveLeader exists from 3.3 on. */
export const canMoveLeader = (from: string, to: string): boolean => isSince(from, '3.3.0') && isSince(to, '3.3.0');

const when = <const T>(isNeeded: boolean, ...items: T[]): T[] => (isNeeded ? items : []);
const eachMember = (steps: EachMember['steps']): EachMember => ({kind: 'each-member', order: 'any', steps});
const releaseAt = (route: readonly Stage[], index: number): string => route[index]?.release ?? '';

/** The check could not pass before the restarts that renew the lists. */
const checksListsLater = (route: readonly Stage[], stage: number): boolean =>
  outdatesLists(route, stage) && (route[stage]?.again === true || route[stage]?.snapshot === true);

function before(route: readonly Stage[], stage: number): Section {
  const release = releaseAt(route, stage);
  const api = apiOf(release);
  return {
    purpose: 'before',
    stage,
    release,
    steps: [{kind: 'check-endpoints', api}, ...when(api === 'v3', {kind: 'check-alarms'})],
    precautions: [{kind: 'backup', release}],
  };
}

function moveTo(route: readonly Stage[], stage: number, {by, flags, keepsFlags = false}: StepOptions): Move {
  const [from, release] = [releaseAt(route, stage - 1), releaseAt(route, stage)];
  const isDown = hopOf(from, release) === 'down';
  const hasJob = isDown && isSince(from, '3.6.0');
  const {'enable-v2': _removed, ...withoutV2} = flags;
  const change = keepsFlags
    ? undefined
    : flagStep(from, release, route[stage - 1]?.endsV2 === true ? withoutV2 : flags);
  // With this flag, 3.4 starts on files of 3.5 (#17330).
  const flag = {minor: minorOf(release), name: 'next-cluster-version-compatible', value: 'true'};
  const configure: MemberStep[] = [
    ...(change === undefined ? [] : [{kind: 'change-flags', change} as const]),
    ...when(isDown && !hasJob, {kind: 'add-flag', flag}),
    ...when(route[stage]?.servesV2 === true, {kind: 'add-flag', flag: {...flag, name: 'enable-v2'}}),
  ];
  const version = clusterVersionWanted([{release}]);
  const steps: UpgradeStep[] = [
    ...(hasJob ? downgradeJob(minorOf(release)) : []),
    ...(isOf0(from) ? allAtOnce(release, configure) : [rolling(from, release, by, configure)]),
    ...when(!checksListsLater(route, stage), {kind: 'check-members', api: apiOf(release)}),
    ...(version === undefined ? [] : [{kind: 'check-cluster-version', version} as const]),
  ];
  return {
    purpose: 'move',
    stage,
    from,
    release,
    steps,
    changesFlags: change !== undefined,
    waysBack: waysBack(from, release),
    // Not earlier: a section before this one can have emptied the store.
    precautions: when(minorOf(from) === '3.5' && minorOf(release) === '3.6', {
      kind: 'check-v2-store',
      tool: newestOf('3.5'),
    }),
  };
}

/** Clients with a cache must never see an older revision than before. etcd: "Disaster recovery". */
export const revisionBumpOf = (release: string): number =>
  isOn(RESTORE_CHANGES.restoreRaisesRevision, release) ? 1_000_000_000 : 0;

function restore(route: readonly Stage[], {flags, keepsFlags = false}: StepOptions): Restore {
  const [from, release] = [releaseAt(route, 0), releaseAt(route, 1)];
  const {skipsHashCheck = false, disarms = false} = route[1] ?? {};
  const change = keepsFlags ? undefined : flagStep(from, release, flags);
  const api = 'v3';
  return {
    purpose: 'restore',
    stage: 1,
    from,
    release,
    bumpRevision: revisionBumpOf(release),
    skipsHashCheck,
    configure: [
      ...when(from !== release, {kind: 'replace-binary', release}),
      ...(change === undefined ? [] : [{kind: 'change-flags', change} as const]),
    ],
    steps: [
      ...when(disarms, {kind: 'disarm-alarms'}),
      {kind: 'write', api, key: KEY, count: 1},
      {kind: 'delete', api, key: KEY},
      {kind: 'check-endpoints', api},
      {kind: 'check-members', api},
    ],
  };
}

const downgradeJob = (target: string): ClusterStep[] => [
  {kind: 'downgrade', action: 'validate', target},
  {kind: 'downgrade', action: 'enable', target},
  {kind: 'check-storage-version', target},
  {kind: 'wait', seconds: STORAGE_SECONDS},
];

/** 0.4 and newer members cannot talk to each other. */
const allAtOnce = (release: string, configure: readonly MemberStep[]): UpgradeStep[] => [
  eachMember([{kind: 'stop'}]),
  eachMember([{kind: 'replace-binary', release}, ...configure, {kind: 'start'}]),
  {kind: 'check-endpoints', api: apiOf(release)},
];

function rolling(from: string, release: string, by: Method, configure: readonly MemberStep[]): EachMember {
  const api = apiOf(from, release);
  const check = {kind: 'check-endpoints', api} as const;
  const steps: EachMember['steps'] =
    by === 'in-place'
      ? [{kind: 'stop'}, {kind: 'replace-binary', release}, ...configure, {kind: 'start'}, check]
      : [
          // As a voter: a promoted learner makes it another upgrade (#19557).
          {kind: 'add-member', release},
          // The new member exits if the one that it asks has not applied the change yet.
          {kind: 'wait', seconds: 1},
          ...configure,
          {kind: 'start-new-member'},
          check,
          ...when(canMoveLeader(from, release), {kind: 'move-leader'}),
          {kind: 'remove-member'},
          // The next member can be added only if all members of the list have started.
          {kind: 'check-members', api},
        ];
  return {kind: 'each-member', order: 'leader-last', steps};
}

function waysBack(from: string, to: string): WayBack[] {
  if (minorOf(from) === minorOf(to)) return [{kind: 'old-binary', until: 'any-time'}];
  if (isOf0(from)) return [{kind: 'restore-backup'}];
  const untilLast = {kind: 'old-binary', until: 'last-member'} as const;
  if (hopOf(from, to) === 'down')
    return [isSince(from, '3.6.0') ? {kind: 'cancel-downgrade'} : untilLast, {kind: 'upgrade-again'}];
  if (isSince(to, '3.6.0')) return [untilLast, {kind: 'downgrade-job'}];
  return [untilLast, {kind: 'restore-backup', ...(minorOf(to) === '3.5' ? {or: FIRST_WAY_BACK} : {})}];
}

/** What is done on a release before the next move. */
function preparations(
  {release, again = false, snapshot = false, emptiesV2 = false, endsV2 = false, urls = false}: Stage,
  stage: number,
  checksLists: boolean,
): Section[] {
  const [api, minor] = [apiOf(release), minorOf(release)];
  const restart = [{kind: 'restart'}, {kind: 'check-endpoints', api}] as const;
  const servesV2 = {minor, name: 'enable-v2', value: 'true'};
  const soon = {minor, name: 'snapshot-count', value: `${SNAPSHOT_SOON.snapshotCount}`};
  const section = (
    purpose: Exclude<Section['purpose'], 'move' | 'before' | 'restore'>,
    ...steps: UpgradeStep[]
  ): Section => ({
    purpose,
    stage,
    release,
    steps,
  });
  const emptyV2 = section(
    'empty-v2',
    eachMember([{kind: 'add-flag', flag: servesV2}, ...restart]),
    {kind: 'delete-v2-keys'},
    eachMember([{kind: 'remove-flag', flag: servesV2}, ...restart]),
  );
  const snapshots = section(
    'snapshots',
    eachMember([
      ...when(endsV2, {kind: 'add-flag', flag: {...servesV2, value: 'false', isRemoval: true}}),
      {kind: 'add-flag', flag: soon},
      ...restart,
      {kind: 'write', api, key: KEY, count: SNAPSHOT_SOON.writeCount},
      ...when(api === 'v0', {kind: 'wait', seconds: SNAPSHOT_OF_0_SECONDS}),
      {kind: 'remove-flag', flag: soon},
    ]),
    {kind: 'delete', api, key: KEY},
    ...when(checksLists && !again, {kind: 'check-members', api}),
  );
  return [
    ...when(again, section('restart', eachMember(restart), {kind: 'check-members', api})),
    ...when(emptiesV2, emptyV2),
    // Without snapshots, the log would still have requests of the v2 API.
    ...when(snapshot || emptiesV2, snapshots),
    ...when(urls, section('peer-urls', eachMember([{kind: 'update-peer-url'}]))),
  ];
}
