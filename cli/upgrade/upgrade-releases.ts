// cli/upgrade/upgrade-releases.ts: the releases of `upgrade` as operators name them: by an image, by a version of Kubernetes, or by a minor.
import {InputError} from '../../base/input-error.ts';
import {etcdOfKubernetes, isKubernetesVersion} from '../../commands/upgrade/kubeadm.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import type {LiveCluster} from '../../deployment/examination/live/read-cluster.ts';
import {presentRelease} from '../../deployment/examination/member-releases.ts';
import {releaseNamed} from '../../library/file/release-range.ts';
import {minorOf, numbersOf, versionOf} from '../../server-core/release/release.ts';
import {
  isNewerThanTables,
  normalizeRelease,
  releasesOf,
  type TakenReleases,
} from '../../server-core/release/released.ts';
import type {PathGiven} from '../options/release-path.ts';

export interface ReleasesGiven extends PathGiven {
  readonly was?: string;
  readonly by?: string;
  readonly kubernetes?: string;
}

/**
 * The options with the names that the releases have in routes, and sentences about what was assumed for them.
 * `binaries`: the names of the user's builds. Throws InputError.
 */
export function withExactReleases<Given extends ReleasesGiven>(
  given: Given,
  configs: readonly MemberConfig[],
  binaries: readonly string[] = [],
  live?: LiveCluster,
): {readonly given: Given; readonly notes: readonly string[]} {
  const notes: string[] = [];
  const wanted = {...given, ...ofKubernetes(given, notes)};
  const {release: shown, notes: assumed} = presentRelease({live, configs, release: wanted.from});
  const ofKubeadm = shown === undefined ? releaseOfKubeadm(configs) : undefined;
  const from = shown ?? ofKubeadm?.release;
  notes.push(...assumed, ...(ofKubeadm === undefined ? [] : [ofKubeadm.note]));
  const named = {was: wanted.was, from, via: wanted.via, to: wanted.to};
  const exact: Record<string, string> = {};
  const route: string[] = [];
  for (const [name, list] of Object.entries(named)) {
    if (list === undefined) continue;
    const option = given.path === undefined || name === 'was' ? `--${name}` : '--path';
    const first = route.length;
    for (const text of list.split(',')) {
      const release = releaseOfText(text, option);
      const unused = binaries.filter((one) => !route.includes(one));
      route.push(name === 'via' || name === 'to' ? targetOf(release, unused) : builtAs(release, unused));
    }
    exact[name] = route.slice(first).join();
  }
  return {given: {...given, ...exact}, notes};
}

/** As releaseNamed(), but `upgrade` also answers for a release that the model does not know. Throws InputError. */
export const anyReleaseNamed = (text: string, option: string, taken?: TakenReleases): string =>
  releaseNamed(text, option, taken, [normalizeRelease(text)].filter(isNewerThanTables));

/** For a file that names only its version of Kubernetes. Undefined: kubeadm's etcd is not known for that version. */
export function releaseOfKubeadm(configs: readonly MemberConfig[]): ReturnType<typeof etcdOfKubernetes> | undefined {
  const version = configs.find(({environment}) => environment.kubernetes !== undefined)?.environment.kubernetes;
  try {
    return version === undefined ? undefined : etcdOfKubernetes(version, true);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** One version is the target, or with --to the start. Several are the way. */
export function ofKubernetes({kubernetes, from, via, to}: ReleasesGiven, notes: string[]): PathGiven {
  if (kubernetes === undefined) return {};
  const versions = kubernetes.split(',');
  const hasStart = versions.length > 1 || to !== undefined;
  const isTwice = versions.length > 1 ? (from ?? via ?? to) !== undefined : from !== undefined && to !== undefined;
  if (isTwice)
    throw new InputError(
      `--kubernetes ${kubernetes}: the releases are given twice; use --kubernetes 1.33,1.34 alone, or one version with --from or --to`,
    );
  const found = versions.map((text, i) => etcdOfKubernetes(text, hasStart && i === 0));
  notes.push(...found.map(({note}) => note));
  const [first = '', ...others] = found.map(({release}) => release);
  const last = others.pop();
  if (last === undefined) return hasStart ? {from: first} : {to: first};
  const between = [...new Set(others)].filter((release) => release !== first && release !== last);
  return {from: first, to: last, ...(between.length === 0 ? {} : {via: between.join()})};
}

function releaseOfText(text: string, option: string): string {
  if (isKubernetesVersion(text))
    throw new InputError(
      `${option} ${text}: that is a version of Kubernetes; for kubeadm's etcd, use --kubernetes ${text.replace(/[+-].*/, '')}`,
    );
  return normalizeRelease(text);
}

/**
 * `unused`: the binaries that the route has not reached yet. So a release that is named twice means two builds of it.
 * `3.8.0` also names a binary of 3.8.0-alpha.0.
 */
const builtAs = (release: string, unused: readonly string[]): string =>
  unused.find((one) => one === release) ??
  unused.find((one) => versionOf(one) === release) ??
  unused.find((one) => numbersOf(one) === release) ??
  release;

/** A minor is the user's binary of it, or its newest patch. Of a minor that is still to come, only patch 0 is certain. */
function targetOf(release: string, unused: readonly string[]): string {
  if (!/^\d+\.\d+$/.test(release)) return builtAs(release, unused);
  const first = `${release}.0`;
  const built = unused.findLast((one) => minorOf(one) === release);
  return built ?? (isNewerThanTables(first) ? first : (releasesOf(release).at(-1) ?? release));
}
