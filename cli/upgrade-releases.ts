// cli/upgrade-releases.ts: the releases of `upgrade` as operators name them: by an image, by a version of Kubernetes, or newer than the model.
import {InputError} from '../base/input-error.ts';
import type {MemberConfig} from '../commands/upgrade/config/member-config.ts';
import {etcdOfKubernetes, isKubernetesVersion} from '../commands/upgrade/kubeadm.ts';
import {compareReleases, minorOf, parseRelease, releaseOf} from '../server-core/release/release.ts';
import {isPlayable, newestOf, normalizeRelease, releasesOf} from '../server-core/release/released.ts';
import type {PathGiven} from './release-path.ts';

export interface ReleasesGiven extends PathGiven {
  readonly was?: string;
  readonly by?: string;
  readonly kubernetes?: string;
}

/** The options with releases that the model has, and sentences about what was assumed for them. Throws InputError. */
export function withKnownReleases<Given extends ReleasesGiven>(
  given: Given,
  configs: readonly MemberConfig[],
): {readonly given: Given; readonly notes: readonly string[]} {
  const notes: string[] = [];
  const wanted = {...given, ...ofKubernetes(given, notes)};
  const from = startOf(wanted.from, configs, notes);
  const named = {was: wanted.was, from, via: wanted.via, to: wanted.to};
  const known: Record<string, string> = {};
  for (const [name, list] of Object.entries(named)) {
    const option = given.path === undefined || name === 'was' ? `--${name}` : '--path';
    if (list !== undefined)
      known[name] = list
        .split(',')
        .map((text) => modelled(text, option, notes))
        .join();
  }
  if (
    from !== undefined &&
    known['from'] === known['to'] &&
    wanted.via === undefined &&
    notes.length > 0 &&
    given.by !== 'restoring'
  )
    throw new InputError(
      `upgrade: nothing to try, because start and target are both etcd ${known['to']}. ${notes.join(' ')}`,
    );
  return {given: {...given, ...known}, notes};
}

/** One version is the target, or with --to the start. Several are the way. */
function ofKubernetes({kubernetes, from, via, to}: ReleasesGiven, notes: string[]): PathGiven {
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

/** Of members with different images, the oldest one has the whole way before it. */
function startOf(from: string | undefined, configs: readonly MemberConfig[], notes: string[]): string | undefined {
  const images = [...new Set(configs.flatMap(({release}) => release ?? []))].sort((a, b) =>
    compareReleases(releaseOf(a), releaseOf(b)),
  );
  const start = from ?? images[0];
  const others = images.filter((release) => release !== normalizeRelease(start ?? ''));
  if (others.length > 0)
    notes.push(`An image in your configuration has ${others.join(' and ')}; the answer is for members on ${start}.`);
  return start;
}

function modelled(text: string, option: string, notes: string[]): string {
  if (isKubernetesVersion(text))
    throw new InputError(
      `${option} ${text}: that is a version of Kubernetes; for kubeadm's etcd, use --kubernetes ${text.replace(/[+-].*/, '')}`,
    );
  const release = normalizeRelease(text);
  if (parseRelease(release) === undefined || releasesOf(minorOf(release)).length === 0) return release;
  const newest = newestOf(minorOf(release));
  if (!isPlayable(newest) || compareReleases(releaseOf(release), releaseOf(newest)) <= 0) return release;
  notes.push(
    `${release} is newer than this etcdsim, and was simulated as ${newest}: read ${newest} as ${release}. What changed since was not tried.`,
  );
  return newest;
}
