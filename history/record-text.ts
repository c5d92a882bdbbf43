// history/record-text.ts: writes run records as text and reads them.
// Guarantee: decodeRunRecord returns what encodeRunRecord was given; any other text causes an InputError with the place.

import {InputError} from '../base/input-error.ts';
import {parseJson} from '../base/parse-json.ts';
import {FIRST_ISSUE} from '../base/parse-memory.ts';
import {checkRecord} from './check-record.ts';
import type {Finding} from './findings/finding.ts';
import {RULES} from './findings/rules.ts';
import {typedFinding} from './legacy/findings.ts';
import {typedTimeline} from './legacy/timeline.ts';
import {RUN_RECORD_FORMAT, RUN_RECORD_VERSION, type RunRecord, runRecordSchema} from './run-record.ts';
import {withoutSearchFields} from './search-fields.ts';

const READABLE_VERSIONS: readonly unknown[] = [1, 2, RUN_RECORD_VERSION];

/** The record as JSON text that ends with a newline. */
export function encodeRunRecord(record: RunRecord): string {
  return `${JSON.stringify(record)}\n`;
}

/** Reads a record; `place` is the path in the message of an InputError. */
export function decodeRunRecord(text: string, place: string): RunRecord {
  return parseRunRecord(parseJson(text, place), place);
}

/** Checks a parsed JSON value; `place` is the path in the message of an InputError. */
export function parseRunRecord(json: unknown, place: string): RunRecord {
  const head = json as {format?: unknown; formatVersion?: unknown} | null;
  if (typeof head !== 'object' || head === null || head.format !== RUN_RECORD_FORMAT) {
    throw new InputError(`${place}: not an etcdsim run record: "format" must be "${RUN_RECORD_FORMAT}"`);
  }
  if (!READABLE_VERSIONS.includes(head.formatVersion)) {
    throw new InputError(
      `${place}: run record of format version ${String(head.formatVersion)}; this etcdsim reads 1 to ${RUN_RECORD_VERSION}`,
    );
  }
  const result = runRecordSchema.safeParse(withoutSearchFields(head), FIRST_ISSUE);
  if (result.success) {
    const record = result.data as RunRecord;
    checkRecord(record, place);
    if (record.formatVersion > 2) return {...record, findings: record.findings.map(withKnownRule)};
    return {...record, findings: record.findings.map(typedFinding), timeline: typedTimeline(record)};
  }
  const [issue] = result.error.issues;
  throw new InputError(`${place}: at ${issue?.path.join('.') || 'the top'}: ${issue?.message ?? 'not a run record'}`);
}

/** The record of a later version can have rules that this one lacks. Such a finding counts with its check, kind and message. */
const withKnownRule = (found: Finding): Finding =>
  Object.hasOwn(RULES, found.rule) ? found : {...found, rule: 'unrecognized'};
