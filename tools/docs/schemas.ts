// tools/docs/schemas.ts: the JSON Schemas of run records, plans and case files.
import {z} from 'zod';
import {runRecordSchema} from '../../history/run-record.ts';
import {caseFileSchema} from '../../library/file/case-file.ts';
import {planSchema} from '../../scenarios/plan/plan.ts';
import type {SourceFile} from '../source-files.ts';

/** Paths from the root, and the text that belongs there. */
export function schemaFiles(): SourceFile[] {
  const text = (schema: z.ZodType, io: 'input' | 'output', reused: 'inline' | 'ref' = 'inline'): string =>
    `${JSON.stringify(z.toJSONSchema(schema, {io, reused}), null, 2)}\n`;
  return [
    {path: 'docs/run-record.schema.json', text: text(runRecordSchema, 'output')},
    // Settings with a default may be absent from a plan.
    {path: 'docs/plan.schema.json', text: text(planSchema, 'input', 'ref')},
    {path: 'docs/case.schema.json', text: text(caseFileSchema, 'input', 'ref')},
  ];
}
