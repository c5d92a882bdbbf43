// reports/run/page-data.ts: a view as JSON inside a page, and back. The head is plain JSON; operations are packed columns
// of small numbers and one long text. 100,000 operations take about 3 MB.
// Guarantee: decodePageData(encodePageData(view)) draws the same page; equal views give equal text.
import {WireReader, WireWriter} from '../../base/wire.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {FULL_TEXT, type TextLimits} from '../describe.ts';
import {ANYWHERE, type CommandPlace} from '../reproduce.ts';
import {lines, pack, packLines, unpack, unzigzag, zigzag} from './packing.ts';
import {type PackedSteps, packSteps, type RecordedSteps} from './page-steps.ts';
import {runView} from './view-model.ts';
import type {OperationColumns, RunHead, RunView} from './view-types.ts';

/** What a page carries. */
export interface PageData {
  readonly head: RunHead;
  readonly count: number;
  /** Columns, packed. */
  readonly columns: string;
  /** Texts, one line per operation, packed. */
  readonly texts: string;
  /** What members sent and held; absent: the page does not have it. */
  readonly steps?: PackedSteps | undefined;
}

/** Maximum size of the packed operations: 5 MB less the page's code and a head with many findings. */
export const PACKED_SIZE_MAX = 4_300_000;

/** Limits for texts, the most generous first: the first one that keeps the page small is used. */
const LIMITS: readonly TextLimits[] = [
  FULL_TEXT,
  {valueSizeMax: 64, itemCountMax: 16},
  {valueSizeMax: 32, itemCountMax: 6},
  {valueSizeMax: 16, itemCountMax: 2},
];
const LAST_LIMITS: TextLimits = {valueSizeMax: 8, itemCountMax: 1};
/** Above this size of raw text the limit is not even tried. */
const TEXT_SIZE_MAX = 24_000_000;

/** Columns that are stored as they are; the others are stored as differences from the previous operation. */
const PLAIN = ['row', 'client', 'kind', 'outcome', 'serializable', 'keySet', 'member'] as const;
const RISING = ['id', 'callUs', 'revision'] as const;

/** The data of a record's page, its texts are cut no more than the size of the page requires. */
export function pageDataOf(record: RunRecord, place: CommandPlace = ANYWHERE, recorded?: RecordedSteps): PageData {
  const steps = recorded && packSteps(recorded, record.members);
  const sizeMax = PACKED_SIZE_MAX - (steps?.columns.length ?? 0) - (steps?.texts.length ?? 0);
  const dataOf = ({head, ...view}: RunView): PageData => ({
    ...encodePageData({head: {...head, messages: steps?.period}, ...view}),
    steps,
  });
  for (const limits of LIMITS) {
    const view = runView(record, limits, place);
    if (view.texts.reduce((sum, text) => sum + text.length, 0) > TEXT_SIZE_MAX) continue;
    const data = dataOf(view);
    if (data.columns.length + data.texts.length <= sizeMax) return data;
  }
  return dataOf(runView(record, LAST_LIMITS, place));
}

/** A view as page data. */
export function encodePageData({head, operations, texts}: RunView): PageData {
  const columns = encodeColumns(operations);
  return {head, count: operations.count, columns: pack(columns), texts: packLines(texts)};
}

function encodeColumns(operations: OperationColumns): Uint8Array {
  const out = new WireWriter();
  for (const name of PLAIN) for (let i = 0; i < operations.count; i++) out.varint(operations[name][i] as number);
  for (const name of RISING) {
    let before = 0;
    for (let i = 0; i < operations.count; i++) {
      const value = operations[name][i] as number;
      out.varint(zigzag(value - before));
      before = value;
    }
  }
  for (let i = 0; i < operations.count; i++) {
    const returnUs = operations.returnUs[i] as number;
    out.varint(returnUs < 0 ? 0 : 1 + returnUs - (operations.callUs[i] as number));
  }
  return out.finish();
}

/** The operations of a page, and their texts on demand. */
export interface DecodedOperations {
  readonly columns: OperationColumns;
  /** Request and outcome of one operation. */
  readonly textOf: (operation: number) => {readonly request: string; readonly outcome: string};
}

/** Page data as columns again. */
export function decodePageData({count, columns, texts}: PageData): DecodedOperations {
  const lineOf = lines(texts, count);
  return {
    columns: decodeColumns(unpack(columns), count),
    textOf: (operation) => {
      const [request = '', outcome = ''] = lineOf(operation).split('\t');
      return {request, outcome};
    },
  };
}

function decodeColumns(bytes: Uint8Array, count: number): OperationColumns {
  const reader = new WireReader(bytes);
  const plain = () => {
    const column = new Int32Array(count);
    for (let i = 0; i < count; i++) column[i] = reader.varint();
    return column;
  };
  const rising = () => {
    const column = new Float64Array(count);
    let value = 0;
    for (let i = 0; i < count; i++) {
      value += unzigzag(reader.varint());
      column[i] = value;
    }
    return column;
  };
  const [row, client, kind, outcome, serializable, keySet, member] = [
    plain(),
    plain(),
    plain(),
    plain(),
    plain(),
    plain(),
    plain(),
  ] as const;
  const [id, callUs, revision] = [rising(), rising(), rising()] as const;
  const returnUs = new Float64Array(count);
  for (let i = 0; i < count; i++) {
    const took = reader.varint();
    returnUs[i] = took === 0 ? -1 : (callUs[i] as number) + took - 1;
  }
  return {count, id, callUs, returnUs, row, client, kind, outcome, serializable, keySet, member, revision};
}
