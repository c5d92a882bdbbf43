// deployment/plan/lines.ts: the kinds of lines in a plan, and how the user's text gets into them.
import {shellWord} from '../../reports/reproduce.ts';
import type {PlanLine} from '../../reports/upgrade/upgrade-page.ts';
import {filled, WIDTH} from '../../reports/wrap.ts';

/** A line break in a name or path would begin a command, and other control characters can hide text in a terminal. */
const visible = (text: string): string =>
  text.replace(/\p{Cc}/gu, (char) =>
    JSON.stringify(char)
      .slice(1, -1)
      .replace(/\p{Cc}/u, '?'),
  );

export const prose = (text: string): PlanLine => ({kind: 'prose', text: visible(text)});
export const shell = (text: string): PlanLine => ({kind: 'shell', text: visible(text)});
export const byHand = (text: string): PlanLine => ({kind: 'by-hand', text: visible(text)});
export const diffLine = (text: string): PlanLine => ({kind: 'diff', text: visible(text)});

/** The commands run on the members' machines, so also a plan that is made on Windows has the quotes of bash. */
export const word = (text: string): string => shellWord(visible(text), false);

/** The user's value, or a placeholder that a shell rejects until it is filled in. */
export const wordOr = (text: string | undefined, placeholder: string): string =>
  text === undefined ? `<${placeholder}>` : word(text);

/** A line for the shell is printed with four spaces in front. */
export const SHELL_WIDTH = WIDTH - 4;

/** A command, or its words if it can be too long for a line. */
export type Command = string | readonly string[];

/** One command that runs `commands` only under that condition. */
export const onlyIf = (condition: string, ...commands: readonly string[]): string[] => [
  `if ${condition}; then`,
  ...commands.map((command, at) => (at < commands.length - 1 ? `${command} &&` : `${command}; fi`)),
];

/** A command that is continued with backslashes where it is too long. No line ends within one of `words`. */
export function continued(words: readonly string[], indent = ''): string[] {
  const line = `${indent}${words.join(' ')}`;
  if (line.length <= SHELL_WIDTH) return [line];
  const lines = filled(words, SHELL_WIDTH - `${indent}   \\`.length);
  return lines.map((text, at) => `${indent}${at === 0 ? '' : '  '}${text}${at < lines.length - 1 ? ' \\' : ''}`);
}
