// cli/output/field.ts: a labelled paragraph for the terminal.

const LINE_WIDTH = 100;
const LABEL_WIDTH = 12;

/** The text in lines, with its label before the first one. */
export function field(label: string, text: string): string[] {
  const lines: string[] = [];
  let line = label.padEnd(LABEL_WIDTH);
  for (const word of text.split(' ')) {
    if (line.length + 1 + word.length > LINE_WIDTH) {
      lines.push(line.trimEnd());
      line = ' '.repeat(LABEL_WIDTH);
    }
    line += line.endsWith(' ') ? word : ` ${word}`;
  }
  return [...lines, line];
}
