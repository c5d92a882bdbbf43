// commands/upgrade/config/read-environment.ts: reads environment files. systemd.exec(5).
import {InputError} from '../../../base/input-error.ts';
import {flagsInVariables, variablesIn} from './command.ts';
import type {ConfigFile, Contents, Surroundings} from './member-config.ts';
import {lineAt, placeOf} from './member-config.ts';
import type {Variable} from './words.ts';
import {assigned, unquoted} from './words.ts';

/** A comment, an assignment whose value can have quotes and continued lines, or any other line. */
const LINE =
  /^[ \t]*(?:[#;].*|(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=[ \t]*((?:"(?:\\[\s\S]|[^"\\])*"|'[^']*'|\\[\s\S]|[ \t]+(?=[^\s#])|[^\s\\])*).*|(\S.*))/dgm;

/** The variables of an environment file. */
export function environmentOf(file: ConfigFile): Variable[] {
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

/** Without its unit. */
export function readEnvironmentFile(file: ConfigFile, around: Surroundings): Contents {
  const variables = environmentOf(file);
  return {settings: [...variablesIn(variables), ...flagsInVariables(variables, around)]};
}
