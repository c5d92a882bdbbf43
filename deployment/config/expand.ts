// deployment/config/expand.ts: replaces variables by the rules of each form. What the files do not show keeps its
// `$`, and that is how later steps know that a value is unknown.
import type {Variable, Word} from './words.ts';
import {wordsOf} from './words.ts';

/** Compose interpolates as a shell does, but before it splits a command into words. */
export type Dialect = 'shell' | 'systemd' | 'kubernetes' | 'compose';

export const isUnknown = (text: string): boolean => /[$`]/.test(text);

const OF_SHELL = /\$(?:\$|\{(\w+)(?:(:?[-=?+])((?:[^{}]|\{[^{}]*\})*))?\}|([A-Za-z_]\w*))/g;

const REFERENCES: Readonly<Record<Dialect, RegExp>> = {
  shell: OF_SHELL,
  compose: OF_SHELL,
  // `$NAME` counts only as a word of its own. systemd.service(5), "Command lines".
  systemd: /\$(?:\$|\{(\w+)\})/g,
  kubernetes: /\$(?:\$|\(([\w.-]+)\))/g,
};

const named = (variables: readonly Variable[], name: string | undefined): Variable | undefined =>
  variables.findLast((one) => one.name === name);

export function expandedText(text: string, variables: readonly Variable[], dialect: Dialect): string {
  return text.replace(REFERENCES[dialect], (whole: string, ...groups: unknown[]) => {
    if (whole === '$$') return dialect === 'shell' ? whole : '$';
    const hasOperators = REFERENCES[dialect] === OF_SHELL;
    const [braced, operator, other = '', bare] = groups.slice(0, hasOperators ? 4 : 1) as (string | undefined)[];
    const value = named(variables, braced ?? bare)?.text;
    const isSet = value !== undefined && !(value === '' && operator?.startsWith(':') === true);
    if (operator?.endsWith('+') === true && value !== undefined)
      return isSet ? expandedText(other, variables, dialect) : '';
    if (isSet) return value;
    return operator !== undefined && /[-=]/.test(operator) ? expandedText(other, variables, dialect) : whole;
  });
}

/** A variable that is a word of its own can hold several, or none. */
const ALONE: Partial<Record<Dialect, RegExp>> = {
  shell: /^\$(?:(\w+)|\{(\w+)(?::?[-=?+].*)?\})$/s,
  systemd: /^\$(\w+)$/,
};

export function expanded(words: readonly Word[], variables: readonly Variable[], dialect: Dialect): Word[] {
  return words.flatMap((word) => {
    const alone = ALONE[dialect]?.exec(word.text);
    const variable = named(variables, alone?.[1] ?? alone?.[2]);
    const text =
      dialect === 'systemd' && variable !== undefined ? variable.text : expandedText(word.text, variables, dialect);
    if (alone === undefined || alone === null || !/^-|\s|^$/.test(text)) return [{...word, text}];
    // `${FLAGS:-}` only guards against `set -u`, and can hold whatever `$FLAGS` can.
    if (variable === undefined && text === '') return [word];
    return wordsOf(text === variable?.text ? variable : {...word, name: '', text, span: undefined});
  });
}
