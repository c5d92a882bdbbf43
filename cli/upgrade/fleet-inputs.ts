// cli/upgrade/fleet-inputs.ts: the releases and options of one cluster of a fleet, or why it cannot be examined.
// Guarantee: no option overrules the release that a cluster's files name.
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {type Change, judgementOf, moveOf} from '../../commands/upgrade/change.ts';
import type {Differences} from '../../deployment/config/change/differences.ts';
import type {Predecessor} from '../../deployment/config/change/pairs.ts';
import type {ConfiguredCluster} from '../../deployment/config/clusters.ts';
import {type MemberConfig, placeOf} from '../../deployment/config/member-config.ts';
import {requireMember} from '../../deployment/config/on-route.ts';
import {distinctReleases} from '../../deployment/examination/member-releases.ts';
import {listed} from '../../reports/format.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {compareReleases, numbersOf, parseRelease, releaseOf} from '../../server-core/release/release.ts';
import {normalizeRelease} from '../../server-core/release/released.ts';
import type {UpgradeGiven} from './upgrade-answer.ts';
import type {Facts} from './upgrade-facts.ts';
import {requirePatch} from './upgrade-question.ts';
import {anyReleaseNamed, releaseOfKubeadm} from './upgrade-releases.ts';

export interface FleetInputs {
  readonly given: UpgradeGiven;
  readonly configs: readonly MemberConfig[];
  readonly change: Change | undefined;
  /** Sentences for its answer. */
  readonly notes: readonly string[];
}

export interface Past {
  readonly predecessor: Predecessor | undefined;
  readonly differences: Differences;
}

/** The message is the reason, as a sentence without a period. */
export class NotExamined extends Error {}

/** A tag can also be the version of the user's own image. */
function isOfEtcd(release: string | undefined): boolean {
  try {
    return release !== undefined && anyReleaseNamed(release, '', 'v2-and-v3') !== '';
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

const shownBy = (configs: readonly MemberConfig[]): MemberConfig[] =>
  configs.map((config) => (isOfEtcd(config.release) ? config : {...config, release: undefined}));

/** A file without an image, such as a line of `ps`, can show a member whose release another file names. */
const gapsIn = (configs: readonly MemberConfig[]): readonly MemberConfig[] =>
  configs.some(({release}) => release !== undefined)
    ? configs.filter(({release, image}) => release === undefined && image !== undefined)
    : configs;

const withRelease = (configs: readonly MemberConfig[], release: string | undefined): MemberConfig[] => {
  const gaps = gapsIn(configs);
  return configs.map((config) => (gaps.includes(config) ? {...config, release} : config));
};

/** The version at the start of an image's tag, such as 3.5 or 3.5.16. */
const versionInTag = ({image}: MemberConfig): string | undefined =>
  /:v?(3\.\d+(?:\.\d+)?)[^/]*$/.exec(image?.name ?? '')?.[1];

/** What files suggest that name no release of etcd: the tag of an image with another name, or the version of Kubernetes. */
function guessFrom(gaps: readonly MemberConfig[]): {readonly release: string; readonly note: string} | undefined {
  const [release = '', other] = new Set(gaps.map(versionInTag));
  if (other !== undefined || !/^\d+\.\d+\.\d+$/.test(release) || !isOfEtcd(release)) return releaseOfKubeadm(gaps);
  return {release, note: `The tag of ${gaps[0]?.image?.name} was taken as the release of etcd.`};
}

/** A tag with only a minor release leaves the patch open, but nothing else. */
const fitsTag = (config: MemberConfig, release: string): boolean =>
  `${normalizeRelease(release)}.`.startsWith(versionInTag(config)?.concat('.') ?? '');

class Inputs {
  readonly notes: string[] = [];
  private readonly name: string;
  private readonly general: UpgradeGiven;
  private readonly own: Facts;

  constructor(name: string, general: UpgradeGiven, own: Facts) {
    this.name = name;
    this.general = general;
    this.own = own;
  }

  /** The files of the running cluster, each with its release. */
  running(files: readonly MemberConfig[]): MemberConfig[] {
    const {name, general, own} = this;
    const configs = shownBy(files);
    const gaps = gapsIn(configs);
    const [gap] = gaps;
    if (gap === undefined) {
      const releases = distinctReleases(configs);
      if (own.from !== undefined && !releases.includes(normalizeRelease(own.from)))
        console.error(
          printable(`warning: --from ${name}:${own.from} is not used, because its files name ${listed(releases)}`),
        );
      return configs;
    }
    const guess = own.from === undefined ? guessFrom(gaps) : undefined;
    const fitsAll = gaps.every((one) => fitsTag(one, general.from ?? ''));
    const release = own.from ?? guess?.release ?? (fitsAll ? general.from : undefined);
    if (release === undefined)
      throw new NotExamined(
        `${placeOfRelease(gap)}: the files do not show which release of etcd it runs; add --from ${shellWord(`${name}:RELEASE`, false)}`,
      );
    this.notes.push(guess?.note ?? `The files do not show the release, so --from gave it: ${release}.`);
    requirePatch(release, '--from');
    return withRelease(configs, anyReleaseNamed(release, '--from', 'v2-and-v3'));
  }

  /** The files after a change. --from says what runs now, so it holds only for an image that the change leaves alone. */
  changed(
    files: readonly MemberConfig[],
    old: readonly MemberConfig[],
    oldFiles: readonly MemberConfig[],
  ): MemberConfig[] {
    const configs = shownBy(files);
    const gaps = gapsIn(configs);
    const [gap] = gaps;
    if (gap === undefined) return configs;
    const sourceOf = ({image, release, environment}: MemberConfig): string =>
      `${image?.name} ${release} ${environment.kubernetes}`;
    const sources = files.filter((_, at) => gaps.includes(configs[at] as MemberConfig)).map(sourceOf);
    const olds = sources.map((source) => old[oldFiles.findIndex((one) => sourceOf(one) === source)]);
    if (olds.every((one) => one !== undefined)) return withRelease(configs, olds[0]?.release);
    const guess = guessFrom(gaps);
    if (guess === undefined)
      throw new NotExamined(
        `${placeOfRelease(gap)}: the change selects another etcd, and the files do not show its release; put the release into the tag, also beside a digest`,
      );
    this.notes.push(guess.note);
    return withRelease(configs, guess.release);
  }
}

const placeOfRelease = ({image, path, origin}: MemberConfig): string =>
  image === undefined ? (origin ?? path) : placeOf(image);

function filesBefore(predecessor: Predecessor | undefined): readonly MemberConfig[] | undefined {
  if (predecessor === undefined || predecessor === 'new') return undefined;
  if (predecessor === 'ambiguous')
    throw new NotExamined(
      'several clusters of --before have this name, and the files do not show which of them this one was; put a line `# File: NAME` before each manifest',
    );
  if (predecessor.unexamined !== undefined)
    throw new NotExamined(`before the change, ${predecessor.unexamined.reason}`);
  return predecessor.configs;
}

function requireMembers(configs: readonly MemberConfig[]): void {
  try {
    for (const config of configs) if (config.release !== undefined) requireMember(config, config.release);
  } catch (error) {
    throw error instanceof InputError ? new NotExamined(error.message) : error;
  }
}

/** With --before, --to is only a minimum: nobody has asked a cluster that is ahead of it to go back. */
function targetOf({to, before}: UpgradeGiven, releases: readonly string[]): string {
  const [oldest = '', newest = ''] = [releases[0], releases.at(-1)];
  if (to === undefined) return newest;
  const minimum = parseRelease(numbersOf(normalizeRelease(to)).replace(/^\d+\.\d+$/, '$&.999'));
  return before !== undefined && minimum !== undefined && compareReleases(releaseOf(oldest), minimum) > 0 ? newest : to;
}

/** `past`: undefined without --before. Throws NotExamined. */
export function fleetInputsOf(
  {name, configs: files, unexamined}: ConfiguredCluster,
  past: Past | undefined,
  general: UpgradeGiven,
  own: Facts,
): FleetInputs {
  if (unexamined !== undefined) throw new NotExamined(unexamined.reason);
  const inputs = new Inputs(name, general, own);
  const oldFiles = filesBefore(past?.predecessor);
  const ofFiles = oldFiles && past?.differences.of(oldFiles, files);
  const before = oldFiles && inputs.running(oldFiles);
  const configs = before && oldFiles ? inputs.changed(files, before, oldFiles) : inputs.running(files);
  requireMembers([...(before ?? []), ...configs]);
  const change = before && ofFiles && {before, after: configs, ofFiles};
  const flags = change === undefined ? [] : judgementOf(change).changed.map((flag) => `--${flag}`);
  const notes = [
    ...inputs.notes,
    ...(flags.length === 0 ? [] : [`The change adds, removes or alters ${listed(flags)}.`]),
  ];
  const releases = distinctReleases(configs);
  const {from = releases[0] ?? '', to = targetOf(general, releases)} = (change && moveOf(change)) ?? {};
  return {given: {...general, ...own, from, to}, configs, change, notes: notes.map(printable)};
}
