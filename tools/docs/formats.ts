// tools/docs/formats.ts: the fields of what etcdsim writes, for docs/formats.md.
import {runRecordSchema} from '../../history/run-record.ts';
import {code, plain, type Sections, tableOf} from './markdown.ts';

/** The sections of the page. `read` gets a path from the root. */
export function formatSections(read: (path: string) => string): Sections {
  return {'record-fields': recordTable(read('history/run-record.ts'))};
}

/** The fields of the schema, each with its comment in the source. */
function recordTable(source: string): string[] {
  const schema = source.slice(source.indexOf('export const runRecordSchema'));
  const commentOf = (name: string): string => {
    const [, comment = ''] = new RegExp(`^ {2}/\\*\\*((?:(?!\\*/)[^])*)\\*/\\n {2}${name}:`, 'm').exec(schema) ?? [];
    return plain(comment.replaceAll(/^\s*\* ?/gm, '').trim());
  };
  return tableOf(
    ['field', 'type', 'meaning'],
    Object.entries(runRecordSchema.shape).map(([name, field]) => [
      code(name),
      field.type === 'optional' ? `${field.unwrap().type}, optional` : field.type,
      commentOf(name),
    ]),
  );
}
