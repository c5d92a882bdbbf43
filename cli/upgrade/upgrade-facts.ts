// cli/upgrade/upgrade-facts.ts: the options of `upgrade` that describe a cluster. `CLUSTER:VALUE` gives one for that cluster only.
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {ConfiguredCluster} from '../../deployment/config/clusters.ts';
import {repositoryOf} from '../../deployment/config/images.ts';
import {namesFile} from './upgrade-config.ts';

/** By the field in which a command finds the option. */
const OPTIONS = {
  from: '--from',
  was: '--was',
  members: '--members',
  clusterHistory: '--cluster-history',
  use: '--use',
  flags: '--flags',
} as const;

type Field = keyof typeof OPTIONS;
const FIELDS = Object.keys(OPTIONS) as Field[];

export type FactsTyped = {readonly [Name in Field]?: readonly string[]};
export type Facts = {readonly [Name in Field]?: string};

interface Fact {
  readonly field: Field;
  /** Undefined: it is for all clusters. */
  readonly cluster: string | undefined;
  readonly value: string;
}

const REGISTRY = /^[\w-]+(?:\.[\w-]+)+(?::\d+)?\//;

/** `team-a/etcd:3.5.9` can be a cluster with its release, or an image with its tag. */
function isImage(text: string, clusters: readonly ConfiguredCluster[]): boolean {
  const repository = repositoryOf(text.replace(/,.*/, ''));
  const isUsed = clusters.some(({configs}) =>
    configs.some(({image}) => repositoryOf(image?.name ?? '') === repository),
  );
  return (
    isUsed || REGISTRY.test(text) || (clusters.length < 2 && /etcd[^/]*$/.test(repository)) || repository === 'etcd'
  );
}

function factOf(field: Field, text: string, clusters: readonly ConfiguredCluster[]): Fact {
  const names = clusters.map(({name}) => name).filter((name) => text.startsWith(`${name}:`));
  const [longest] = names.sort((a, b) => b.length - a.length);
  const [, prefix] = (field === 'flags' ? /^([^\s-]\S*?):\s*-/ : /^(.*):/).exec(text) ?? [];
  const isRelease = field === 'from' || field === 'was';
  const cluster = longest ?? (isRelease && isImage(text, clusters) ? undefined : prefix);
  const value = cluster === undefined ? text : text.slice(cluster.length + 1);
  if (field === 'flags' && cluster !== undefined && namesFile(value))
    throw new InputError(printable(`--flags ${cluster}:…: give a configuration file with --config`));
  return {field, cluster, value};
}

export class GivenFacts {
  private readonly facts: readonly Fact[];
  private readonly clusters: readonly ConfiguredCluster[];

  constructor(typed: FactsTyped, clusters: readonly ConfiguredCluster[]) {
    this.clusters = clusters;
    this.facts = FIELDS.flatMap((field) => (typed[field] ?? []).map((text) => factOf(field, text, clusters)));
  }

  /** Those that name this cluster, or with undefined those that name none. Of two, the later one counts. */
  of(name: string | undefined): Facts {
    return Object.fromEntries(
      this.facts.filter(({cluster}) => cluster === name).map(({field, value}) => [field, value]),
    );
  }

  /** That is no mistake, because clusters get removed. A value of --flags can be a secret. */
  warnOfUnused(): void {
    for (const {field, cluster} of this.facts)
      if (cluster !== undefined && !this.clusters.some(({name}) => name === cluster))
        console.error(printable(`warning: ${OPTIONS[field]} ${cluster}:…: no cluster has this name`));
  }
}

export function withoutFacts<Typed extends FactsTyped>(typed: Typed): Omit<Typed, Field> {
  return Object.fromEntries(Object.entries(typed).filter(([name]) => !Object.hasOwn(OPTIONS, name))) as Omit<
    Typed,
    Field
  >;
}
