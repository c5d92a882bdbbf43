// deployment/config/change/members.ts: the members of a cluster before and after a change, and the fields of their own files.
import {basename} from 'node:path';
import {flagNamed} from '../../../server-core/release/flags.ts';
import {familyOf} from '../images.ts';
import type {ConfigFile, ConfigForm, ConfigSetting, MemberConfig, Span} from '../member-config.ts';
import {servicesIn} from '../read-compose.ts';
import {type KubernetesObject, objectsIn} from '../read-kubernetes.ts';
import {HIDDEN} from '../secrets.ts';
import {treesOf} from '../yaml-tree.ts';
import {type Field, fieldsOfNode, fieldsOfText} from './fields.ts';

export interface MemberPairs {
  readonly pairs: readonly (readonly [before: MemberConfig, after: MemberConfig])[];
  /** Those that only one side has. */
  readonly others: readonly MemberConfig[];
}

export const nameOfMember = ({environment, runner, name, path}: MemberConfig): string =>
  environment.template?.name ??
  (runner?.kind === 'compose' ? runner.service : undefined) ??
  name ??
  environment.pod ??
  basename(path);

/** By their names, and then by their order. */
export function memberPairs(before: readonly MemberConfig[], after: readonly MemberConfig[]): MemberPairs {
  const [pairs, free, open]: [[MemberConfig, MemberConfig][], MemberConfig[], MemberConfig[]] = [[], [...before], []];
  for (const member of after) {
    const at = free.findIndex((old) => old.form === member.form && nameOfMember(old) === nameOfMember(member));
    const [old] = at < 0 ? [] : free.splice(at, 1);
    if (old === undefined) open.push(member);
    else pairs.push([old, member]);
  }
  if (open.length !== free.length) return {pairs, others: [...free, ...open]};
  return {pairs: [...pairs, ...open.map((member, at) => [free[at] as MemberConfig, member] as const)], others: []};
}

/** Its whole effect shows in its value, so the comparison of settings is enough. */
export const isCompared = ({name, value, source, isUnknown}: ConfigSetting): boolean =>
  flagNamed(name) !== undefined &&
  (!value.includes(HIDDEN) || name === 'initial-cluster-token') &&
  !(isUnknown === true && source === 'variable');

/** Several members can be in one file. */
function takenFrom(file: ConfigFile, cluster: readonly MemberConfig[]): Span[] {
  return cluster
    .filter(({files}) => files.some(({path, text}) => path === file.path && text === file.text))
    .flatMap(({settings, image, replacedImage = image}) => [
      ...settings.filter(isCompared),
      ...(replacedImage === undefined ? [] : [replacedImage]),
    ])
    .flatMap(({path, span}) => (path === file.path && span !== undefined ? [span] : []));
}

const OF_KUBERNETES: readonly ConfigForm[] = ['static-pod', 'kubernetes', 'kubeadm', 'operator'];

/** Undefined: the member is no object of Kubernetes. */
export const objectOf = ({files: [main], objectIndex = 0}: MemberConfig): KubernetesObject | undefined =>
  main !== undefined && OF_KUBERNETES.includes(main.form) ? objectsIn(main)[objectIndex] : undefined;

/** A file or an object that defines a member. */
export interface Part {
  /** The kind of an object, or the form of a file. */
  readonly kind: string;
  readonly name: string;
  /** Equal texts have equal fields. */
  readonly text: string;
  readonly fields: () => Field[];
}

/** Other services define the member only if it names them. Anchors count where they are used. */
function fieldsOfCompose(file: ConfigFile, {runner}: MemberConfig, taken: readonly Span[]): Field[] {
  const [tree] = treesOf(file, '1.2');
  if (tree === undefined) return [];
  const services = servicesIn(tree);
  const own = services.find(({key}) => runner?.kind === 'compose' && key === runner.service);
  const uses = (name: string, ...keys: readonly string[]): boolean =>
    keys.some((key) => tree.source(tree.at(own?.value, key)).includes(name));
  const ofServices = services
    .filter((one) => one === own || uses(one.key, 'volumes_from', 'network_mode'))
    .flatMap(({key, value}) => fieldsOfNode(tree, value, ['services', key], taken));
  const ofSections = ['volumes', 'networks', 'configs', 'secrets'].flatMap((section) =>
    tree
      .pairs(tree.at(tree.root, section))
      .filter(({key}) => key === 'default' || uses(key, section))
      .flatMap(({key, value}) => fieldsOfNode(tree, value, [section, key], taken)),
  );
  // The name of the project is a part of the name of each volume.
  return [
    ...ofServices,
    ...ofSections,
    ...['name', 'include'].flatMap((key) => fieldsOfNode(tree, tree.at(tree.root, key), [key], taken)),
  ];
}

function fieldsOfFile(file: ConfigFile, member: MemberConfig, taken: readonly Span[]): Field[] {
  if (file.form === 'compose') return fieldsOfCompose(file, member, taken);
  const hasKeys = member.settings.some(({source, path}) => source === 'key' && path === file.path);
  if (!hasKeys && file.form !== 'k3s' && file.form !== 'talos') return fieldsOfText(file, taken);
  return treesOf(file).flatMap((tree) => fieldsOfNode(tree, tree.root, [], taken));
}

/** Its own file first. The ConfigMaps and Secrets that it names are related objects, and no parts. */
export function partsOf(member: MemberConfig, cluster: readonly MemberConfig[]): Part[] {
  const {files, image, release} = member;
  // The release is judged, also where a variable or a sidecar has it.
  const general = ({value, ...field}: Field): Field => {
    const withoutImage = image === undefined ? value : value.replaceAll(image.name, 'IMAGE');
    return {...field, value: release === undefined ? withoutImage : withoutImage.replaceAll(release, 'RELEASE')};
  };
  return files.flatMap((file, at): Part[] => {
    const object = at === 0 ? objectOf(member) : undefined;
    if (object === undefined && OF_KUBERNETES.includes(file.form)) return [];
    const fields = (): Field[] => {
      const taken = takenFrom(file, cluster);
      const own =
        object === undefined ? fieldsOfFile(file, member, taken) : fieldsOfNode(object.tree, object.node, [], taken);
      const ofImage = at === 0 && image !== undefined ? [{...image, keys: ['image'], value: familyOf(image.name)}] : [];
      return [...own.map(general), ...ofImage];
    };
    const name = object?.name ?? basename(file.path).replace(/.*#/, '');
    const text = object === undefined || object.tree.hasAliases ? file.text : object.tree.source(object.node);
    return [{kind: object?.kind ?? file.form, name, text: `${image?.name}\n${text}`, fields}];
  });
}
