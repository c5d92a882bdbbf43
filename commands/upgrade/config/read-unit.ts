// commands/upgrade/config/read-unit.ts: reads systemd units and environment files. systemd.exec(5), systemd.service(5).
import {basename} from 'node:path';
import {InputError} from '../../../base/input-error.ts';
import type {Variable, Word} from './command.ts';
import {assigned, commandsOf, expanded, flagsIn, startIn, unquoted, variablesIn} from './command.ts';
import type {ConfigFile, Contents} from './member-config.ts';
import {lineAt, placeOf} from './member-config.ts';

/** A comment, an assignment whose value can have quotes and continued lines, or any other line. */
const LINE =
  /^[ \t]*(?:[#;].*|(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=[ \t]*((?:"(?:\\[\s\S]|[^"\\])*"|'[^']*'|\\[\s\S]|[ \t]+(?=[^\s#])|[^\s\\])*).*|(\S.*))/dgm;

/** The variables of an environment file. */
function environmentOf(file: ConfigFile): Variable[] {
  const {path, text} = file;
  return [...text.matchAll(LINE)].flatMap((match) => {
    const [, name, raw = '', other] = match;
    const line = lineAt(text, match.index);
    if (other !== undefined) throw new InputError(`${placeOf({path, line})}: write it as NAME=value, or remove it`);
    const [start, end] = [match.indices?.[1]?.[0], match.indices?.[2]?.[1]];
    if (name === undefined || start === undefined || end === undefined) return [];
    const value = /^["']/.test(raw) ? unquoted(raw, {path, line}) : raw.replaceAll('\\\n', '');
    return assigned({text: `${name}=${value}`, path, line, span: {start, end, style: 'line'}}, file);
  });
}

/** Without its unit. Packages pass flags in a variable: Debian's is DAEMON_ARGS. */
export function readEnvironmentFile(file: ConfigFile): Contents {
  const variables = environmentOf(file);
  const flags = variables.filter(
    ({name, text}) => /^(DAEMON|ETCD)_\w*(ARGS|OPTS|OPTIONS)$/.test(name) && text.startsWith('-'),
  );
  return {settings: [...variablesIn(variables), ...flagsIn(flags.flatMap((one) => one.words?.() ?? []))]};
}

/** Finds a file that another one names; undefined: it is optional, and not there. */
export type FindEnvironment = (path: string, namedAt: Word, isOptional: boolean) => ConfigFile | undefined;

/** Comments can stand between continued lines. */
const DIRECTIVE = /^[ \t]*(ExecStart|Environment|EnvironmentFile)[ \t]*=((?:.*\\[ \t]*\n(?:[ \t]*[#;].*\n)*)*.*)/gm;

/** Also with its drop-ins, as `systemctl cat` prints them. */
export function readUnit(file: ConfigFile, find: FindEnvironment): Contents {
  const lists = new Map<string, Word[]>();
  for (const {0: whole, 1: name = '', 2: value = '', index} of file.text.matchAll(DIRECTIVE)) {
    const end = index + whole.length;
    const words = commandsOf(value.replace(/^[ \t]*[#;].*\n/gm, ''), file, end - value.length, end).flat();
    // An empty directive resets the list.
    lists.set(name, words.length === 0 ? [] : [...(lists.get(name) ?? []), ...words]);
  }
  const unit = /^([^@]+?)(@.*)?\.service$/.exec(basename(file.path))?.[1] ?? 'etcd';
  const variables = [
    ...(lists.get('Environment') ?? []).flatMap((word) => assigned(word, file)),
    ...(lists.get('EnvironmentFile') ?? []).flatMap((word) => {
      const found = find(word.text.replace(/^-/, '').replace(/%[pN]/g, unit), word, word.text.startsWith('-'));
      return found === undefined ? [] : environmentOf(found);
    }),
  ];
  const command = lists.get('ExecStart') ?? [];
  const [program] = command;
  if (program === undefined) return {settings: variablesIn(variables)};
  const script = scriptIn(command);
  const commands =
    script === undefined
      ? [expanded([program], variables).concat(command.slice(1))]
      : commandsOf(script.text, file, script.span?.start, script.span?.end);
  const contents = startIn(commands, file, variables, true);
  if (contents !== undefined) return contents;
  throw new InputError(
    `${placeOf(program)}: this unit does not start etcd; give the unit of etcd, or for k3s and RKE2 the file server/db/etcd/config`,
  );
}

/** The script of `sh -c`. */
export const scriptIn = (words: readonly Word[]): Word | undefined =>
  /(^|\/)(ba|da|a)?sh$/.test(words[0]?.text ?? '')
    ? words.find((_, i) => /^-\w*c\w*$/.test(words[i - 1]?.text ?? ''))
    : undefined;
