// tools/docs/json-fields.ts: the fields of `--json`, from the list of the released interface, which tests compare with real outputs.
import {type Entry, readList} from '../interface/list.ts';
import type {SourceFile} from '../source-files.ts';

const SUBCOMMANDS = ['show', 'find', 'verify', 'cause', 'inspect', 'import'];
/** Options that select another document. */
const VARIANTS = ['--seeds', '--compare', '--rules'];

/** By command, then by the path of an object, then by field: its type. */
export function jsonFieldsFile(): SourceFile {
  const commands = new Map<string, Entry[]>();
  for (const [line, entries] of readList()) {
    if (!line.includes('--json')) continue;
    const name = nameOf(line.split(' '));
    commands.set(name, [...(commands.get(name) ?? []), ...entries.filter(([owner]) => owner.startsWith('$'))]);
  }
  const fields = Object.fromEntries([...commands].map(([name, entries]) => [name, objectsOf(entries)]));
  return {path: 'docs/json-fields.json', text: `${JSON.stringify(fields, null, 2)}\n`};
}

function nameOf([command = '', ...rest]: readonly string[]): string {
  const variants = rest.filter((word, i) => (i === 0 && SUBCOMMANDS.includes(word)) || VARIANTS.includes(word));
  const isCase = variants.includes('--compare') && rest[0]?.includes('.case.');
  return [command, ...(isCase ? ['CASE'] : []), ...variants].join(' ');
}

function objectsOf(entries: readonly Entry[]): string | Record<string, Record<string, string>> {
  if (entries.some(([owner, item]) => owner === '$' && item.startsWith('formatVersion ')))
    return 'a record: run-record.schema.json';
  const objects: Record<string, Record<string, string>> = {};
  for (const [owner, item] of entries) {
    const [field = '', ...words] = item.split(' ');
    if (words.length === 0) continue;
    const types = new Set([...(objects[owner]?.[field]?.split(' or ') ?? []), words.join(' ')]);
    objects[owner] = {...objects[owner], [field]: [...types].join(' or ')};
  }
  return objects;
}
