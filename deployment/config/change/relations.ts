// deployment/config/change/relations.ts: which other objects of Kubernetes belong to the object of a member.
import type {Node} from 'yaml';
import {type KubernetesObject, podSpecOf} from '../read-kubernetes.ts';

/** Kustomize appends a hash of the contents to the names of generated ConfigMaps and Secrets. */
export const withoutHash = (text: string): string => text.replace(/-[bcdfghkmt24-9]{10}$/, '');

export const idOf = ({kind, name = ''}: Pick<KubernetesObject, 'kind' | 'name'>): string =>
  `${kind} ${withoutHash(name)}`;

/** By the key that has the name, or an object with it. */
const KINDS: readonly (readonly [key: RegExp, kind: string])[] = [
  [/configMap/i, 'ConfigMap'],
  [/(?<!imagePull)secret/i, 'Secret'],
  [/^claimName$/, 'PersistentVolumeClaim'],
  [/^(?:serviceName|subdomain)$/, 'Service'],
  [/^storageClassName$/, 'StorageClass'],
  [/^class(?:Ref)?$/, 'ClusterClass'],
];

const NAMED = new WeakMap<KubernetesObject, ReadonlySet<string>>();

function namedBy(object: KubernetesObject): ReadonlySet<string> {
  const {tree, node} = object;
  return NAMED.getOrInsertComputed(object, () => {
    const pairs = tree.pairsBelow(node, (key) => key !== 'metadata' && key !== 'status');
    const ids = pairs.flatMap(({key, value}) => {
      const kind = tree.text(value, 'kind') ?? KINDS.find(([pattern]) => pattern.test(key))?.[1];
      const name = tree.text(value, 'name') ?? tree.text(value);
      return kind === undefined || name === undefined ? [] : [idOf({kind, name})];
    });
    return new Set(ids);
  });
}

/** Undefined: it selects no pods. */
function selectorOf({tree, node, kind}: KubernetesObject): Node | undefined {
  if (kind === 'NetworkPolicy') return tree.at(node, 'spec', 'podSelector');
  return kind === 'Service' || kind === 'PodDisruptionBudget' ? tree.at(node, 'spec', 'selector') : undefined;
}

/** An expression is taken to match. */
function selects(object: KubernetesObject, member: KubernetesObject): boolean {
  const selector = selectorOf(object);
  if (selector === undefined || podSpecOf(member) === undefined) return false;
  const wanted = object.kind === 'Service' ? selector : object.tree.at(selector, 'matchLabels');
  const pod = member.kind === 'Pod' ? member.node : member.tree.at(member.node, 'spec', 'template');
  return object.tree
    .pairs(wanted)
    .every(({key, word}) => member.tree.text(pod, 'metadata', 'labels', key) === word.text);
}

/** The member names it, or it names, patches or selects the member. An object without a namespace can be in any. */
export function isRelated(object: KubernetesObject, member: KubernetesObject): boolean {
  if ((object.namespace ?? member.namespace) !== (member.namespace ?? object.namespace)) return false;
  const [id, own] = [idOf(object), idOf(member)];
  return id === own || namedBy(member).has(id) || namedBy(object).has(own) || selects(object, member);
}

/** The labels by which these objects choose pods, also as the source of traffic. */
export function selectingLabels(objects: readonly KubernetesObject[]): Set<string> {
  const labels = objects
    .filter(({kind}) => kind === 'Service' || kind === 'NetworkPolicy')
    .flatMap(({tree, node}) => tree.pairsBelow(tree.at(node, 'spec')))
    .map(({key, word}) => (key === 'key' ? word.text : key));
  return new Set(labels);
}
