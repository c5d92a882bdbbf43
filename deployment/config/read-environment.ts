// deployment/config/read-environment.ts: reads environment files. systemd.exec(5).
import {InputError} from '../../base/input-error.ts';
import {flagsInVariables, variablesIn} from './command.ts';
import {lineAt} from './lines.ts';
import type {ConfigFile, Contents, Surroundings} from './member-config.ts';
import {placeOf} from './member-config.ts';
import type {Variable} from './words.ts';
import {assigned, unquoted} from './words.ts';

/** A comment, an assignment whose value can have quotes and continued lines, a name alone, or any other line. */
const LINE =
  /^[ \t]*(?:[#;].*|(export[ \t]+)?([A-Za-z_]\w*)[ \t]*([=:])[ \t]*((?:"(?:\\[\s\S]|[^"\\])*"|'[^']*'|\\[\s\S]|[ \t]+(?=[^\s#])|[^\s\\])*).*|([A-Za-z_]\w*)[ \t]*$|(\S.*))/dgm;

/** systemd skips a line with `export`, or without an assignment. For Docker, a name alone takes the value of the user's shell, and Compose also accepts `NAME: value`. */
type Reader = 'any' | 'systemd' | 'docker' | 'compose';

/** The variables of an environment file. */
export function environmentOf(file: ConfigFile, reader: Reader = 'any'): Variable[] {
  const {path, text} = file;
  return [...text.matchAll(LINE)].flatMap((match): Variable[] => {
    const [, exported, name, sign, raw = '', alone, other] = match;
    const line = lineAt(text, match.index);
    if (alone !== undefined && (reader === 'docker' || reader === 'compose'))
      return [{name: alone, text: `\${${alone}}`, path, line, span: undefined, file}];
    const isOther = (alone ?? other) !== undefined || (sign === ':' && reader !== 'compose');
    if (isOther && reader === 'systemd') return [];
    if (isOther) throw new InputError(`${placeOf({path, line})}: write it as NAME=value, or remove it`);
    const [start, end] = [match.indices?.[2]?.[0], match.indices?.[4]?.[1]];
    if (name === undefined || start === undefined || end === undefined) return [];
    if (exported !== undefined && reader === 'systemd') return [];
    const value = /^["']/.test(raw) ? unquoted(raw, {path, line}) : raw.replaceAll('\\\n', '');
    const isLiteral = reader === 'compose' && raw.startsWith("'");
    return assigned({text: `${name}=${value}`, path, line, span: {start, end, style: 'line'}, isLiteral}, file);
  });
}

/** Without its unit. */
export function readEnvironmentFile(file: ConfigFile, around: Surroundings): Contents {
  const variables = environmentOf(file);
  return {settings: [...variablesIn(variables), ...flagsInVariables(variables, around)]};
}
