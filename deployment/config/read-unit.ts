// deployment/config/read-unit.ts: reads a systemd unit with its drop-ins. systemd.exec(5), systemd.service(5),
// and podman-systemd.unit(5) for the section [Container].
import {basename} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {variablesIn} from './command.ts';
import {expanded} from './expand.ts';
import type {KeyTable} from './known-keys.ts';
import {noteKeys, QUADLET, SERVICE} from './known-keys.ts';
import {lineAt} from './lines.ts';
import type {ConfigFile, Contents, Surroundings} from './member-config.ts';
import {placeOf} from './member-config.ts';
import {environmentOf} from './read-environment.ts';
import {readProcess, readSide} from './read-process.ts';
import type {Variable, Word} from './words.ts';
import {assigned, unitCommandsOf} from './words.ts';

/** A section or a directive. Comments can stand between continued lines. */
const LINE = /^[ \t]*(?:\[([\w-]+)\]|([\w-]+)[ \t]*=((?:.*\\[ \t]*\n(?:[ \t]*[#;].*\n)*)*.*))/gm;

/** The other sections only say when the unit runs. */
const TABLES: Readonly<Record<string, KeyTable>> = {Service: SERVICE, Container: QUADLET};
const HOOKS = ['ExecCondition', 'ExecStartPre', 'ExecStartPost', 'ExecStop', 'ExecStopPost'];

type Directives = ReadonlyMap<string, readonly (readonly Word[])[]>;

export interface Unit {
  readonly file: ConfigFile;
  /** In the order in which systemd applies them. */
  readonly dropIns: readonly ConfigFile[];
  /** It was read where systemd reads it, so what is not there does not exist. */
  readonly isInPlace: boolean;
}

/** The words of each line of the directives that are used. */
function directivesOf(files: readonly ConfigFile[], unit: string, around: Surroundings): Directives {
  const lists = new Map<string, Word[][]>();
  // Other specifiers, such as the host's name, are unknown values.
  const specified = (word: Word): Word => ({
    ...word,
    text: word.text.replace(/%([%a-zA-Z])/g, (_, letter: string) => {
      if (letter === '%') return '%';
      return /[pN]/.test(letter) ? unit : `\${%${letter}}`;
    }),
  });
  for (const file of files) {
    // An excerpt can begin without its section.
    let table: KeyTable | undefined = SERVICE;
    for (const {0: whole, 1: section, 2: key = '', 3: value = '', index} of file.text.matchAll(LINE)) {
      if (section !== undefined) table = Object.hasOwn(TABLES, section) ? TABLES[section] : undefined;
      if (section !== undefined || table === undefined) continue;
      noteKeys(table, [{key, word: {path: file.path, line: lineAt(file.text, index)}}], around);
      if (!table.used.includes(key)) continue;
      const end = index + whole.length;
      const commands = unitCommandsOf(value.replace(/^[ \t]*[#;].*\n/gm, ''), file, end - value.length, end);
      // An empty directive resets the list.
      const before = commands.length === 0 ? [] : (lists.get(key) ?? []);
      lists.set(key, [...before, ...commands.map((words) => words.map(specified))]);
    }
  }
  return lists;
}

const wordsIn = (lists: Directives, key: string): Word[] => lists.get(key)?.flat() ?? [];

const isSet = (lists: Directives, key: string): boolean =>
  /^(?:1|yes|true|on|disconnected)$/i.test(wordsIn(lists, key).at(-1)?.text ?? '');

/** Does a path outlast a stop of the unit? */
function keptPaths(lists: Directives): (path: string) => boolean {
  const removed = [
    ...(isSet(lists, 'PrivateTmp') || isSet(lists, 'DynamicUser') ? ['/tmp', '/var/tmp'] : []),
    ...(isSet(lists, 'RuntimeDirectoryPreserve')
      ? []
      : wordsIn(lists, 'RuntimeDirectory').map(({text}) => `/run/${text}`)),
  ];
  return (path) => !removed.some((folder) => `${path.replace(/^\/var(?=\/run\/)/, '')}/`.startsWith(`${folder}/`));
}

/** Undefined: systemd chooses a user at each start, or only the machine knows the name. */
function userOf(lists: Directives): string | undefined {
  const [user = 'root', group] = ['User', 'Group'].map((key) => wordsIn(lists, key).at(-1)?.text);
  const owner = group === undefined ? user : `${user}:${group}`;
  return isSet(lists, 'DynamicUser') || owner.includes('$') ? undefined : owner;
}

/** The command that podman makes of the section [Container]. */
function podmanRun(lists: Directives, image: Word): Word[] {
  const plain = (text: string): Word => ({...image, text, span: undefined});
  const options = (directive: string, option: string): Word[] =>
    wordsIn(lists, directive).flatMap((word) => [plain(option), word]);
  return [
    ...['podman', 'run'].map(plain),
    ...options('EnvironmentFile', '--env-file'),
    ...options('Environment', '--env'),
    ...options('Volume', '--volume'),
    ...options('Mount', '--mount'),
    ...options('Tmpfs', '--tmpfs'),
    ...options('User', '--user'),
    ...options('WorkingDir', '--workdir'),
    ...options('Entrypoint', '--entrypoint'),
    ...(lists.get('HealthCmd') ?? []).flatMap((words) =>
      ['--health-cmd', words.map(({text}) => text).join(' ')].map(plain),
    ),
    ...wordsIn(lists, 'PodmanArgs'),
    image,
    ...wordsIn(lists, 'Exec'),
  ];
}

/** Also with its drop-ins in one text, as `systemctl cat` prints them. */
export function readUnit({file: main, dropIns, isInPlace}: Unit, around: Surroundings): Contents {
  const files = [main, ...dropIns];
  const fileOf = ({path}: Word): ConfigFile => files.find((one) => one.path === path) ?? main;
  const lists = directivesOf(files, /^([^@]+?)(@.*)?\.service$/.exec(basename(main.path))?.[1] ?? 'etcd', around);
  const image = wordsIn(lists, 'Image').at(-1);
  const inFile = (word: Word): Variable[] => {
    const path = word.text.replace(/^-/, '');
    if (path === word.text) return environmentOf(around.require('environment', path, word), 'systemd');
    const found = around.find('environment', path, word);
    if (found === undefined && !isInPlace) {
      const solution =
        'add a copy with --config, or remove the line from your copy of the unit if the machine has no such file';
      around.unread({...word, what: `${path} can set variables of etcd, and is not here`, solution});
    }
    return found === undefined ? [] : environmentOf(found, 'systemd');
  };
  const unset = wordsIn(lists, 'UnsetEnvironment').map(({text}) => text);
  const variables =
    image === undefined
      ? [
          ...wordsIn(lists, 'PassEnvironment').map((word) => ({...word, name: word.text, text: `$${word.text}`})),
          ...wordsIn(lists, 'Environment').flatMap((word) => assigned(word, fileOf(word))),
          ...wordsIn(lists, 'EnvironmentFile').flatMap(inFile),
        ].filter(({name, text}) => !unset.includes(name) && !unset.includes(`${name}=${text}`))
      : [];
  const command = image === undefined ? wordsIn(lists, 'ExecStart') : podmanRun(lists, image);
  const [program] = command;
  for (const key of HOOKS)
    for (const hook of lists.get(key) ?? []) {
      const side = {key, role: 'hook', words: expanded(hook, variables, 'systemd')} as const;
      readSide(side, {file: hook[0] === undefined ? main : fileOf(hook[0]), variables, around});
    }
  if (program === undefined) {
    const what = 'this file has no ExecStart, so the flags of the unit are missing';
    around.unread({path: main.path, line: 1, what, solution: 'give the output of `systemctl cat`'});
    return {settings: variablesIn(variables)};
  }
  // Only with all drop-ins is it certain that nothing sets a variable.
  const isWhole = isInPlace || /^# \/\S+\.service$/m.test(main.text);
  const isUnset = ({text}: Word): boolean => isWhole && /^\$\w+$/.test(text);
  const words = expanded(command, variables, 'systemd').filter((word) => !isUnset(word));
  const contents = readProcess(words, {file: fileOf(program), variables, around});
  // The user of a container is not that of the unit which starts it.
  const user = contents?.runner === undefined ? userOf(lists) : undefined;
  if (contents !== undefined) return {isKept: keptPaths(lists), user, ...contents};
  const isEmbedded = /\b(k3s|rke2)$/.test(program.text);
  throw new InputError(
    `${placeOf(program)}: this unit does not start etcd; give ${isEmbedded ? 'the file server/db/etcd/config, or config.yaml' : 'the unit of etcd, or its command line as `ps` prints it'}`,
  );
}
