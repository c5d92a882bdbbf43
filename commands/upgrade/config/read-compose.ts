// commands/upgrade/config/read-compose.ts: reads a Compose file. Each service that starts etcd is a member.
import type {Node} from 'yaml';
import {isSeq} from 'yaml';
import {InputError} from '../../../base/input-error.ts';
import {expandedText} from './expand.ts';
import type {ConfigFile, Contents, Surroundings} from './member-config.ts';
import type {Mount} from './mounts.ts';
import {Mounts, mountOf} from './mounts.ts';
import type {MemberReader, NamedFiles} from './named-files.ts';
import {environmentOf} from './read-environment.ts';
import {isEtcdImage, readContainer} from './read-process.ts';
import type {Variable, Word} from './words.ts';
import {assigned, commandsIn} from './words.ts';
import type {Pair, Tree} from './yaml-tree.ts';
import {inShape, treesOf} from './yaml-tree.ts';

const AS_COMPOSE_SEES_IT = 'give the output of `docker compose config`';

/** In the first version of the format, the services are at the top. */
export function servicesIn(tree: Tree): Pair[] {
  const services = tree.at(tree.root, 'services');
  const pairs = tree.pairs(services ?? tree.root);
  return services === undefined ? pairs.filter(({value}) => tree.text(value, 'image') !== undefined) : pairs;
}

export function composeReaders(file: ConfigFile): MemberReader[] {
  const [tree] = treesOf(file, '1.2');
  if (tree === undefined) throw new InputError(`${file.path}: is empty; give a Compose file`);
  // Other services can name files that are not here, and that nobody needs.
  const mayBeEtcd = ({value}: Pair): boolean =>
    ['image', 'command', 'entrypoint', 'extends'].some((key) => /etcd|^\$/.test(sourceOf(tree, tree.at(value, key))));
  return servicesIn(tree)
    .filter(mayBeEtcd)
    .map((service) => (files) => new Service(tree, service, files).read());
}

function sourceOf(tree: Tree, node: Node | undefined): string {
  const span = node && tree.word(node).span;
  return tree.file.text.slice(span?.start ?? 0, span?.end ?? 0).replace(/^["']/, '');
}

class Service {
  private readonly tree: Tree;
  private readonly service: Pair;
  private readonly files: NamedFiles;
  /** Those of the file .env. The shell of the user can have others. */
  private readonly outer: readonly Variable[];

  constructor(tree: Tree, service: Pair, files: NamedFiles) {
    this.tree = tree;
    this.service = service;
    this.files = files;
    const dotEnv = tree.file.text.includes('$') ? files.beside('.env', 'environment') : undefined;
    this.outer = dotEnv === undefined ? [] : environmentOf(dotEnv);
  }

  read(): Contents | undefined {
    const {tree, service, files} = this;
    const imageNode = tree.at(service.value, 'image');
    const image = imageNode && this.interpolated(tree.word(imageNode));
    const volumes = this.volumes();
    const mounts = new Mounts(volumes.map(({mount}) => mount));
    const container = {
      image,
      entrypoint: this.command('entrypoint'),
      args: this.command('command'),
      mountPaths: volumes.map(({word, mount}) => ({...word, text: mount.inside})),
    };
    const extended = tree.wordAt(service.value, 'extends');
    if (extended !== undefined && (image === undefined || isEtcdImage(image.text)))
      throw new InputError(`${extended.path}: line ${extended.line}: extends is not read; ${AS_COMPOSE_SEES_IT}`);
    const contents = readContainer(container, {
      file: tree.file,
      variables: this.variables(files),
      around: mounts.within(files),
    });
    if (contents === undefined) return undefined;
    const override = files.override(tree.file);
    if (override !== undefined)
      files.unread({...service.word, what: `${override} can change this service`, solution: AS_COMPOSE_SEES_IT});
    const workingDir = tree.text(service.value, 'working_dir');
    return {...contents, ...mounts.contents, workingDir, runner: {kind: 'compose', service: service.key}};
  }

  private interpolated<T extends Word>(word: T): T {
    return {...word, text: expandedText(word.text, this.outer, 'compose')};
  }

  private command(key: string): Word[] {
    const {tree, service} = this;
    const words = tree.oneOrMore(service.value, key).map((node) => this.interpolated(tree.word(node)));
    return isSeq(tree.at(service.value, key)) ? words : words.flatMap((word) => commandsIn(word, tree.file).flat());
  }

  private variables(around: Surroundings): Variable[] {
    const {tree, service} = this;
    const inFiles = tree.oneOrMore(service.value, 'env_file').flatMap((node) => {
      const word = this.interpolated(tree.wordAt(node, 'path') ?? tree.word(node));
      return environmentOf(around.require('environment', word.text, word)).map((one) => this.interpolated(one));
    });
    // A name without a value takes that of the user's shell.
    const passed = (word: Word, name: string): Variable => this.interpolated({...word, name, text: `\${${name}}`});
    const inList = tree.items(service.value, 'environment').flatMap((node) => {
      const word = inShape(tree.word(node), 'assignment');
      return word.text.includes('=') ? assigned(this.interpolated(word), tree.file) : [passed(word, word.text)];
    });
    const inObject = tree.pairs(tree.at(service.value, 'environment')).map(({key: name, value, word: given}) => {
      const word = inShape(given, 'pair');
      return tree.text(value) === undefined ? passed(word, name) : {...this.interpolated(word), name, file: tree.file};
    });
    return [...inFiles, ...inList, ...inObject];
  }

  private volumes(): {readonly word: Word; readonly mount: Mount}[] {
    const {tree, service, files} = this;
    const volumes = tree.items(service.value, 'volumes').map((node) => {
      const word = this.interpolated(tree.word(node));
      const [type, source, inside] = ['type', 'source', 'target'].map((key) => tree.text(node, key));
      const long = {inside: inside ?? '', host: type === 'bind' ? source : undefined, isKept: type !== 'tmpfs'};
      return {word, mount: inside === undefined ? mountOf(word.text) : long};
    });
    const configs = tree.items(service.value, 'configs').map((node) => {
      const name = tree.text(node, 'source') ?? tree.text(node) ?? '';
      const config = tree.at(tree.root, 'configs', name);
      const content = tree.wordAt(config, 'content');
      const fileAt = content && (() => files.embed(`${tree.file.path}#${name}`, this.interpolated(content).text));
      const inside = tree.text(node, 'target') ?? `/${name}`;
      return {word: tree.word(node), mount: {inside, host: tree.text(config, 'file'), isKept: true, fileAt}};
    });
    return [...volumes, ...configs];
  }
}
