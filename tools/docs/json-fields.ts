// tools/docs/json-fields.ts: the fields of `--json`, from the list of the released interface, which tests compare with real outputs.
import {type Entry, readList} from '../interface/list.ts';
import {code, type Sections, tableOf} from './markdown.ts';

const SUBCOMMANDS = ['show', 'find', 'verify', 'cause', 'inspect', 'import'];
/** Options that select another document. */
const VARIANTS = ['--seeds', '--compare', '--rules'];

/** The section of docs/formats.md. */
export function jsonSections(): Sections {
  const commands = new Map<string, Entry[]>();
  for (const [line, entries] of readList()) {
    // `real` is a hidden alias.
    if (!line.includes('--json') || line.startsWith('real ')) continue;
    const name = nameOf(line.split(' '));
    commands.set(name, [...(commands.get(name) ?? []), ...entries.filter(([owner]) => owner.startsWith('$'))]);
  }
  return {'json-fields': [...commands].flatMap(([name, entries]) => ['', `### ${name}`, ...linesOf(entries)])};
}

function nameOf([command = '', ...rest]: readonly string[]): string {
  const variants = rest.filter((word, i) => (i === 0 && SUBCOMMANDS.includes(word)) || VARIANTS.includes(word));
  const isCase = variants.includes('--compare') && rest[0]?.includes('.case.');
  return [command === 'errata' ? 'known-bugs' : command, ...(isCase ? ['CASE'] : []), ...variants].join(' ');
}

function linesOf(entries: readonly Entry[]): string[] {
  if (entries.some(([owner, item]) => owner === '$' && item.startsWith('formatVersion ')))
    return ['A [record](#record).'];
  const rows = [...new Set(entries.map(([owner]) => owner))].map((owner) => {
    const items = new Set(entries.filter(([one]) => one === owner).map(([, item]) => item));
    // The type of the elements says that their owner is a list.
    const hasElements = (item: string): boolean =>
      item.endsWith(' array') && [...items].some((other) => other.startsWith(item.replace(' array', '[] ')));
    const fields = [...items].filter((item) => item.includes(' ') && !hasElements(item));
    return [code(owner), fields.map((item) => item.replace(/^\S+/, code)).join(', ')];
  });
  return tableOf(['in', 'fields'], rows);
}
