// deployment/examination/member-releases.ts: which release each member runs. Its own answer counts first, then its text log, its image and its WAL.
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {listed} from '../../reports/format.ts';
import {normalizeRelease} from '../../server-core/release/released.ts';
import type {MemberConfig} from '../config/member-config.ts';
import {type ClusterFacts, nameOf} from '../data/cluster-facts.ts';
import type {Observed} from './live/look.ts';
import type {LogFacts} from './log-facts.ts';

export interface MemberRelease {
  readonly name: string;
  /** Perhaps only a minor. Undefined: no input shows it. */
  readonly release: string | undefined;
  /** The member has run it. An image can be one that the member is still to get. */
  readonly hasRun: boolean;
}

export interface ReleaseInputs {
  readonly live?: Observed | undefined;
  readonly logs?: LogFacts | undefined;
  readonly configs?: readonly MemberConfig[] | undefined;
  /** What the user says that members run. */
  readonly release?: string | undefined;
}

/** Of a release or a cluster version. */
export const minorIn = (version: string): string => version.split('.').slice(0, 2).join('.');

/** Undefined also for 3.0, which a new cluster has until its leader has reached all members. */
export const decidedMinor = (clusterVersion = ''): string | undefined =>
  ['', '3.0'].includes(minorIn(clusterVersion)) ? undefined : minorIn(clusterVersion);

/** The oldest first. A minor is left out if one of its patches is there. */
export function distinctReleases(members: readonly {readonly release?: string | undefined}[]): string[] {
  const all = [...new Set(members.flatMap(({release}) => release ?? []))];
  return all
    .filter((one) => !all.some((other) => other.startsWith(`${one}.`)))
    .sort((a, b) => a.localeCompare(b, 'en', {numeric: true}));
}

export function memberReleases(facts: ClusterFacts | undefined, inputs: ReleaseInputs): MemberRelease[] {
  const {live, logs, configs = [], release: given} = inputs;
  const members = facts?.members ?? [];
  const isOwnName = (name: string): boolean => configs.filter((config) => config.name === name).length === 1;
  const isOnlySaid = given !== undefined && !members.some(({release}) => release === given);
  const claims: MemberRelease[] = [
    ...members.map((one) => ({name: nameOf(one), release: one.release, hasRun: true})),
    ...(logs?.releases ?? []).map(({member, release}) => ({name: member, release, hasRun: true})),
    // A release that no answering member has can only be that of the others.
    ...(isOnlySaid ? (live?.silent ?? []) : []).map(({member}) => ({name: member, release: given, hasRun: false})),
    ...configs.flatMap(({name = '', path, release}) =>
      release === undefined ? [] : {name: isOwnName(name) ? name : path, release, hasRun: false},
    ),
    ...members.map((one) => ({name: nameOf(one), release: one.minorInWal, hasRun: true})),
  ];
  return [...Map.groupBy(claims, ({name}) => name)]
    .filter(([name]) => live === undefined || members.some((one) => nameOf(one) === name))
    .map(([name, own]) => own.find(({release}) => release !== undefined) ?? {name, release: undefined, hasRun: false})
    .sort((a, b) => a.name.localeCompare(b.name, 'en', {numeric: true}));
}

/** `m1 and m2 have 3.7.5; m3 has 3.6.18` */
export const releasesText = (members: readonly MemberRelease[]): string =>
  [...Map.groupBy(members, ({release}) => release)]
    .map(([release, same]) => {
      const names = listed(same.map(({name}) => name));
      if (release === undefined) return `no input shows the release of ${names}`;
      return `${names} ${same.length === 1 ? 'has' : 'have'} ${release}`;
    })
    .join('; ');

/** The oldest release of a member, unless the user names one; and sentences about what that assumes. Throws InputError. */
export function presentRelease({live, configs = [], release: given}: ReleaseInputs): {
  readonly release: string | undefined;
  readonly notes: readonly string[];
} {
  const members = memberReleases(live?.facts, {live});
  const [running, images] = [distinctReleases(members), distinctReleases(configs)];
  const named = /\d+\.\d+\.\d+/.exec(given ?? '')?.[0];
  // A build from etcd's source needs --from, which may then be any release.
  const isKnown = live?.silent.length === 0 && running.every((one) => /^[\d.]+$/.test(one));
  const isOfCluster = (one: string): boolean =>
    running.includes(one) ||
    (minorIn(one) === decidedMinor(live?.facts.clusterVersion) && !running.map(minorIn).includes(minorIn(one)));
  if (named !== undefined && isKnown && !isOfCluster(named))
    throw new InputError(printable(`--from ${given}: ${releasesText(members)}; omit --from`));
  const release = given ?? running[0] ?? images[0];
  const shown = distinctReleases(memberReleases(live?.facts, {live, configs}));
  const others = shown.length > 1 ? [] : images.filter((one) => one !== normalizeRelease(release ?? ''));
  const note = `An image in your configuration has ${listed(others)}; the answer is for members on ${release}.`;
  return {release, notes: others.length === 0 ? [] : [note]};
}

/** Throws InputError if the members of this data cannot run that release. */
export function requireRelease({clusterVersion}: ClusterFacts, release: string): void {
  const minor = decidedMinor(clusterVersion);
  if (minor === undefined || minor === minorIn(release)) return;
  throw new InputError(
    `--from ${release}: the data has the cluster version ${minor}, so its oldest member runs a release of ${minor}. ` +
      'Give that one; `etcd --version` prints it',
  );
}
