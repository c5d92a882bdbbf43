// commands/upgrade/config/read-unit.ts: reads a systemd unit with its drop-ins. systemd.exec(5), systemd.service(5),
// and podman-systemd.unit(5) for the section [Container].
import {basename} from 'node:path';
import {InputError} from '../../../base/input-error.ts';
import {variablesIn} from './command.ts';
import {expanded} from './expand.ts';
import type {ConfigFile, Contents, Surroundings} from './member-config.ts';
import {placeOf} from './member-config.ts';
import {environmentOf} from './read-environment.ts';
import {readProcess} from './read-process.ts';
import type {Variable, Word} from './words.ts';
import {assigned, commandsOf} from './words.ts';

/** Comments can stand between continued lines. */
const DIRECTIVE =
  /^[ \t]*(ExecStart|Environment|EnvironmentFile|PassEnvironment|Image|Exec|Entrypoint|Volume|PodmanArgs)[ \t]*=((?:.*\\[ \t]*\n(?:[ \t]*[#;].*\n)*)*.*)/gm;

export interface Unit {
  readonly file: ConfigFile;
  /** In the order in which systemd applies them. */
  readonly dropIns: readonly ConfigFile[];
  /** It was read where systemd reads it, so what is not there does not exist. */
  readonly isInPlace: boolean;
}

/** The words of each directive. */
function directivesOf(files: readonly ConfigFile[], unit: string): Map<string, Word[]> {
  const lists = new Map<string, Word[]>();
  // Other specifiers, such as the host's name, are unknown values.
  const specified = (word: Word): Word => ({
    ...word,
    text: word.text.replace(/%([%a-zA-Z])/g, (_, letter: string) => {
      if (letter === '%') return '%';
      return /[pN]/.test(letter) ? unit : `\${%${letter}}`;
    }),
  });
  for (const file of files) {
    for (const {0: whole, 1: name = '', 2: value = '', index} of file.text.matchAll(DIRECTIVE)) {
      const end = index + whole.length;
      const words = commandsOf(value.replace(/^[ \t]*[#;].*\n/gm, ''), file, end - value.length, end).flat();
      // An empty directive resets the list.
      lists.set(name, words.length === 0 ? [] : [...(lists.get(name) ?? []), ...words.map(specified)]);
    }
  }
  return lists;
}

/** The command that podman makes of the section [Container]. */
function podmanRun(lists: ReadonlyMap<string, readonly Word[]>, image: Word): Word[] {
  const plain = (text: string): Word => ({...image, text, span: undefined});
  const options = (directive: string, option: string): Word[] =>
    (lists.get(directive) ?? []).flatMap((word) => [plain(option), word]);
  return [
    ...['podman', 'run'].map(plain),
    ...options('EnvironmentFile', '--env-file'),
    ...options('Environment', '--env'),
    ...options('Volume', '--volume'),
    ...options('Entrypoint', '--entrypoint'),
    ...(lists.get('PodmanArgs') ?? []),
    image,
    ...(lists.get('Exec') ?? []),
  ];
}

/** Also with its drop-ins in one text, as `systemctl cat` prints them. */
export function readUnit({file: main, dropIns, isInPlace}: Unit, around: Surroundings): Contents {
  const files = [main, ...dropIns];
  const fileOf = ({path}: Word): ConfigFile => files.find((one) => one.path === path) ?? main;
  const lists = directivesOf(files, /^([^@]+?)(@.*)?\.service$/.exec(basename(main.path))?.[1] ?? 'etcd');
  const image = lists.get('Image')?.at(-1);
  const inFile = (word: Word): Variable[] => {
    const path = word.text.replace(/^-/, '');
    if (path === word.text) return environmentOf(around.require('environment', path, word));
    const found = around.find('environment', path, word);
    if (found === undefined && !isInPlace) {
      const solution =
        'add a copy with --config, or remove the line from your copy of the unit if the machine has no such file';
      around.unread({...word, what: `${path} can set variables of etcd, and is not here`, solution});
    }
    return found === undefined ? [] : environmentOf(found);
  };
  const variables =
    image === undefined
      ? [
          ...(lists.get('PassEnvironment') ?? []).map((word) => ({...word, name: word.text, text: `$${word.text}`})),
          ...(lists.get('Environment') ?? []).flatMap((word) => assigned(word, fileOf(word))),
          ...(lists.get('EnvironmentFile') ?? []).flatMap(inFile),
        ]
      : [];
  const command = image === undefined ? (lists.get('ExecStart') ?? []) : podmanRun(lists, image);
  const [program] = command;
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
  if (contents !== undefined) return contents;
  const isEmbedded = /\b(k3s|rke2)$/.test(program.text);
  throw new InputError(
    `${placeOf(program)}: this unit does not start etcd; give ${isEmbedded ? 'the file server/db/etcd/config, or config.yaml' : 'the unit of etcd, or its command line as `ps` prints it'}`,
  );
}
