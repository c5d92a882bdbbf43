// tools/docs/schemas.ts: the JSON Schemas of run records, plans and case files.
import {z} from 'zod';
import {runRecordSchema} from '../../history/run-record.ts';
import {caseFileSchema} from '../../library/file/case-file.ts';
import {planSchema} from '../../scenarios/plan/plan.ts';
import type {SourceFile} from '../source-files.ts';

type JsonSchema = z.core.JSONSchema.JSONSchema;

const textOf = (schema: JsonSchema): string => `${JSON.stringify(schema, null, 2)}\n`;

/** Settings with a default may be absent from the input. */
const ofInput = (schema: z.ZodType): JsonSchema => z.toJSONSchema(schema, {io: 'input', reused: 'ref'});

/** Paths from the root, and the text that belongs there. `read` gets such a path. */
export const schemaFiles = (read: (path: string) => string): SourceFile[] => [
  {path: 'docs/run-record.schema.json', text: textOf(describedRecord(read('history/run-record.ts')))},
  {path: 'docs/plan.schema.json', text: textOf(ofInput(planSchema))},
  {path: 'docs/case.schema.json', text: textOf(ofInput(caseFileSchema))},
];

/** The schema of a record, in which each field has its comment in the source as its description. */
function describedRecord(source: string): JsonSchema {
  const fields = source.slice(source.indexOf('export const runRecordSchema'));
  const schema = z.toJSONSchema(runRecordSchema);
  for (const [name, node] of Object.entries(schema.properties ?? {})) {
    const [, comment] = new RegExp(`^ {2}/\\*\\*((?:(?!\\*/)[^])*)\\*/\\n {2}${name}:`, 'm').exec(fields) ?? [];
    if (comment !== undefined && typeof node === 'object')
      node.description = comment.replaceAll(/\s*\n\s*(\* )?/g, ' ').trim();
  }
  return schema;
}
