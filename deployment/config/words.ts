// deployment/config/words.ts: the words of a command line or a script, with their places. Nothing is executed.
import {split} from 'shlex';
import {InputError} from '../../base/input-error.ts';
import {lineAt} from './lines.ts';
import type {ConfigFile, ConfigSetting, Place, Span} from './member-config.ts';
import {placeOf} from './member-config.ts';

/** A word without its quotes. */
export interface Word extends Pick<ConfigSetting, 'path' | 'line' | 'span'> {
  readonly text: string;
  /** Nothing replaces a variable in it any more, so a `$` is only a character. */
  readonly isLiteral?: boolean;
}

/** `text` is its value. */
export interface Variable extends Word {
  readonly name: string;
  /** The file in which the words of the value are. */
  readonly file?: ConfigFile;
}

/** A comment, a continued line, the end of a command, a redirection, or a word. */
const TOKEN =
  /(#.*)|(\\[ \t]*\n)|(\n|[;|&]+)|(\d?[<>]+&?\s*[^\s;|&]+)|(?:\$\((?:[^()]|\([^()]*\))*\)|\$\{[^}\n]*\}|`[^`]*`|\\[^\n]|'[^']*'|"(?:\$\((?:[^()]|\([^()]*\))*\)|\\[\s\S]|[^"\\])*"|[^\s;|&<>'"\\])+|(['"])/g;
/** The same groups for systemd, which has no comments within a line, and no operators but a `;` that stands alone. */
const UNIT_TOKEN = /((?!))|(\\[ \t]*\n)|(;(?!\S))|((?!))|(?:\\[^\n]|'[^']*'|"(?:\\[\s\S]|[^"\\])*"|[^\s'"\\])+|(['"])/g;
const SUBSTITUTION = /\$\((?:[^()]|\([^()]*\))*\)/g;
const HERE_DOCUMENT = /(<<-?[ \t]*['"]?(\w+)['"]?.*)\n[\s\S]*?\n[ \t]*\2[ \t]*$/gm;

/** The commands of a script that is in the file from `start` to `end`, possibly with other indentation or escapes. */
export const commandsOf = (script: string, file: ConfigFile, start = 0, end = file.text.length): Word[][] =>
  grouped(script.replace(HERE_DOCUMENT, '$1').matchAll(TOKEN), file, start, end);

/** The same for the value of a unit's directive. */
export const unitCommandsOf = (value: string, file: ConfigFile, start: number, end: number): Word[][] =>
  grouped(value.matchAll(UNIT_TOKEN), file, start, end);

/** The commands in `$(…)` and backticks. */
export const substitutionsIn = ({text, path, line}: Word): Word[][] =>
  [...text.matchAll(/\$\((?!\()((?:[^()]|\([^()]*\))*)\)|`([^`]*)`/g)].flatMap(([, inner, other = '']) =>
    commandsOf((inner ?? other).replace(/["']/g, ''), {path, form: 'command-line', text: ''}).map((words) =>
      words.map((word) => ({...word, line})),
    ),
  );

function grouped(tokens: Iterable<RegExpMatchArray>, {path, text}: ConfigFile, start: number, end: number): Word[][] {
  const commands: Word[][] = [[]];
  let next = start;
  for (const token of tokens) {
    const [raw, comment, continued, separator, redirection, quote] = token;
    if (separator !== undefined) commands.push([]);
    if ((continued ?? separator) !== undefined) continue;
    const at = text.slice(0, end).indexOf(raw, next);
    if (at >= 0) next = at + raw.length;
    const line = lineAt(text, at >= 0 ? at : next);
    if (quote !== undefined) throw new InputError(`${placeOf({path, line})}: a quote is not closed; add the ${quote}`);
    if ((comment ?? redirection) !== undefined) continue;
    const span: Span | undefined = at >= 0 ? {start: at, end: next, style: 'word'} : undefined;
    commands.at(-1)?.push({text: unquoted(raw, {path, line}), path, line, span});
  }
  return commands.filter((words) => words.length > 0);
}

/** The commands in the text of one word, such as the script of `sh -c`. */
export function commandsIn({text, line, span}: Word, file: ConfigFile): Word[][] {
  if (span !== undefined) return commandsOf(text, file, span.start, span.end);
  return commandsOf(text, {...file, text: ''}).map((words) => words.map((word) => ({...word, line})));
}

export function unquoted(raw: string, place: Place): string {
  // A command in `$(…)` has quotes of its own.
  const plain = /^[^']*\$\(/.test(raw) ? raw.replace(SUBSTITUTION, (whole) => whole.replace(/["'\\]/g, '')) : raw;
  try {
    return split(plain).join(' ');
  } catch {
    throw new InputError(`${placeOf(place)}: a quote is not closed; close it`);
  }
}

/** The variable that a word such as `ETCD_NAME=m1` sets. */
export function assigned(word: Word, file: ConfigFile): Variable[] {
  const [, name, text = ''] = /^([A-Za-z_]\w*)=(.*)$/s.exec(word.text) ?? [];
  return name === undefined ? [] : [{...word, name, text, file}];
}

/** The words of a value, as `$DAEMON_ARGS` gives them. */
export const wordsOf = (variable: Variable): Word[] =>
  commandsIn(variable, variable.file ?? {path: variable.path, form: 'environment', text: ''}).flat();

/** The script of `sh -c`, also behind a program such as `env` or `tini`. */
export function scriptIn(words: readonly Word[]): Word | undefined {
  const at = words.slice(0, 3).findIndex(({text}) => /^(\S*\/)?(ba|da|a)?sh$/.test(text));
  return at < 0 ? undefined : words.find((_, i) => i > at + 1 && /^-\w*c\w*$/.test(words[i - 1]?.text ?? ''));
}
