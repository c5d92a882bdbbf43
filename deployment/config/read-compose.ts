// deployment/config/read-compose.ts: reads a Compose file. Each service that starts etcd is a member.
import type {Node} from 'yaml';
import {isSeq} from 'yaml';
import {InputError} from '../../base/input-error.ts';
import {expandedText} from './expand.ts';
import {COMPOSE_FILE, COMPOSE_SERVICE, COMPOSE_SERVICE_1, noteKeys} from './known-keys.ts';
import type {ConfigFile, Contents} from './member-config.ts';
import {placeOf} from './member-config.ts';
import type {Mount} from './mounts.ts';
import {Mounts, mountOf, OF_OTHER_CONTAINER, tmpfsOf} from './mounts.ts';
import type {MemberReader, NamedFiles} from './named-files.ts';
import {environmentOf} from './read-environment.ts';
import {readContainer} from './read-process.ts';
import type {Side} from './starter.ts';
import {inShell} from './starter.ts';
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
    ['image', 'command', 'entrypoint'].some((key) => /etcd|^["']?\$/.test(tree.source(tree.at(value, key))));
  const services = servicesIn(tree).filter((one) => mayBeEtcd(one) && tree.at(one.value, 'extends') === undefined);
  const others = otherSourcesIn(tree);
  const [other] = others;
  if (services.length === 0 && other !== undefined)
    throw new InputError(`${placeOf(other)}: ${other.text} is not read; ${AS_COMPOSE_SEES_IT}`);
  return services.map((service) => (files) => new Service(tree, service, files).read(others));
}

/** The keys through which Compose can get more members. The text of each word is its key. */
function otherSourcesIn(tree: Tree): Word[] {
  const mayBeMember = ({value}: Pair): boolean => /etcd|^\$|^$/.test(tree.text(value, 'image') ?? '');
  const keysOf = (node: Node | undefined, wanted: string): Word[] =>
    tree.pairs(node).flatMap(({key, word}) => (key === wanted ? [{...word, text: key}] : []));
  const extending = servicesIn(tree)
    .filter(mayBeMember)
    .flatMap(({value}) => keysOf(value, 'extends'));
  return [...keysOf(tree.root, 'include'), ...extending];
}

/** Each can use those before it, but the variables of the project come first. compose-go: dotenv.expandVariables. */
function interpolatedInOrder(variables: readonly Variable[], outer: readonly Variable[]): Variable[] {
  const done: Variable[] = [];
  for (const one of variables)
    done.push(one.isLiteral === true ? one : {...one, text: expandedText(one.text, [...done, ...outer], 'compose')});
  return done;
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
    const dotEnv = files.beside('.env', 'environment');
    this.outer = dotEnv === undefined ? [] : interpolatedInOrder(environmentOf(dotEnv, 'compose'), []);
  }

  /** `others`: see otherSourcesIn(). */
  read(others: readonly Word[]): Contents | undefined {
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
      sides: this.sides(),
    };
    const around = mounts.within(files);
    const contents = readContainer(container, {
      file: tree.file,
      variables: this.variables(),
      around,
      isOneOfMany: true,
    });
    if (contents === undefined) return undefined;
    this.noteUnresolved(others);
    const [workingDir, user] = ['working_dir', 'user'].map((key) => tree.text(service.value, key));
    const replicas = tree.text(service.value, 'deploy', 'replicas') ?? tree.text(service.value, 'scale');
    const runner = {kind: 'compose', service: service.key} as const;
    return {...contents, ...mounts.contents, workingDir, user, replicas, runner};
  }

  private noteUnresolved(others: readonly Word[]): void {
    const {tree, service, files} = this;
    const override = files.override(tree.file);
    const selecting = this.outer.filter(({name}) => name === 'COMPOSE_FILE' || name === 'COMPOSE_ENV_FILES');
    const unresolved = [
      ...others.map((word) => ({...word, what: `${word.text} can add members`})),
      ...selecting.map((one) => ({...one, what: `${one.name} selects other files`})),
      ...(override === undefined ? [] : [{...service.word, what: `${override} can change this service`}]),
    ];
    for (const one of unresolved) files.unread({...one, solution: AS_COMPOSE_SEES_IT});
    const isFirstFormat = tree.at(tree.root, 'services') === undefined;
    if (!isFirstFormat) noteKeys(COMPOSE_FILE, tree.pairs(tree.root), files);
    noteKeys(isFirstFormat ? COMPOSE_SERVICE_1 : COMPOSE_SERVICE, tree.pairs(service.value), files);
  }

  private sides(): Side[] {
    const {tree, service} = this;
    const hooks = ['post_start', 'pre_stop'].flatMap((key) =>
      tree.items(service.value, key).map((hook): Side => ({key, role: 'hook', words: this.command('command', hook)})),
    );
    const check = tree.at(service.value, 'healthcheck');
    const [first, ...rest] = tree.oneOrMore(check, 'test').map((node) => this.interpolated(tree.word(node)));
    if (first === undefined || first.text === 'NONE' || tree.text(check, 'disable') === 'true') return hooks;
    const words = first.text === 'CMD' ? rest : inShell(rest[0] ?? first);
    return [...hooks, {key: 'healthcheck', role: 'probe', words}];
  }

  private interpolated<T extends Word>(word: T): T {
    return {...word, text: expandedText(word.text, this.outer, 'compose')};
  }

  private command(key: string, owner = this.service.value): Word[] {
    const {tree} = this;
    const words = tree.oneOrMore(owner, key).map((node) => this.interpolated(tree.word(node)));
    return isSeq(tree.at(owner, key)) ? words : words.flatMap((word) => commandsIn(word, tree.file).flat());
  }

  private inFile(node: Node): Variable[] {
    const {tree, files} = this;
    const word = this.interpolated(tree.wordAt(node, 'path') ?? tree.word(node));
    const isOptional = tree.text(node, 'required') === 'false';
    const file = isOptional
      ? files.find('environment', word.text, word)
      : files.require('environment', word.text, word);
    if (file === undefined || tree.at(node, 'format') !== undefined) {
      const why = file === undefined ? 'is not here' : 'has a format of its own';
      files.unread({...word, what: `${word.text} can set variables of etcd, and ${why}`, solution: AS_COMPOSE_SEES_IT});
      return [];
    }
    return environmentOf(file, 'compose');
  }

  private variables(): Variable[] {
    const {tree, service} = this;
    const inFiles = tree.oneOrMore(service.value, 'env_file').flatMap((node) => this.inFile(node));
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
    const own = [...inList, ...inObject];
    return [...interpolatedInOrder(inFiles, [...own, ...this.outer]), ...own];
  }

  private volumes(): {readonly word: Word; readonly mount: Mount}[] {
    const {tree, service, files} = this;
    const volumes = tree.items(service.value, 'volumes').map((node) => {
      const word = this.interpolated(tree.word(node));
      const [type, source, inside] = ['type', 'source', 'target'].map((key) => tree.text(node, key));
      const long = {
        inside: inside ?? '',
        host: type === 'bind' ? source : undefined,
        volume: source,
        isKept: type !== 'tmpfs',
      };
      const mount = inside === undefined ? mountOf(word.text) : long;
      const volume = tree.at(tree.root, 'volumes', source ?? word.text.replace(/:.*/, ''));
      return {word, mount: tree.text(volume, 'driver_opts', 'type') === 'tmpfs' ? {...mount, isKept: false} : mount};
    });
    const wordsAt = (key: string): Word[] => tree.oneOrMore(service.value, key).map((node) => tree.word(node));
    const others = [
      ...wordsAt('tmpfs').map((word) => ({word, mount: tmpfsOf(word.text)})),
      ...wordsAt('volumes_from').map((word) => ({word, mount: OF_OTHER_CONTAINER})),
    ];
    const configs = tree.items(service.value, 'configs').map((node) => {
      const name = tree.text(node, 'source') ?? tree.text(node) ?? '';
      const config = tree.at(tree.root, 'configs', name);
      const content = tree.wordAt(config, 'content');
      const fileAt = content && (() => files.embed(`${tree.file.path}#${name}`, this.interpolated(content).text));
      const inside = tree.text(node, 'target') ?? `/${name}`;
      return {word: tree.word(node), mount: {inside, host: tree.text(config, 'file'), isKept: true, fileAt}};
    });
    return [...volumes, ...others, ...configs];
  }
}
