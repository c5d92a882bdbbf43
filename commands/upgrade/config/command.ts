// commands/upgrade/config/command.ts: finds etcd's flags and variables among the words of a command line or a shell script. Nothing is executed.
import {split} from 'shlex';
import {InputError} from '../../../base/input-error.ts';
import {flagNamed} from '../../../server-core/release/flags.ts';
import type {ConfigFile, ConfigSetting, Contents, Span} from './member-config.ts';
import {lineAt, placeOf} from './member-config.ts';
import {flagOfVariable, shownValue} from './secrets.ts';

/** A word without its quotes. */
export interface Word extends Pick<ConfigSetting, 'path' | 'line' | 'span'> {
  readonly text: string;
}

/** `text` is its value. */
export interface Variable extends Word {
  readonly name: string;
  /** The words of the value, as `$DAEMON_ARGS` gives them. */
  readonly words?: () => readonly Word[];
}

/** A comment, a continued line, the end of a command, a redirection, or a word. */
const TOKEN =
  /(#.*)|(\\[ \t]*\n)|(\n|[;|&]+)|(\d?[<>]+&?\s*[^\s;|&]+)|(?:\$\([^)\n]*\)|\\[^\n]|'[^']*'|"(?:\\[\s\S]|[^"\\])*"|[^\s;|&<>'"\\])+|(['"])/g;

/** The commands of a script that is in the file from `start` to `end`, possibly with other indentation or escapes. */
export function commandsOf(script: string, {path, text}: ConfigFile, start = 0, end = text.length): Word[][] {
  const commands: Word[][] = [[]];
  let [next, counted, line] = [start, 0, 1];
  for (const [raw, comment, continued, separator, redirection, quote] of script.matchAll(TOKEN)) {
    if (separator !== undefined) commands.push([]);
    if ((continued ?? separator) !== undefined) continue;
    const at = text.indexOf(raw, next);
    const isFound = at >= 0 && at + raw.length <= end;
    if (isFound) next = at + raw.length;
    const offset = isFound ? at : next;
    [line, counted] = [line + lineAt(text.slice(counted), offset - counted) - 1, offset];
    if (quote !== undefined) throw new InputError(`${placeOf({path, line})}: a quote is not closed; add the ${quote}`);
    if ((comment ?? redirection) !== undefined) continue;
    const span: Span | undefined = isFound ? {start: at, end: next, style: 'word'} : undefined;
    commands.at(-1)?.push({text: unquoted(raw, {path, line}), path, line, span});
  }
  return commands.filter((words) => words.length > 0);
}

export function unquoted(raw: string, place: Pick<Word, 'path' | 'line'>): string {
  try {
    return split(raw).join(' ');
  } catch {
    throw new InputError(`${placeOf(place)}: a quote is not closed; close it`);
  }
}

/** The variable that a word such as `ETCD_NAME=m1` sets. */
export function assigned(word: Word, file: ConfigFile): Variable[] {
  const [, name, text = ''] = /^([A-Za-z_]\w*)=(.*)$/s.exec(word.text) ?? [];
  if (name === undefined) return [];
  const start = word.span?.start ?? file.text.length;
  return [{...word, name, text, words: () => commandsOf(text, file, start, word.span?.end).flat()}];
}

/** Where etcd's arguments begin in a command; -1: it does not start etcd. `ps` also prints a user `etcd`, and docker has `--name etcd`. */
export function argumentsAt(words: readonly Word[]): number {
  const isProgram = ({text}: Word, i: number): boolean =>
    /^(?:[^=]*\/|[-@+!]*)etcd(?:\.exe)?$/.test(text) &&
    /^(?:-|\$|grpc-proxy$|gateway$)/.test(words[i + 1]?.text ?? '-') &&
    !/^(?:--(?:name|user|hostname)|-[uCvw]?|.*:)$/.test(words[i - 1]?.text ?? '') &&
    !words.slice(0, i).some((word) => /^(?:p?grep|mkdir|chown|chmod|cd|rm|ls|echo|systemctl)$/.test(word.text));
  const at = words.findIndex(isProgram);
  return at < 0 ? -1 : at + 1;
}

/** The words with the values of variables. One that is not known stays; alone as a word, it is empty if `isComplete`. */
export function expanded(words: readonly Word[], variables: readonly Variable[], isComplete = false): Word[] {
  const named = (name: string): Variable | undefined => variables.findLast((one) => one.name === name);
  return words.flatMap((word) => {
    const [, alone = ''] = /^\$\{?(\w+)\}?$/.exec(word.text) ?? [];
    const variable = named(alone);
    if (variable?.words !== undefined && /^\s*(-|$)/.test(variable.text)) return variable.words();
    if (alone !== '' && variable === undefined && isComplete && !word.text.includes('{')) return [];
    const text = word.text.replace(
      /\$(?:\{(\w+)\}|\((\w+)\)|(\w+))/g,
      (whole, a, b, c) => named(a ?? b ?? c)?.text ?? whole,
    );
    return [{...word, text}];
  });
}

/** As Go's flag package reads them. No message repeats a word, which can be a secret. */
export function flagsIn(words: readonly Word[]): ConfigSetting[] {
  const settings: ConfigSetting[] = [];
  const rest = words.filter(({text}) => text !== '$@');
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name, given] = /^--?(\w[\w.-]*)(?:=(.*))?$/s.exec(word.text) ?? [];
    if (name === undefined) throw new InputError(`${placeOf(word)}: ${whyNoFlag(word.text, settings.at(-1))}`);
    const kind = flagNamed(name)?.kind;
    const needsValue = given === undefined && kind !== 'bool';
    const next = needsValue && rest[0]?.text.startsWith('--') === false ? rest.shift() : undefined;
    if (needsValue && next === undefined && kind !== undefined)
      throw new InputError(`${placeOf(word)}: --${name}: add its value, as in --${name}=VALUE`);
    const last = next ?? word;
    const end = last.path === word.path ? last.span?.end : undefined;
    const span = word.span === undefined || end === undefined ? undefined : {...word.span, end};
    const value = shownValue(name, given ?? next?.text ?? 'true');
    settings.push({source: 'flag', written: `--${name}`, name, value, path: word.path, line: word.line, span});
  }
  return settings;
}

function whyNoFlag(text: string, before: ConfigSetting | undefined): string {
  if (text === 'grpc-proxy' || text === 'gateway')
    return `etcd ${text} is no member; give the configuration of a member`;
  if (text.startsWith('$'))
    return 'the flags come from a variable that is not set here; give the command line as `ps` prints it';
  return `the word after ${before?.written ?? 'etcd'} is no flag; write each flag as --name=value`;
}

/** Variables of other programs are dropped. */
export const variablesIn = (variables: readonly Variable[]): ConfigSetting[] =>
  variables.flatMap(({name: written, text, path, line, span}) => {
    const name = flagOfVariable(written);
    // etcd unsets ETCD_VERSION, and ETCD_OPTS and the like hold flags for a unit.
    if (name === undefined || name === 'version' || (flagNamed(name) === undefined && text.startsWith('-'))) return [];
    return [{source: 'variable', written, name, value: shownValue(name, text), path, line, span} as const];
  });

/** What the one command that starts etcd gives it. `outer`: the variables that the script starts with. Undefined: no command does. */
export function startIn(
  commands: readonly (readonly Word[])[],
  file: ConfigFile,
  outer: readonly Variable[] = [],
  isComplete = false,
): Contents | undefined {
  const [start, second] = commands.filter((words) => argumentsAt(words) >= 0);
  if (start === undefined) return undefined;
  if (second?.[0] !== undefined)
    throw new InputError(`${placeOf(second[0])}: etcd is started a second time; give each member a file of its own`);
  const at = argumentsAt(start);
  const before = [...commands.slice(0, commands.indexOf(start)).flat(), ...start.slice(0, at - 1)];
  const variables = [...outer];
  for (const word of before) variables.push(...expanded([word], variables).flatMap((one) => assigned(one, file)));
  const image = start.slice(0, at - 1).find(({text}) => /^[^=\s]*etcd[\w-]*:v?\d+\.\d+/.test(text));
  return {
    settings: [...variablesIn(variables), ...flagsIn(expanded(start.slice(at), variables, isComplete))],
    image: image === undefined ? undefined : {name: image.text, span: image.span},
  };
}
