// deployment/config/clusters.ts: tells the clusters in the user's configurations apart.
// Guarantee: members are in different clusters only if the files show that. Without evidence, they are one cluster.
import {dirname, sep} from 'node:path';
import {groupBy} from '../../base/group-by.ts';
import type {MemberConfig} from './member-config.ts';
import {countingSettings} from './rules.ts';

export interface ConfiguredCluster {
  /** No other cluster of the same call has it. */
  readonly name: string;
  readonly configs: readonly MemberConfig[];
}

type Group = readonly MemberConfig[];

function knownValue({settings}: MemberConfig, name: string): string {
  const setting = countingSettings(settings).findLast((one) => one.name === name);
  return setting === undefined || setting.isUnknown === true ? '' : setting.value;
}

/** What a member shares with the others of its cluster, and with no other member. Empty: its files do not say. */
function tiesOf(config: MemberConfig): string[] {
  const {runner} = config;
  // A member that joins lists all that came before it, so any two members have a URL in common.
  const peerUrls = knownValue(config, 'initial-cluster')
    .split(',')
    .flatMap((entry) => /=\s*(\S+)/.exec(entry)?.[1] ?? []);
  const domain = knownValue(config, 'discovery-srv');
  return [
    ...peerUrls,
    ...(domain === '' ? [] : [`srv ${knownValue(config, 'discovery-srv-name')} ${domain}`]),
    ...(runner?.kind === 'stateful-set' ? [`set ${runner.name}`] : []),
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

/** A member whose files name no other joins the only cluster of its namespace, or the only one in its folder. */
function withUntied(groups: readonly Group[], untied: Group): Group[] {
  const homeOf = (config: MemberConfig): Group | string => {
    const {namespace = ''} = config.environment;
    const near = groups.filter((group) => group.some(({environment}) => (environment.namespace ?? '') === namespace));
    const inFolder = near.filter((group) => group.some(({path}) => dirname(path) === dirname(config.path)));
    const [only, other] = near.length > 1 ? inFolder : near;
    return only !== undefined && other === undefined ? only : namespace;
  };
  const byHome = groupBy(untied, homeOf);
  const alone = [...byHome].flatMap(([home, members]) => (typeof home === 'string' ? [members] : []));
  return [...groups.map((group) => [...group, ...(byHome.get(group) ?? [])]), ...alone];
}

/** Two files of different forms can show one member, such as its manifest and its line of `ps`. */
function hasMemberTwice(group: Group): boolean {
  const keys = group.flatMap(({name, form, runner, environment}) => {
    if (runner?.kind !== 'stateful-set') return name === undefined ? [] : [`${form} ${name}`];
    return environment.isTemplate === true ? [`set ${environment.namespace} ${runner.name}`] : [];
  });
  return new Set(keys).size < keys.length;
}

/** Sites that use the same names and URLs are told apart by the highest folders in which no name repeats. */
function withoutRepeatedNames(group: Group, depth = 0): Group[] {
  const segmentsOf = ({path}: MemberConfig): string[] => path.split(sep);
  if (!hasMemberTwice(group) || group.every((config) => segmentsOf(config).length <= depth)) return [group];
  const parts = groupBy(group, (config) => segmentsOf(config)[depth]);
  return [...parts.values()].flatMap((part) => withoutRepeatedNames(part, depth + 1));
}

function commonFolder(paths: readonly string[]): string {
  const [first = '.', ...others] = paths.map((path) => dirname(path));
  const contains = (folder: string): boolean => others.every((one) => `${one}${sep}`.startsWith(`${folder}${sep}`));
  let folder = first;
  while (!contains(folder) && dirname(folder) !== folder) folder = dirname(folder);
  return folder;
}

/** The better ones first. */
function namesFor(group: Group): string[] {
  const paths = [...new Set(group.map(({path}) => path))];
  const [{runner, environment, path}] = group as readonly [MemberConfig];
  const folder = commonFolder(paths);
  const workload = runner?.kind === 'stateful-set' ? [runner.name] : [];
  const inCluster = [environment.namespace ?? [], workload].flat().join('/');
  return [
    ...(inCluster === '' ? [] : [inCluster, `${path}:${inCluster}`]),
    ...(paths.length > 1 && dirname(folder) !== folder ? [folder] : []),
    path,
  ];
}

/** In the order of the configurations. */
export function clustersOf(configs: Group): ConfiguredCluster[] {
  const byTies = groupBy(configs, (config) => tiesOf(config).length > 0);
  const tied = withUntied(tiedGroups(byTies.get(true) ?? []), byTies.get(false) ?? []);
  const places = new Map(configs.map((config, at) => [config, at]));
  const inOrder = (a: MemberConfig | undefined, b: MemberConfig | undefined): number =>
    ((a && places.get(a)) ?? 0) - ((b && places.get(b)) ?? 0);
  const groups = tied
    .flatMap((group) => withoutRepeatedNames(group.toSorted(inOrder)))
    .sort(([a], [b]) => inOrder(a, b));
  const wishes = groups.map(namesFor);
  const wishCounts = groupBy(wishes.flat(), (name) => name);
  return groups.map((group, at) => {
    const own = wishes[at] ?? [];
    const name = own.find((one) => wishCounts.get(one)?.length === 1) ?? `${own.at(-1)}#${at + 1}`;
    return {name, configs: group};
  });
}
