// deployment/config/clusters.ts: tells the clusters in the user's configurations apart.
// Guarantee: members are in different clusters only if the files show that. Without evidence, they are one cluster.
import {dirname, sep} from 'node:path';
import {labelOf} from './look-alikes.ts';
import type {ConfigForm, MemberConfig, Unexamined} from './member-config.ts';
import {countingSettings} from './rules.ts';

export interface ConfiguredCluster {
  /** No other cluster of the same call has it. */
  readonly name: string;
  /** What its files call it, as in `team-a/store`. Other clusters can have the same one. */
  readonly label: string | undefined;
  /** The file that it is in, or that it came from if files were joined. */
  readonly origin: string;
  /** Empty if it is unexamined. */
  readonly configs: readonly MemberConfig[];
  readonly unexamined?: Unexamined;
}

type Group = readonly MemberConfig[];

function knownValue({settings}: MemberConfig, name: string): string {
  const setting = countingSettings(settings).findLast((one) => one.name === name);
  return setting === undefined || setting.isUnknown === true ? '' : setting.value;
}

/** Each pod has its own loopback addresses, so they do not show that two workloads belong together. */
const LOOPBACK = /\/\/(?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\]):/;

/** The workload or resource whose members are one cluster, whatever their settings are. */
function ownerOf({runner, environment: {template}, form, settings}: MemberConfig): string | undefined {
  if (runner?.kind === 'stateful-set') return `StatefulSet ${runner.name}`;
  // A cluster can consist of one Deployment for each member, but these need a way to find each other.
  const findsPeers = form === 'kubernetes' && settings.some(({name}) => /^(?:initial-cluster$|discovery)/.test(name));
  return template === undefined || findsPeers ? undefined : `${template.kind} ${template.name}`;
}

/** What a member shares with the others of its cluster, and with no other member. Empty: its files do not say. */
export function tiesOf(config: MemberConfig): string[] {
  const {template, clusterName} = config.environment;
  // A member that joins lists all that came before it, so any two members have a URL in common.
  const peerUrls = knownValue(config, 'initial-cluster')
    .split(',')
    .flatMap((entry) => /=\s*(\S+)/.exec(entry)?.[1] ?? [])
    .filter((url) => template === undefined || !LOOPBACK.test(url));
  const domain = knownValue(config, 'discovery-srv');
  return [
    ...peerUrls,
    ...(domain === '' ? [] : [`srv ${knownValue(config, 'discovery-srv-name')} ${domain}`]),
    ...(clusterName === undefined ? [] : [`named ${clusterName}`]),
    ...[ownerOf(config) ?? []].flat(),
  ].map((tie) => `${scopeOf(config, tie)} ${tie}`);
}

/** A short host name means another pod in each namespace. One with the suffix of Kubernetes' services does not. */
const scopeOf = ({environment}: MemberConfig, tie: string): string =>
  /\.svc\b/.test(tie) ? '' : (environment.namespace ?? '');

/** In the order of their first members. */
function tiedGroups(configs: Group): Group[] {
  let groups: {readonly ties: ReadonlySet<string>; readonly members: Group}[] = [];
  for (const config of configs) {
    const own = tiesOf(config);
    const tied = groups.filter(({ties}) => own.some((tie) => ties.has(tie)));
    const joined = {
      ties: new Set([...tied.flatMap(({ties}) => [...ties]), ...own]),
      members: [...tied.flatMap(({members}) => members), config],
    };
    groups = [...groups.filter((group) => !tied.includes(group)), joined];
  }
  return groups.map(({members}) => members);
}

/** They show the settings of a member, whatever starts it. */
const OF_ANY_STARTER: readonly ConfigForm[] = ['command-line', 'environment', 'config-file'];

const starterOf = ({form}: MemberConfig): ConfigForm | undefined => (OF_ANY_STARTER.includes(form) ? undefined : form);

/** A member whose files name no other joins the only cluster of its namespace, or the only one in its folder. */
function withUntied(groups: readonly Group[], untied: Group): Group[] {
  const hasSeveralStarters = new Set(untied.flatMap((config) => starterOf(config) ?? [])).size > 1;
  const homeOf = (config: MemberConfig): Group | string => {
    const {namespace = ''} = config.environment;
    const starter = starterOf(config);
    const fits = (one: MemberConfig): boolean =>
      (one.environment.namespace ?? '') === namespace &&
      [undefined, starter ?? starterOf(one)].includes(starterOf(one));
    const near = groups.filter((group) => group.some(fits));
    const inFolder = near.filter((group) => group.some(({path}) => dirname(path) === dirname(config.path)));
    const [only, other] = near.length > 1 ? inFolder : near;
    return only !== undefined && other === undefined ? only : `${namespace} ${hasSeveralStarters && starter}`;
  };
  const byHome = Map.groupBy(untied, homeOf);
  const alone = [...byHome].flatMap(([home, members]) => (typeof home === 'string' ? [members] : []));
  return [...groups.map((group) => [...group, ...(byHome.get(group) ?? [])]), ...alone];
}

/** kubeadm makes static pods from its ClusterConfiguration, so users give both for their one cluster. */
function withStaticPods(groups: readonly Group[]): readonly Group[] {
  const all = groups.flat();
  const isOfKubeadm = all.every(({form, runner}) => runner === undefined && form !== 'systemd-unit');
  return groups.length === 2 && isOfKubeadm && all.filter(({form}) => form === 'kubeadm').length === 1 ? [all] : groups;
}

/**
 * What no two members of a cluster have in common. Two files of different forms can show one member, such as its
 * manifest and its line of `ps`. Undefined: its file does not say.
 */
function identityOf(config: MemberConfig): string | undefined {
  const {name, form, runner, environment} = config;
  const {template, pod, namespace} = environment;
  if (template !== undefined) return `${template.kind} ${namespace} ${template.name} ${config.entry}`;
  if (runner?.kind === 'stateful-set') return pod && `Pod ${namespace} ${pod} ${config.entry}`;
  if (name !== undefined) return `${form} ${name}`;
  return runner?.kind === 'compose' && tiesOf(config).length === 0 ? `service ${runner.service}` : undefined;
}

function hasMemberTwice(group: Group): boolean {
  const identities = group.flatMap((config) => identityOf(config) ?? []);
  return new Set(identities).size < identities.length;
}

const originOf = ({origin, path}: Pick<MemberConfig, 'origin' | 'path'>): string => origin ?? path;

/** In a file that does not say what it was joined from, a member that is repeated belongs to the next site. */
function splitAtRepeats(group: Group): Group[] {
  const sites: MemberConfig[][] = [];
  for (const config of group) {
    const site = sites.find((members) => !hasMemberTwice([...members, config]));
    if (site === undefined) sites.push([config]);
    else site.push(config);
  }
  return sites;
}

/** Sites that use the same names and URLs are told apart by the highest folders in which no name repeats. */
function withoutRepeatedNames(group: Group, depth = 0): Group[] {
  const segmentsOf = (config: MemberConfig): string[] => originOf(config).split(sep);
  if (!hasMemberTwice(group)) return [group];
  if (group.every((config) => segmentsOf(config).length <= depth)) return splitAtRepeats(group);
  const parts = Map.groupBy(group, (config) => segmentsOf(config)[depth]);
  return [...parts.values()].flatMap((part) => withoutRepeatedNames(part, depth + 1));
}

function commonFolder(paths: readonly string[]): string {
  const [first = '.', ...others] = paths.map((path) => dirname(path));
  const contains = (folder: string): boolean => others.every((one) => `${one}${sep}`.startsWith(`${folder}${sep}`));
  let folder = first;
  while (!contains(folder) && dirname(folder) !== folder) folder = dirname(folder);
  return folder;
}

type Unnamed = Omit<ConfiguredCluster, 'name'>;

function unnamedOf(configs: Group): Unnamed {
  const origins = [...new Set(configs.map(originOf))];
  const [first] = configs as readonly [MemberConfig];
  const {runner, environment} = first;
  const folder = commonFolder(origins);
  const resource = ownerOf(first) === undefined ? environment.clusterName : environment.template?.name;
  return {
    label: labelOf(environment.namespace, runner?.kind === 'stateful-set' ? runner.name : resource),
    origin: origins.length > 1 && dirname(folder) !== folder ? folder : originOf(first),
    configs,
  };
}

/** The better ones first. */
const namesFor = ({label, origin, configs: [first]}: Unnamed): string[] =>
  label === undefined
    ? [...new Set([origin, first === undefined ? origin : originOf(first)])]
    : [label, `${origin}:${label}`];

/** In the order of the configurations, and then all that was not examined. */
export function clustersOf(configs: Group, unexamined: readonly Unexamined[] = []): ConfiguredCluster[] {
  const byTies = Map.groupBy(configs, (config) => tiesOf(config).length > 0);
  const tied = withStaticPods(withUntied(tiedGroups(byTies.get(true) ?? []), byTies.get(false) ?? []));
  const places = new Map(configs.map((config, at) => [config, at]));
  const inOrder = (a: MemberConfig | undefined, b: MemberConfig | undefined): number =>
    ((a && places.get(a)) ?? 0) - ((b && places.get(b)) ?? 0);
  const groups = tied
    .flatMap((group) => withoutRepeatedNames(group.toSorted(inOrder)))
    .sort(([a], [b]) => inOrder(a, b));
  const all: Unnamed[] = [
    ...groups.map(unnamedOf),
    ...unexamined.map((one) => ({label: one.name, origin: originOf(one), configs: [], unexamined: one})),
  ];
  const wishCounts = Map.groupBy(all.flatMap(namesFor), (name) => name);
  const namesakes = Map.groupBy(all, ({label, origin}) => label ?? origin);
  return all.map((cluster) => {
    const common = cluster.label ?? cluster.origin;
    const numbered = (): string => `${common}#${(namesakes.get(common) ?? []).indexOf(cluster) + 1}`;
    return {name: namesFor(cluster).find((one) => wishCounts.get(one)?.length === 1) ?? numbered(), ...cluster};
  });
}
