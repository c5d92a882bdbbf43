// deployment/config/read-kubernetes.ts: reads objects of Kubernetes: a static pod, or a StatefulSet with the
// ConfigMaps and Secrets that it names. Kubernetes: "Define Dependent Environment Variables".
import {dirname, posix} from 'node:path';
import type {Node} from 'yaml';
import {argumentsAt} from './command.ts';
import {expanded, expandedText} from './expand.ts';
import {CONTAINER, LIFECYCLE, noteKeys, POD, STATEFUL_SET} from './known-keys.ts';
import type {ConfigFile, Contents, Runner} from './member-config.ts';
import type {Mount} from './mounts.ts';
import {Mounts} from './mounts.ts';
import type {MemberReader, NamedFiles} from './named-files.ts';
import {readContainer, readSide} from './read-process.ts';
import {CHECK_RESTART} from './side-commands.ts';
import type {Side} from './starter.ts';
import type {Variable, Word} from './words.ts';
import type {Tree} from './yaml-tree.ts';
import {inShape, treesOf} from './yaml-tree.ts';

export interface KubernetesObject {
  readonly tree: Tree;
  readonly node: Node | undefined;
  readonly kind: string;
  readonly name: string | undefined;
  readonly namespace: string | undefined;
}

const INDEXES = new WeakMap<ConfigFile, ReadonlyMap<string, readonly KubernetesObject[]>>();

/**
 * Those that a pod in this namespace can mean. An object without a namespace gets the one that it is applied to.
 * There is an index, because each variable of each container can name an object.
 */
export function objectsNamed(
  file: ConfigFile,
  wanted: Pick<KubernetesObject, 'kind' | 'name'>,
  namespace: string | undefined,
): readonly KubernetesObject[] {
  const keyOf = ({kind, name}: typeof wanted): string => `${kind} ${name}`;
  const index = INDEXES.getOrInsertComputed(file, () => Map.groupBy(objectsIn(file), keyOf));
  const named = index.get(keyOf(wanted)) ?? [];
  const own = named.filter((one) => one.namespace === namespace);
  return own.length > 0 ? own : named.filter((one) => namespace === undefined || one.namespace === undefined);
}

/** A new pod gets a new one of these. */
const OF_THE_POD = /^(?:emptyDir|ephemeral|csi|configMap|secret|projected|downwardAPI|gitRepo|image)$/;

const DOCUMENTS = new WeakMap<ConfigFile, readonly KubernetesObject[]>();

/** All documents, and the items of lists. One that is no object of Kubernetes has the kind ''. */
export function documentsIn(file: ConfigFile): readonly KubernetesObject[] {
  const read = (tree: Tree, node: Node | undefined): KubernetesObject[] => {
    const kind = tree.text(node, 'kind') ?? '';
    if (kind.endsWith('List')) return tree.items(node, 'items').flatMap((item) => read(tree, item));
    const [name, namespace] = ['name', 'namespace'].map((key) => tree.text(node, 'metadata', key));
    return [{tree, node, kind, name, namespace}];
  };
  return DOCUMENTS.getOrInsertComputed(file, () => treesOf(file).flatMap((tree) => read(tree, tree.root)));
}

export const objectsIn = (file: ConfigFile): KubernetesObject[] => documentsIn(file).filter(({kind}) => kind !== '');

/** Undefined: it has no pods that keep running. */
export function podSpecOf({tree, node, kind}: Pick<KubernetesObject, 'tree' | 'node' | 'kind'>): Node | undefined {
  if (kind === 'Pod') return tree.at(node, 'spec');
  const isWorkload = /^(?:StatefulSet|PetSet|Deployment|DaemonSet|ReplicaSet|ReplicationController)$/.test(kind);
  return isWorkload ? tree.at(node, 'spec', 'template', 'spec') : undefined;
}

/** Undefined: a static pod that can be kubeadm's. The commands for that would stop the etcd of Kubernetes itself. */
export function runnerOf(object: KubernetesObject): Runner | undefined {
  const {tree, node, kind, name, namespace} = object;
  const [owner] = tree.items(node, 'metadata', 'ownerReferences');
  const [ownerKind, ownerName] = kind === 'Pod' ? [tree.text(owner, 'kind'), tree.text(owner, 'name')] : [kind, name];
  if (ownerKind === 'StatefulSet' && ownerName !== undefined) return {kind: 'stateful-set', name: ownerName, namespace};
  if (ownerKind !== undefined && ownerKind !== 'Node') return {kind: 'other', what: `a ${ownerKind}`};
  const isStatic =
    (namespace ?? 'kube-system') === 'kube-system' &&
    [undefined, 'etcd', `etcd-${ownerName}`].includes(name) &&
    tree.items(podSpecOf(object), 'volumes').every((volume) => tree.at(volume, 'hostPath') !== undefined);
  return isStatic ? undefined : {kind: 'other', what: 'a Pod'};
}

export const podReaders = (object: KubernetesObject): MemberReader[] =>
  object.tree
    .items(podSpecOf(object), 'containers')
    .map((container) => (files) => new PodContainer(object, container, files).read());

class PodContainer {
  private readonly object: KubernetesObject;
  private readonly tree: Tree;
  private readonly container: Node;
  private readonly files: NamedFiles;

  constructor(object: KubernetesObject, container: Node, files: NamedFiles) {
    this.object = object;
    this.tree = object.tree;
    this.container = container;
    this.files = files;
  }

  private wordsOf(node: Node | undefined, key: string, variables: readonly Variable[]): Word[] {
    const {tree} = this;
    return expanded(
      tree.items(node, key).map((item) => tree.word(item)),
      variables,
      'kubernetes',
    );
  }

  private mounts(): Mounts {
    return new Mounts(this.tree.items(this.container, 'volumeMounts').map((node) => this.mountOf(node)));
  }

  read(): Contents | undefined {
    const {tree, container, files, object} = this;
    const variables = this.variables();
    const [command, args] = [this.wordsOf(container, 'command', variables), this.wordsOf(container, 'args', variables)];
    // Without a shell or a script before etcd, only `$(NAME)` is a variable. `${NAME}` is left for envsubst.
    const isDirect = argumentsAt(command) === 1;
    const passed = <T extends Word>(word: T): T => ({...word, isLiteral: isDirect && !/\$[({]/.test(word.text)});
    const mountNodes = tree.items(container, 'volumeMounts');
    const mounts = this.mounts();
    const given = {
      image: tree.wordAt(container, 'image'),
      entrypoint: command.map(passed),
      args: args.map(passed),
      mountPaths: mountNodes.flatMap((node) => tree.wordAt(node, 'mountPath') ?? []),
      sides: this.sides(),
    };
    const scope = {file: tree.file, variables: variables.map(passed), around: mounts.within(files), isOneOfMany: true};
    const contents = readContainer(given, scope);
    if (contents === undefined) return undefined;
    this.notePod();
    const runner = runnerOf(object);
    // kubeadm's pod has the same paths inside and outside, also in a copy without its volumes.
    const onHost = (path: string): string | undefined =>
      mounts.contents.onHost?.(path) ?? (runner === undefined ? path : undefined);
    const isExcerpt = object.kind === 'Pod' && mountNodes.length === 0;
    const userOf = (owner: Node | undefined): string | undefined => tree.text(owner, 'securityContext', 'runAsUser');
    return {
      ...contents,
      ...(isExcerpt ? {} : mounts.contents),
      runner,
      namespace: runner && object.namespace,
      template: object.kind === 'Pod' ? undefined : {kind: object.kind, name: object.name ?? ''},
      pod: object.kind === 'Pod' ? object.name : undefined,
      replicas: tree.text(object.node, 'spec', 'replicas'),
      onHost,
      workingDir: tree.text(container, 'workingDir'),
      user: userOf(container) ?? userOf(podSpecOf(object)),
    };
  }

  private sides(): Side[] {
    const {tree, container, files} = this;
    const probes = ['livenessProbe', 'readinessProbe', 'startupProbe'].map((key): Side => {
      const request = tree.wordAt(container, key, 'httpGet', 'path');
      // kubelet sends it, so the image needs no program for it.
      const words = request && ['curl', `http://pod${request.text}`].map((text) => ({...request, text}));
      if (words !== undefined) files.runs({key, role: 'probe', words});
      return {key, role: 'probe', words: this.wordsOf(tree.at(container, key, 'exec'), 'command', [])};
    });
    const hooks = LIFECYCLE.used.map((name): Side => {
      const [key, handler] = [`lifecycle.${name}`, tree.at(container, 'lifecycle', name)];
      for (const {word} of tree.pairs(handler).filter((one) => one.key !== 'exec' && one.key !== 'sleep'))
        files.unread({
          ...word,
          key,
          what: `${key} sends a request, which no simulated restart does`,
          solution: CHECK_RESTART,
        });
      return {key, role: 'hook', words: this.wordsOf(tree.at(handler, 'exec'), 'command', [])};
    });
    return [...probes, ...hooks];
  }

  /** All that is around the container of a member. */
  private notePod(): void {
    const {tree, container, files, object} = this;
    const pod = podSpecOf(object);
    noteKeys(CONTAINER, tree.pairs(container), files);
    noteKeys(LIFECYCLE, tree.pairs(tree.at(container, 'lifecycle')), files);
    noteKeys(POD, tree.pairs(pod), files);
    // One that keeps running is a sidecar.
    for (const init of tree.items(pod, 'initContainers').filter((one) => tree.text(one, 'restartPolicy') !== 'Always'))
      new PodContainer(object, init, files).readAsInit();
    if (object.kind !== 'StatefulSet') return;
    noteKeys(STATEFUL_SET, tree.pairs(tree.at(object.node, 'spec')), files);
    const key = 'persistentVolumeClaimRetentionPolicy';
    const policy = tree.wordAt(object.node, 'spec', key, 'whenScaled');
    if (policy?.text === 'Delete') {
      const what = `${key} deletes the volumes when a restore scales the members down`;
      files.unread({...policy, key, what, solution: 'set whenScaled to Retain until the last step is done'});
    }
  }

  private readAsInit(): void {
    const {tree, container, files} = this;
    const [key, variables] = ['initContainers', this.variables()];
    const words = ['command', 'args'].flatMap((field) => this.wordsOf(container, field, variables));
    if (words.length === 0 || words[0]?.text.startsWith('-') === true) {
      const what = `${key} runs the entry point of an image, which no simulated restart does`;
      files.unread({...tree.word(container), key, what, solution: CHECK_RESTART});
    }
    // Its paths need not be those of etcd's container.
    const around = this.mounts().within(files);
    readSide(
      {key, role: 'hook', words},
      {file: tree.file, variables, around: {...around, runs: (one) => around.runs({...one, hasOwnPaths: true})}},
    );
  }

  /** The entries of a ConfigMap or a Secret; with `key`, only that one. Undefined: it is in none of the files. */
  private entriesOf(kind: 'ConfigMap' | 'Secret', name: string, key: string | undefined): Variable[] | undefined {
    const {file} = this.tree;
    // Each site can have a folder with objects of the same names.
    const isFar = ({path}: ConfigFile): number => Number(dirname(path) !== dirname(file.path));
    const [found] = [file, ...this.files.given('kubernetes').toSorted((a, b) => isFar(a) - isFar(b))].flatMap((one) =>
      objectsNamed(one, {kind, name}, this.object.namespace).slice(-1),
    );
    if (found === undefined) return undefined;
    const {tree, node} = found;
    this.files.use(tree.file);
    const entries = ['data', 'stringData'].flatMap((field) =>
      tree.pairs(tree.at(node, field), key).map(({key: name, word}): Variable => {
        const isEncoded = kind === 'Secret' && field === 'data';
        if (!isEncoded) return {...inShape(word, kind === 'Secret' ? undefined : 'pair'), name, file: tree.file};
        return {...word, name, text: Buffer.from(word.text, 'base64').toString(), span: undefined};
      }),
    );
    if (kind === 'Secret') this.files.secrets.push(...entries.map(({text}) => text));
    return entries;
  }

  /** `suffix`: of the field that names it. */
  private referenced(
    node: Node | undefined,
    suffix: string,
  ): {what: string; entries: Variable[] | undefined; key: string | undefined} {
    const {tree} = this;
    const ofMap = tree.at(node, `configMap${suffix}`);
    const reference = ofMap ?? tree.at(node, `secret${suffix}`);
    const kind = ofMap === undefined ? 'Secret' : 'ConfigMap';
    const name = tree.text(reference, 'name') ?? tree.text(reference, 'secretName');
    const key = tree.text(reference, 'key');
    return {
      what: `the ${kind} ${name}`,
      entries: name === undefined ? undefined : this.entriesOf(kind, name, key),
      key,
    };
  }

  private variables(): Variable[] {
    const {tree, container, files} = this;
    const variables = tree.items(container, 'envFrom').flatMap((node) => {
      const {what, entries} = this.referenced(node, 'Ref');
      const solution = 'add it with --config, as `kubectl get -o yaml` prints it';
      if (entries === undefined)
        files.unread({...tree.word(node), what: `${what} can set variables of etcd, and is not here`, solution});
      const prefix = tree.text(node, 'prefix') ?? '';
      return (entries ?? []).map((one) => ({
        ...one,
        name: prefix + one.name,
        span: prefix === '' ? one.span : undefined,
      }));
    });
    for (const node of tree.items(container, 'env')) {
      const name = tree.text(node, 'name') ?? '';
      const from = tree.at(node, 'valueFrom');
      const {entries, key} = this.referenced(from, 'KeyRef');
      const text =
        from === undefined
          ? expandedText(tree.text(node, 'value') ?? '', variables, 'kubernetes')
          : (entries?.findLast((one) => one.name === key)?.text ?? `$(${name})`);
      variables.push({...tree.word(node), name, text, file: tree.file});
    }
    return variables;
  }

  private mountOf(node: Node): Mount {
    const {tree, object, files} = this;
    const volume = tree
      .items(podSpecOf(object), 'volumes')
      .find((one) => tree.text(one, 'name') === tree.text(node, 'name'));
    const [host, subPath = ''] = [tree.text(volume, 'hostPath', 'path'), tree.text(node, 'subPath')];
    const fileAt = (below: string): ConfigFile | undefined => {
      const path = subPath || below;
      const items = ['configMap', 'secret'].flatMap((field) => tree.items(volume, field, 'items'));
      const key =
        tree.text(
          items.find((item) => tree.text(item, 'path') === path),
          'key',
        ) ?? path;
      const entry = this.referenced(volume, '').entries?.findLast(({name}) => name === key);
      return entry && files.embed(`${entry.path}#${key}`, entry.text);
    };
    return {
      inside: tree.text(node, 'mountPath') ?? '',
      host: host === undefined ? undefined : `${host}/${subPath}`.replace(/\/$/, ''),
      volume: posix.join(
        tree.text(volume, 'persistentVolumeClaim', 'claimName') ?? tree.text(node, 'name') ?? '',
        tree.text(node, 'subPathExpr') ?? subPath,
      ),
      isKept: !tree.pairs(volume).some(({key}) => OF_THE_POD.test(key)),
      fileAt,
    };
  }
}
