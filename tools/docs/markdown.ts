// tools/docs/markdown.ts: tables, and the marked parts of a page that `npm run docs` fills.
import type {SourceFile} from '../source-files.ts';

/** By name: the lines of a block, or a count that stands within a line. */
export type Sections = Readonly<Record<string, readonly string[] | number>>;

const SECTION = /(<!-- generated: ([\w-]+) -->)[\s\S]*?(<!-- end -->)/g;

/** The text of the page with its marked parts filled. */
export const withSections = ({path, text}: SourceFile, sections: Sections): string =>
  text.replaceAll(SECTION, (_all, start: string, name: string, end: string) => {
    const section = sections[name];
    if (section === undefined) throw new Error(`${path}: tools/docs/ generates no '${name}'`);
    const filling = typeof section === 'number' ? section.toLocaleString('en') : `\n${section.join('\n')}\n`;
    return `${start}${filling}${end}`;
  });

export const code = (text: string): string => `\`${text}\``;

/** Text of the program as Markdown: outside of code, `<id>` would be a tag. */
export const plain = (text: string): string =>
  text.replaceAll(/`[^`]*`|</g, (found) => (found === '<' ? '&lt;' : found)).replaceAll(/\s*\n\s*/g, ' ');

const row = (cells: readonly string[]): string => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;

export const tableOf = (head: readonly string[], rows: readonly (readonly string[])[]): string[] => [
  row(head),
  `|${'---|'.repeat(head.length)}`,
  ...rows.map(row),
];
