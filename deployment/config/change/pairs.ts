// deployment/config/change/pairs.ts: finds each cluster of a change among the clusters before that change.
// Guarantee: a cluster counts as new only if no cluster from before is left that it could be.
import {basename} from 'node:path';
import {type ConfiguredCluster, tiesOf} from '../clusters.ts';

/** `ambiguous`: several clusters have its name, and the files do not show which of them it was. */
export type Predecessor = ConfiguredCluster | 'new' | 'ambiguous';

export interface Pairs {
  readonly predecessors: ReadonlyMap<ConfiguredCluster, Predecessor>;
  readonly removed: readonly ConfiguredCluster[];
}

const contentsOf = ({configs}: ConfiguredCluster): string =>
  JSON.stringify(
    configs.map(({image, release, settings}) => [image?.name, release, settings.map(({name, value}) => [name, value])]),
  );

/** What tells clusters with the same name apart, the most reliable first. The old files can be in another folder. */
const MARKS: readonly ((cluster: ConfiguredCluster) => string)[] = [
  ({origin}) => origin,
  ({configs}) => [...new Set(configs.flatMap(tiesOf))].sort().join(),
  ({origin}) => basename(origin),
];

/** Of clusters with the same label. */
function pairsAmong(after: readonly ConfiguredCluster[], before: readonly ConfiguredCluster[]): Pairs {
  const predecessors = new Map<ConfiguredCluster, Predecessor>();
  const [open, free] = [new Set(after), new Set(before)];
  const pair = (cluster: ConfiguredCluster, old: ConfiguredCluster | undefined): void => {
    if (old === undefined) return;
    predecessors.set(cluster, old);
    open.delete(cluster);
    free.delete(old);
  };
  const pairBy = (markOf: (cluster: ConfiguredCluster) => string): void => {
    const olds = Map.groupBy([...free], markOf);
    for (const [mark, [only, other]] of Map.groupBy([...open], markOf))
      if (only !== undefined && other === undefined && olds.get(mark)?.length === 1) pair(only, olds.get(mark)?.[0]);
  };
  for (const markOf of MARKS) pairBy(markOf);
  // Equal contents come after the order, because a change can give one site what another had before.
  if (open.size !== free.size) pairBy(contentsOf);
  if (open.size === free.size) for (const cluster of [...open]) pair(cluster, [...free][0]);
  for (const cluster of open) predecessors.set(cluster, free.size === 0 ? 'new' : 'ambiguous');
  return {predecessors, removed: open.size === 0 ? [...free] : []};
}

/** An object without a namespace is in the one that kubectl or Helm was given, which can be any. */
function mayBeOneObject(a: ConfiguredCluster, b: ConfiguredCluster): boolean {
  const [first, second] = [a, b].map(({configs}) => configs[0]?.environment);
  const isOpen = first?.namespace === undefined || second?.namespace === undefined;
  return isOpen && first?.template !== undefined && first.template.name === second?.template?.name;
}

export function pairsOf(after: readonly ConfiguredCluster[], before: readonly ConfiguredCluster[]): Pairs {
  const [news, olds] = [Map.groupBy(after, ({label}) => label), Map.groupBy(before, ({label}) => label)];
  const labels = new Set([...news.keys(), ...olds.keys()]);
  const all = [...labels].map((label) => pairsAmong(news.get(label) ?? [], olds.get(label) ?? []));
  const predecessors = new Map(all.flatMap((pairs) => [...pairs.predecessors]));
  const removed = new Set(all.flatMap((pairs) => pairs.removed));
  // A cluster of several workloads has the name of the first one, which a change of their order replaces.
  for (const cluster of after.filter((one) => predecessors.get(one) === 'new')) {
    const ties = new Set(cluster.configs.flatMap(tiesOf));
    const old = [...removed].find(({configs}) => configs.flatMap(tiesOf).some((tie) => ties.has(tie)));
    if (old === undefined) continue;
    predecessors.set(cluster, old);
    removed.delete(old);
  }
  const added = after.filter((one) => predecessors.get(one) === 'new');
  for (const cluster of added) {
    const olds = [...removed].filter((old) => mayBeOneObject(old, cluster));
    const [old] = olds;
    if (old === undefined) continue;
    const isCertain = olds.length === 1 && added.filter((one) => mayBeOneObject(old, one)).length === 1;
    predecessors.set(cluster, isCertain ? old : 'ambiguous');
    if (isCertain) removed.delete(old);
  }
  return {predecessors, removed: [...removed]};
}
