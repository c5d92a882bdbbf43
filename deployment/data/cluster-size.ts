// deployment/data/cluster-size.ts: how many members the user's cluster has, and which input says so.
// Its data and its running members know best, then --members, then the files that start it.
import {counted, listed} from '../../reports/format.ts';
import type {MemberConfig} from '../config/member-config.ts';
import {countingSettings, isOn} from '../config/rules.ts';
import {siteOf} from '../plan/site-of.ts';
import type {UserFlags} from '../steps/flags.ts';
import {PROPERTIES} from '../steps/setting.ts';
import type {ClusterFacts} from './cluster-facts.ts';
import {voterCountOf} from './cluster-facts.ts';

export interface ClusterSize {
  /** The numbers of voters that the cluster can have, the usual one first. */
  readonly counts: readonly number[];
  readonly source: 'cluster' | 'option' | 'config';
  /** Sentences: where the files show the size, and which inputs say something else. */
  readonly notes: readonly string[];
}

interface Claim {
  readonly count: number;
  /** As in `the replicas in etcd.yaml`. */
  readonly origin: string;
  /** The cluster can have more members. */
  readonly isMinimum?: boolean;
}

/** Its names, because a member can have several URLs. Undefined: a variable stands for whole entries. */
function namesIn(list: string): Set<string> | undefined {
  const names = list.split(',').flatMap((entry) => (entry.trim() === '' ? [] : [/^([^=]+)=/.exec(entry.trim())?.[1]]));
  return names.every((name) => name !== undefined) ? new Set(names) : undefined;
}

const settingOf = ({settings}: MemberConfig, name: string): string =>
  countingSettings(settings).findLast((one) => one.name === name)?.value ?? '';

/** Two files can show the same member, such as its manifest and its line of `ps`. */
const distinct = (configs: readonly MemberConfig[]): MemberConfig[] =>
  configs.filter(({name, path}, i) =>
    configs.slice(0, i).every((other) => name === undefined || other.name !== name || other.path === path),
  );

/** Undefined: the file of a single member says nothing about the others. */
function claimOfProcesses(configs: readonly MemberConfig[]): Claim | undefined {
  const own = distinct(configs);
  const count = own.reduce((sum, {replicas = 1}) => sum + replicas, 0);
  const paths = listed([...new Set(own.map(({path}) => path))]);
  if (own.some(({replicas}) => replicas !== undefined)) return {count, origin: `the replicas in ${paths}`};
  if (own[0]?.runner?.kind === 'compose') return {count, origin: `the services in ${paths}`};
  return count > 1 ? {count, origin: `the configurations in ${paths}`} : undefined;
}

/** The longest list, because a member that joins lists all that came before it. */
function claimOfLists(configs: readonly MemberConfig[], flags: UserFlags): Claim | undefined {
  const lists = [
    ...configs.map((config) => ({list: settingOf(config, 'initial-cluster'), place: config.path})),
    {list: flags['initial-cluster'] ?? '', place: '--flags'},
  ];
  return lists
    .map(({list, place}) => ({count: namesIn(list)?.size ?? 0, origin: `--initial-cluster in ${place}`}))
    .filter(({count}) => count > 0)
    .toSorted((a, b) => b.count - a.count)[0];
}

/**
 * kubeadm, k3s and Talos add one member after the other, and never update the file of an earlier one: that of the first
 * lists only itself. The same holds for any member that has joined, or was forced to be a new cluster.
 */
function mayHaveOthers(configs: readonly MemberConfig[], flags: UserFlags): boolean {
  const [only, ...others] = distinct(configs);
  if (configs.some(({runner, unread}) => runner?.kind === 'compose' && unread.some(({key, flag}) => !key && !flag)))
    return true;
  if (others.length > 0 || (only?.replicas ?? 1) > 1) return false;
  const hasOwnSize = only?.runner?.kind === 'stateful-set' || only?.form === 'operator' || only?.form === 'kubeadm';
  if (hasOwnSize && only.replicas !== undefined) return false;
  const {kind} = siteOf({upgrade: {flags}, configs}).manager;
  const findsPeers = (config: MemberConfig): boolean =>
    namesIn(settingOf(config, 'initial-cluster')) === undefined ||
    countingSettings(config.settings).some(({name, value}) => name.startsWith('discovery') && value !== '');
  return (
    kind === 'static-pod' ||
    kind === 'embedded' ||
    only?.form === 'talos' ||
    flags['initial-cluster-state'] === 'existing' ||
    isOn(flags['force-new-cluster'] ?? '') ||
    configs.some(findsPeers)
  );
}

/** The largest comes first: each of the others can be that of a part of the cluster, or of its beginning. */
function claimsOfFiles(configs: readonly MemberConfig[], flags: UserFlags): Claim[] {
  const isMinimum = mayHaveOthers(configs, flags);
  return [claimOfProcesses(configs), claimOfLists(configs, flags)]
    .flatMap((claim) => (claim === undefined || (isMinimum && claim.count === 1) ? [] : [{...claim, isMinimum}]))
    .toSorted((a, b) => b.count - a.count);
}

const textOf = ({count, origin, isMinimum}: Claim): string =>
  `${isMinimum === true ? 'at least ' : ''}${counted(count, 'member')}, according to ${origin}`;

function countsOf({count, isMinimum}: Claim): number[] {
  if (isMinimum !== true) return [count];
  const usual = PROPERTIES.members.map(Number).filter((one) => one >= count);
  return [...new Set(count < 3 ? [...usual, count] : [count, ...usual])];
}

interface SizeInputs {
  readonly facts: ClusterFacts | undefined;
  /** Those of --members. */
  readonly chosen: readonly number[] | undefined;
  readonly configs: readonly MemberConfig[];
  readonly flags: UserFlags;
}

/** Undefined: no input shows it. */
export function clusterSize({facts, chosen, configs, flags}: SizeInputs): ClusterSize | undefined {
  const claims = claimsOfFiles(configs, flags);
  const [first] = claims;
  const against = (counts: readonly number[], others: readonly Claim[], why: string): string[] =>
    others
      .filter(({count, isMinimum}) => !counts.some((one) => (isMinimum === true ? one >= count : one === count)))
      .map((claim) => `The inputs disagree: the cluster has ${textOf(claim)}, but the answer is for ${why}.`);
  const voterCount = voterCountOf(facts);
  if (voterCount > 0 && chosen === undefined) {
    const notes = against([voterCount], claims.slice(0, 1), `the ${voterCount} of its member list`);
    return {counts: [voterCount], source: 'cluster', notes};
  }
  if (chosen !== undefined) {
    const others = voterCount > 0 ? [{count: voterCount, origin: 'its member list'}] : claims.slice(0, 1);
    return {counts: chosen, source: 'option', notes: against(chosen, others, `--members ${chosen.join()}`)};
  }
  if (first === undefined) return undefined;
  const notes = [
    `The cluster has ${textOf(first)}. If that is wrong, add --members.`,
    ...against([first.count], claims, 'the larger number'),
  ];
  return {counts: countsOf(first), source: 'config', notes};
}
