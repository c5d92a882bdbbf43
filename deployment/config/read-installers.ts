// deployment/config/read-installers.ts: reads the arguments that Talos and kubeadm pass on to etcd.
import type {Node} from 'yaml';
import {InputError} from '../../base/input-error.ts';
import {flagsIn, variablesIn} from './command.ts';
import type {ConfigFile, ConfigSetting, Contents, Surroundings} from './member-config.ts';
import {placeOf} from './member-config.ts';
import type {Word} from './words.ts';
import type {Tree} from './yaml-tree.ts';
import {treesOf} from './yaml-tree.ts';

/** A patch has only the part that it changes. */
const isOfTalos = (tree: Tree): boolean =>
  tree.at(tree.root, 'cluster', 'etcd') !== undefined ||
  (tree.text(tree.root, 'version') === 'v1alpha1' && tree.at(tree.root, 'machine') !== undefined);

const isOfKubeadm = (tree: Tree): boolean => tree.text(tree.root, 'kind') === 'ClusterConfiguration';

export function installerOf(file: ConfigFile): 'talos' | 'kubeadm' | undefined {
  const trees = treesOf(file);
  return trees.some(isOfKubeadm) ? 'kubeadm' : trees.some(isOfTalos) ? 'talos' : undefined;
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

const flagsOf = (tree: Tree, etcd: Node | undefined, around: Surroundings): ConfigSetting[] =>
  flagsIn(
    entriesOf(tree, tree.at(etcd, 'extraArgs')).map(({name, ...word}) => ({...word, text: `--${name}=${word.text}`})),
    around,
  );

export function readTalos(file: ConfigFile, around: Surroundings): Contents | undefined {
  const tree = treesOf(file).find(isOfTalos);
  if (tree === undefined) return undefined;
  const etcd = tree.at(tree.root, 'cluster', 'etcd');
  const type = tree.wordAt(tree.root, 'machine', 'type');
  if (type?.text === 'worker')
    throw new InputError(`${placeOf(type)}: a worker of Talos runs no etcd; give the file of a control plane node`);
  const runner = {kind: 'other', what: 'a service of Talos'} as const;
  return {settings: flagsOf(tree, etcd, around), release: tree.text(etcd, 'image'), runner};
}

export function readKubeadm(file: ConfigFile, around: Surroundings): Contents | undefined {
  const tree = treesOf(file).find(isOfKubeadm);
  if (tree === undefined) return undefined;
  const external = tree.wordAt(tree.root, 'etcd', 'external');
  if (external !== undefined)
    throw new InputError(`${placeOf(external)}: kubeadm does not start this etcd; give the unit or the pod that does`);
  const etcd = tree.at(tree.root, 'etcd', 'local');
  const variables = variablesIn(entriesOf(tree, tree.at(etcd, 'extraEnvs')));
  return {settings: [...variables, ...flagsOf(tree, etcd, around)], release: tree.text(etcd, 'imageTag')};
}
