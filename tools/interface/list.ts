// tools/interface/list.ts: reads and writes released.txt, the list of what released versions offer.
import {readFileSync, writeFileSync} from 'node:fs';

/** One thing that users rely on, such as the item `--seed <>` of the owner `etcdsim run`. */
export type Entry = readonly [owner: string, item: string];

/** Entries by the title of their section. */
export type Sections = ReadonlyMap<string, readonly Entry[]>;

const PATH = new URL('./released.txt', import.meta.url);
const LINE_WIDTH = 150;

const HEAD = `# What released versions of etcdsim offer. A test fails if one of these entries was removed or has another type; additions do not fail it.
# Each line is \`owner: item; item; …\`. In JSON, \`$\` is the document, \`[]\` an element of a list, and \`*\` any key.
# Before a release, run \`npm run tool -- interface --add\` and review the new entries. Remove an entry only with an upgrade step in the changelog.
`;

const keyOf = (entry: Entry): string => entry.join(': ');

export function readList(): Sections {
  const sections = new Map<string, Entry[]>();
  let entries: Entry[] = [];
  for (const line of readFileSync(PATH, 'utf8').split(/\r?\n/)) {
    if (line.startsWith('## ')) {
      entries = [];
      sections.set(line.slice('## '.length), entries);
    } else if (line !== '' && !line.startsWith('#')) {
      const at = line.indexOf(': ');
      for (const item of line.slice(at + 2).split('; ')) entries.push([line.slice(0, at), item]);
    }
  }
  return sections;
}

/** Writes the entries of all lists, each once. */
export function writeList(...lists: readonly Sections[]): void {
  const lines = [HEAD];
  for (const title of new Set(lists.flatMap((list) => [...list.keys()]))) {
    const entries = lists.flatMap((list) => list.get(title) ?? []);
    lines.push(`## ${title}`);
    for (const owner of [...new Set(entries.map(([one]) => one))].sort())
      lines.push(...linesOf(owner, new Set(entries.filter(([one]) => one === owner).map(([, item]) => item))));
    lines.push('');
  }
  writeFileSync(PATH, lines.join('\n'));
}

function linesOf(owner: string, items: Iterable<string>): string[] {
  const lines: string[] = [];
  for (const item of items) {
    const longer = `${lines.at(-1)}; ${item}`;
    if (lines.length > 0 && longer.length <= LINE_WIDTH) lines[lines.length - 1] = longer;
    else lines.push(keyOf([owner, item]));
  }
  return lines;
}

/** The listed entries that are not offered, of the sections in `offered`. */
export function missingEntries(promised: Sections, offered: Sections): string[] {
  return [...offered].flatMap(([title, entries]) => {
    const present = new Set(entries.map(keyOf));
    return (promised.get(title) ?? []).flatMap((entry) =>
      present.has(keyOf(entry)) ? [] : [`${title} | ${keyOf(entry)}`],
    );
  });
}

/** What a failed test says. */
export const ADVICE =
  'These entries of tools/interface/released.txt were removed or have another type. Programs of users rely on them: bring back what the manual shows, or else delete the entry and give the upgrade step in the changelog. ' +
  'New entries need nothing now; `npm run tool -- interface --add` lists them before a release';
