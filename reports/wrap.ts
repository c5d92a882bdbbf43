// reports/wrap.ts: text in lines that fit a terminal.

export const WIDTH = 120;

/** Joins the words into lines of at most `width` characters. A longer word has a line of its own. */
export function filled(words: readonly string[], width: number): string[] {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last === undefined || last.length + word.length >= width) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}

/** The first line begins with `start`, and the others with `indent`, which must not be shorter. */
export const wrapped = (text: string, start = '', indent = ' '.repeat(start.length)): string[] =>
  filled(text.split(' '), WIDTH - indent.length).map((line, at) => `${at === 0 ? start : indent}${line}`);

/** At most `width` characters. A longer text ends with an ellipsis, after a whole word unless that word is long. */
export const clipped = (text: string, width: number): string =>
  text.length <= width ? text : `${text.slice(0, width).replace(/[,:;]? \S{0,12}$|.$/su, '')}…`;
