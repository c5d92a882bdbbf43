// deployment/config/look-alikes.ts: finds what looks like etcd in a document, and was not read as a member.
// A wrong guess costs the user one --accept, but a cluster that is missed passes the gate unseen. So a hint is enough.
import type {Node} from 'yaml';
import {isMap, isSeq} from 'yaml';
import type {Document} from './documents.ts';
import {repositoryOf} from './images.ts';
import {type MemberConfig, placeOf, type Unexamined} from './member-config.ts';
import {servicesIn} from './read-compose.ts';
import {type KubernetesObject, podSpecOf} from './read-kubernetes.ts';
import type {Tree} from './yaml-tree.ts';

/** Only a server has these, as flags, keys or variables. kube-apiserver and other clients have none of them. */
const OF_MEMBER =
  /(?<![\w-])(?:--?|ETCD_)?(?:initial.cluster|(?:listen|initial.advertise).peer.urls|(?:listen|advertise).client.urls)\b|\bETCD_DATA_DIR\b/i;
const PROXY = /\bgrpc-proxy\b|\bgateway\W+start\b/;
/** Words in the names of programs and resources that work with a cluster, and are none. */
const AROUND_ETCD =
  /ctl|utl|keeper|backup|restore|snapshot|defrag|operator|browser|druid|exporter|metrics|proxy|client|task|member|peer|user|role/i;
const OTHER_COMMAND = /\b(?:etcd[cu]tl|sleep|tail)\b/;

/** They run nothing for long. A CustomResourceDefinition only describes keys. */
const NO_SERVERS = /^(?:Job|CronJob|CustomResourceDefinition|Secret|Service|Endpoints)$/;
const NO_SETTINGS = /^(?:metadata|labels|annotations|matchLabels|selector|nodeSelector|status)$/;
/** Of a key `etcd` that only says how to reach a cluster. */
const OF_CLIENT = /^(?:endpoints?|address(?:es)?|hosts?|servers|urls?)$/i;

const GIVE_WORKLOAD = 'give the pods that run etcd, as `kubectl get -o yaml` prints them';

const namesEtcd = (name = ''): boolean => /etcd/i.test(name) && !AROUND_ETCD.test(name);
const lastPartOf = (name = ''): string => name.replace(/.*\//, '');

interface Program {
  /** A container, or a service of Compose. */
  readonly node: Node | undefined;
  readonly name: string | undefined;
  /** The text of the ConfigMaps that it can read. */
  readonly settings?: string;
  /** Its workload is a StatefulSet. */
  readonly keepsData?: boolean;
}

const commandOf = (tree: Tree, node: Node | undefined): string =>
  ['entrypoint', 'command', 'args'].map((key) => tree.source(tree.at(node, key))).join(' ');

function mayBeMember(tree: Tree, {node, name, settings = '', keepsData = false}: Program): boolean {
  const textOf = (...keys: readonly string[]): string => keys.map((key) => tree.source(tree.at(node, key))).join(' ');
  const [command, ports] = [commandOf(tree, node), textOf('ports', 'expose')];
  const image = lastPartOf(repositoryOf(tree.text(node, 'image') ?? ''));
  if (PROXY.test(command)) return false;
  if (OF_MEMBER.test(`${command} ${textOf('env', 'environment')} ${settings}`) || /\b2380\b/.test(ports)) return true;
  const hasHint = namesEtcd(image) || namesEtcd(name) || (keepsData && /\b2379\b/.test(ports));
  return hasHint && !OTHER_COMMAND.test(command) && !AROUND_ETCD.test(image);
}

/** `readCount`: the members that were read from its containers. */
function reasonOfPods({tree, node, kind, name}: KubernetesObject, {named}: Document, readCount: number) {
  const lists = tree
    .pairsBelow(node, (key) => !NO_SETTINGS.test(key))
    .filter(({key}) => /^(?:initC|c)ontainers$/.test(key));
  // An init container that keeps running is a sidecar.
  const containers = lists.flatMap(({key, value}) =>
    tree.items(value).filter((one) => key === 'containers' || tree.text(one, 'restartPolicy') === 'Always'),
  );
  const settings = named.map((one) => one.tree.source(one.tree.at(one.node, 'data'))).join('\n');
  const keepsData = kind === 'StatefulSet';
  const isHinted = (one: Node): boolean =>
    mayBeMember(tree, {node: one, name: tree.text(one, 'name'), settings, keepsData});
  // The sidecars of a member share its variables and its image, so only their flags count.
  const hasFlags = (one: Node): boolean => /--listen-peer-urls/.test(commandOf(tree, one));
  const found = containers.filter(readCount > 0 ? hasFlags : isHinted);
  const isNamed = keepsData && namesEtcd(name) && containers.some((one) => mayBeMember(tree, {node: one, name}));
  if (found.length <= readCount && !(isNamed && readCount === 0)) return undefined;
  const container = tree.text(found.at(-1) ?? containers[0], 'name');
  return `${container === undefined ? 'a container' : `the container ${container}`} of this ${kind} looks like etcd, but etcdsim does not see how it starts etcd; ${
    podSpecOf({tree, node, kind}) === undefined ? GIVE_WORKLOAD : 'let its command name the program etcd'
  }`;
}

/** Operators, installers and charts make the pods from such an object. */
function describesCluster({tree, node, kind}: KubernetesObject): boolean {
  if (kind === 'ConfigMap') return tree.at(node, 'data', 'ClusterConfiguration') !== undefined;
  const group = tree.text(node, 'apiVersion') ?? '';
  const isControlPlane = group.startsWith('controlplane.cluster.x-k8s.io/') && !kind.includes('Managed');
  const isOfOperator = group.includes('etcd') && !AROUND_ETCD.test(kind);
  if (namesEtcd(kind) || isOfOperator || isControlPlane) return true;
  const isOff = (value: Node | undefined): boolean => tree.text(value, 'enabled') === 'false';
  const isOfClient = (value: Node | undefined): boolean => tree.pairs(value).some(({key}) => OF_CLIENT.test(key));
  return tree
    .pairsBelow(node, (key) => !NO_SETTINGS.test(key))
    .some(({key, value, word}) => {
      if (/^(?:chart|repository)$/.test(key)) return namesEtcd(lastPartOf(word.text));
      const hasSettings = (isMap(value) || isSeq(value)) && !isOff(value) && !isOfClient(value);
      return /^etcd(?:Clusters?)?$/.test(key) && hasSettings;
    });
}

function reasonOfObject(object: KubernetesObject, document: Document, readCount: number): string | undefined {
  const {tree, node, kind} = object;
  if (NO_SERVERS.test(kind)) return undefined;
  const ofPods =
    podSpecOf(object) === undefined && readCount > 0 ? undefined : reasonOfPods(object, document, readCount);
  if (ofPods !== undefined || readCount > 0 || podSpecOf(object) !== undefined) return ofPods;
  if (kind === '' && document.file === undefined && OF_MEMBER.test(tree.source(node)))
    return 'this document has settings of etcd in a form that etcdsim does not read; give the file that starts etcd';
  if (!describesCluster(object)) return undefined;
  return `etcdsim does not read this ${kind || 'document'}, which seems to describe a cluster of etcd; ${GIVE_WORKLOAD}`;
}

/** As in `team-a/store`. */
export const labelOf = (namespace: string | undefined, name: string | undefined): string | undefined =>
  [namespace, name].filter(Boolean).join('/') || undefined;

/** `members`: those that were read from the document. */
export function lookAlikesIn(document: Document, members: readonly MemberConfig[]): Unexamined[] {
  const {object, origin, file} = document;
  if (object?.node === undefined) return [];
  const {tree, node} = object;
  const at = (
    {path, line}: Pick<Unexamined, 'path' | 'line'>,
    name: string | undefined,
    reason: string,
  ): Unexamined => ({
    ...{path, line, origin, name},
    reason: `${placeOf({path, line})}: ${reason}`,
  });
  if (file?.form === 'compose') {
    const read = members.map(({runner}) => (runner?.kind === 'compose' ? runner.service : undefined));
    const reason =
      'this service looks like etcd, but etcdsim does not see how it starts etcd; let its command name the program etcd';
    return servicesIn(tree)
      .filter(({key, value}) => !read.includes(key) && tree.at(value, 'extends') === undefined)
      .filter(({key, value}) => mayBeMember(tree, {node: value, name: key}))
      .map(({key, word}) => at(word, key, reason));
  }
  const reason = reasonOfObject(object, document, members.length);
  return reason === undefined ? [] : [at(tree.word(node), labelOf(object.namespace, object.name), reason)];
}
