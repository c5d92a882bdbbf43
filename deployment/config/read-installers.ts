// deployment/config/read-installers.ts: reads what Talos, kubeadm, Cluster API and the operators of etcd pass on to etcd.
import type {Node} from 'yaml';
import {InputError} from '../../base/input-error.ts';
import {flagNamed} from '../../server-core/release/flags.ts';
import {flagsIn, variablesIn} from './command.ts';
import type {ConfigFile, ConfigSetting, Contents, Surroundings} from './member-config.ts';
import {placeOf} from './member-config.ts';
import type {MemberReader} from './named-files.ts';
import type {KubernetesObject} from './read-kubernetes.ts';
import type {Word} from './words.ts';
import type {Tree} from './yaml-tree.ts';
import {treesOf} from './yaml-tree.ts';

/** A patch has only the part that it changes. */
export const isOfTalos = (tree: Tree): boolean =>
  tree.at(tree.root, 'cluster', 'etcd') !== undefined ||
  (tree.text(tree.root, 'version') === 'v1alpha1' && tree.at(tree.root, 'machine') !== undefined);

const READERS: Readonly<Record<string, (object: KubernetesObject, around: Surroundings) => Contents>> = {
  ClusterConfiguration: readClusterConfiguration,
  KubeadmControlPlane: readControlPlane,
  EtcdCluster: readEtcdCluster,
  Cluster: readTopology,
};

/** Many operators have a kind Cluster. Without a topology, that of Cluster API only names its control plane. */
export const isOfInstaller = ({tree, node, kind}: KubernetesObject): boolean =>
  kind === 'Cluster'
    ? tree.text(node, 'apiVersion')?.startsWith('cluster.x-k8s.io/') === true &&
      tree.at(node, 'spec', 'topology') !== undefined
    : Object.hasOwn(READERS, kind);

/** Undefined: no installer reads it. */
export function installerReader(object: KubernetesObject): MemberReader | undefined {
  const read = isOfInstaller(object) ? READERS[object.kind] : undefined;
  return read && ((files) => read(object, files));
}

/** An object, or from kubeadm's v1beta4 on a list of names and values. No diff changes them, because the installer writes the member's file. */
function entriesOf(tree: Tree, node: Node | undefined): (Word & {readonly name: string})[] {
  const ofObject = tree.pairs(node).map(({key, value, word}) => {
    const items = tree.items(value).map((item) => tree.text(item));
    return {...word, name: key, text: tree.text(value) ?? items.join()};
  });
  const ofList = tree
    .items(node)
    .map((item) => ({...tree.word(item), name: tree.text(item, 'name') ?? '', text: tree.text(item, 'value') ?? '$'}));
  return [...ofObject, ...ofList].map((entry) => ({...entry, span: undefined}));
}

/** A switch can have an empty value. */
const asFlag = ({name, ...word}: Word & {readonly name: string}): Word => ({
  ...word,
  text: word.text === '' && flagNamed(name)?.kind === 'bool' ? `--${name}` : `--${name}=${word.text}`,
});

const flagsOf = (tree: Tree, etcd: Node | undefined, around: Surroundings): ConfigSetting[] =>
  flagsIn(entriesOf(tree, tree.at(etcd, 'extraArgs')).map(asFlag), around);

export function readTalos(file: ConfigFile, around: Surroundings): Contents | undefined {
  const tree = treesOf(file).find(isOfTalos);
  if (tree === undefined) return undefined;
  const etcd = tree.at(tree.root, 'cluster', 'etcd');
  const type = tree.wordAt(tree.root, 'machine', 'type');
  if (type?.text === 'worker')
    throw new InputError(`${placeOf(type)}: a worker of Talos runs no etcd; give the file of a control plane node`);
  const runner = {kind: 'other', what: 'a service of Talos'} as const;
  const clusterName = tree.text(tree.root, 'cluster', 'clusterName');
  return {settings: flagsOf(tree, etcd, around), release: tree.text(etcd, 'image'), runner, clusterName};
}

/** `configuration`: a ClusterConfiguration. `kubernetes`: the version that chooses the image if no tag is given. */
function readKubeadm(
  tree: Tree,
  configuration: Node | undefined,
  kubernetes: string | undefined,
  around: Surroundings,
): Contents {
  const external = tree.wordAt(configuration, 'etcd', 'external');
  if (external !== undefined)
    throw new InputError(`${placeOf(external)}: kubeadm does not start this etcd; give the unit or the pod that does`);
  const etcd = tree.at(configuration, 'etcd', 'local');
  const settings = [...variablesIn(entriesOf(tree, tree.at(etcd, 'extraEnvs'))), ...flagsOf(tree, etcd, around)];
  const release = tree.text(etcd, 'imageTag') || undefined;
  return {settings, release, kubernetes: release === undefined ? kubernetes : undefined, kubeadm: kubernetes};
}

function readClusterConfiguration({tree, node, kind}: KubernetesObject, around: Surroundings): Contents {
  const template = {kind, name: tree.text(node, 'clusterName') || kind};
  return {...readKubeadm(tree, node, tree.text(node, 'kubernetesVersion'), around), template};
}

/** Cluster API: KubeadmControlPlaneSpec. Each of its machines has one member. */
function readControlPlane(
  {tree, node, kind, name = kind, namespace}: KubernetesObject,
  around: Surroundings,
): Contents {
  const spec = tree.at(node, 'spec');
  const configuration = tree.at(spec, 'kubeadmConfigSpec', 'clusterConfiguration');
  return {
    ...readKubeadm(tree, configuration, tree.text(spec, 'version'), around),
    replicas: tree.text(spec, 'replicas'),
    runner: {kind: 'other', what: 'a control plane of Cluster API'},
    namespace,
    template: {kind, name},
  };
}

/** Cluster API: Topology. Its ClusterClass makes a control plane from a template, with patches that are programs. */
function readTopology({tree, node, kind, name = kind, namespace}: KubernetesObject, around: Surroundings): Contents {
  const topology = tree.at(node, 'spec', 'topology');
  around.unread({
    ...tree.word(topology as Node),
    key: 'topology',
    what: 'the ClusterClass of this topology can give etcd settings or another image',
    solution: 'give the KubeadmControlPlane that is made of it',
  });
  return {
    ...readKubeadm(tree, undefined, tree.text(topology, 'version'), around),
    replicas: tree.text(topology, 'controlPlane', 'replicas'),
    runner: {kind: 'other', what: 'a control plane of Cluster API'},
    namespace,
    template: {kind, name},
  };
}

/** etcd-io's operator also takes a flag and its value with a space between them, and as two items. */
function etcdOptionsOf(tree: Tree, spec: Node | undefined): Word[] {
  const words: Word[] = [];
  for (const item of tree.items(spec, 'etcdOptions')) {
    const text = (tree.text(item) ?? '').trim().replace(/^(--?[\w.-]+)\s+/, '$1=');
    const flag = !text.startsWith('--') && /^--?[\w.-]+$/.test(words.at(-1)?.text ?? '') ? words.pop() : undefined;
    words.push(
      flag === undefined ? {...tree.word(item), text, span: undefined} : {...flag, text: `${flag.text}=${text}`},
    );
  }
  return words;
}

/**
 * Several operators have this kind. Their EtcdClusterSpec has `version`, and `size` or `replicas`. Settings are in
 * `etcdOptions` (etcd-io), `pod.etcdEnv` (CoreOS), and `options`, `extraArgs` or `podTemplate` (Ænix and Cozystack).
 */
function readEtcdCluster({tree, node, kind, name = kind, namespace}: KubernetesObject, around: Surroundings): Contents {
  const spec = tree.at(node, 'spec');
  const notRead = (word: Word, key: string): void =>
    around.unread({...word, what: `${key} can give etcd settings`, solution: 'give the pods that the operator makes'});
  const options = entriesOf(tree, tree.at(spec, 'options')).flatMap((option) => {
    const flag = option.name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (flagNamed(flag) !== undefined) return asFlag({...option, name: flag});
    notRead(option, `options.${option.name}`);
    return [];
  });
  const container = tree
    .pairsBelow(spec)
    .flatMap(({key, value}) => (key === 'containers' ? tree.items(value) : []))
    .find((one) => tree.text(one, 'name') === 'etcd');
  for (const {key, word} of tree.pairs(container))
    if (/^(?:command|args|env|envFrom)$/.test(key)) notRead(word, `${key} of the container etcd`);
  return {
    settings: [
      ...variablesIn(entriesOf(tree, tree.at(spec, 'pod', 'etcdEnv'))),
      ...flagsIn([...options, ...etcdOptionsOf(tree, spec)], around),
      ...flagsOf(tree, spec, around),
    ],
    release: tree.text(container, 'image') ?? tree.text(spec, 'version'),
    replicas: tree.text(spec, 'size') ?? tree.text(spec, 'replicas'),
    runner: {kind: 'other', what: 'a cluster of an operator'},
    namespace,
    template: {kind, name},
  };
}
