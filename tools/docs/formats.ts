// tools/docs/formats.ts: the fields of what etcdsim writes, for docs/formats.md.
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {z} from 'zod';
import {LIMITS, type LimitName, limitText} from '../../base/limits.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {runRecordSchema} from '../../history/run-record.ts';
import {nameOfFinding} from '../../runs/causes/names.ts';
import type {JobResult} from '../../runs/jobs/job-result.ts';
import {ResultStore} from '../../runs/output/result-store.ts';
import {acceptedLines} from '../../runs/results/accepted-failures.ts';
import {code, plain, type Sections, tableOf} from './markdown.ts';

/** Examples. The code that writes the real files writes their lines, so these have today's fields. */
const PASSED: JobResult = {
  scenario: 'swarm',
  seed: 1,
  verdict: 'ok',
  findings: [],
  releases: ['3.5.33'],
  digest: '0123456789abcdef',
  seconds: 0.25,
  simulatedUs: 0,
  eventCount: 0,
  operationCount: 0,
  marks: {},
};
const FAILED: JobResult = {
  ...PASSED,
  seed: 2,
  verdict: 'violation',
  findings: [{check: 'linearizability', rule: 'stale-read', kind: 'violation', message: '…'}],
  record: '{}',
};

/** The sections of the page. `read` gets a path from the root. */
export function formatSections(read: (path: string) => string): Sections {
  return {
    'record-fields': recordTable(read('history/run-record.ts')),
    limits: tableOf(
      ['name', 'limit', 'what it limits'],
      (Object.keys(LIMITS) as LimitName[]).map((name) => [code(name), limitText(name), LIMITS[name].what]),
    ),
    'result-lines': ['```json', resultLines(), '```'],
    'accept-file': [
      '```',
      '# a comment',
      '14370  # a known bug, by its number',
      `${nameOfFinding(FAILED.findings[0] as Finding, FAILED.scenario)}  # a cause, by its name`,
      ...acceptedLines({...FAILED, releases: ['3.5.33']}).map((hash) => `${hash} any text`),
      '```',
    ],
  };
}

function resultLines(): string {
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-docs-'));
  try {
    const store = new ResultStore({
      out,
      program: 'etcdsim',
      reproduce: ({scenario, seed}) => `etcdsim run ${scenario} --seed ${seed}`,
      warn: console.error,
    });
    store.save(PASSED);
    store.save(FAILED);
    store.save({...FAILED, seed: 3}, {isAccepted: true});
    return readFileSync(store.results, 'utf8').trim();
  } finally {
    rmSync(out, {recursive: true, force: true});
  }
}

/** The fields of the schema, each with its comment in the source. */
function recordTable(source: string): string[] {
  const schema = source.slice(source.indexOf('export const runRecordSchema'));
  const commentOf = (name: string): string => {
    const [, comment = ''] = new RegExp(`^ {2}/\\*\\*((?:(?!\\*/)[^])*)\\*/\\n {2}${name}:`, 'm').exec(schema) ?? [];
    return plain(comment.replaceAll(/^\s*\* ?/gm, '').trim());
  };
  const {properties = {}, required = []} = z.toJSONSchema(runRecordSchema);
  return tableOf(
    ['field', 'type', 'meaning'],
    Object.entries(properties).map(([name, node]) => [
      code(name),
      typeOf(node) + (required.includes(name) ? '' : ', optional'),
      commentOf(name),
    ]),
  );
}

function typeOf(node: z.core.JSONSchema._JSONSchema): string {
  if (typeof node === 'boolean') return 'any';
  if (node.anyOf !== undefined) return node.anyOf.map(typeOf).join(' or ');
  const values = node.const === undefined ? node.enum : [node.const];
  return values?.map((value) => code(String(value))).join(', ') ?? String(node.type ?? 'object');
}
