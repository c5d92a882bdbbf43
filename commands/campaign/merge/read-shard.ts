// commands/campaign/merge/read-shard.ts: the runs of one shard, each once. A shard that was given twice has two
// copies, and a failed run is named both in results.jsonl and in causes.json. A violation in any of them counts.
import {statSync} from 'node:fs';
import {join} from 'node:path';
import {counted, grouped} from '../../../reports/format.ts';
import type {Found} from '../../../runs/causes/found.ts';
import {failedLinesIn} from '../../../runs/output/failed-lines.ts';
import {isFinished} from '../../../runs/output/manifest.ts';
import {keyOfLine, RESULTS_FILE, type ResultLine, readLines} from '../../../runs/output/result-line.ts';
import {RunOrder} from '../../../runs/spec.ts';
import {NumberSet} from '../queue/number-set.ts';
import type {Shard} from './shards.ts';

export interface ShardCopy extends Shard {
  /** Its causes.json; undefined: it is missing or damaged. */
  readonly found: Found | undefined;
}

type Visit = (line: ResultLine, number: number) => void;

/** Gives each run to `add`. Returns why the shard is no pass, in sentences without a full stop. */
export async function readShard(
  copies: readonly ShardCopy[],
  add: (line: ResultLine, shard: Shard) => void,
): Promise<string[]> {
  const violations = new NumberSet();
  const noteViolation: Visit = (line, number) => {
    if (line.verdict === 'violation') violations.add(number);
  };
  for (const copy of copies) {
    visitCauses(copy, noteViolation);
    if (copies.length > 1) await visitResults(copy, noteViolation);
  }
  const added = new NumberSet();
  const notOk = new NumberSet();
  const doubts: string[] = [];
  for (const copy of copies) {
    let differentCount = 0;
    const visit: Visit = (line, number) => {
      const isOverruled = violations.has(number) && line.verdict !== 'violation';
      if (!isOverruled && added.add(number)) {
        if (line.verdict !== 'ok') notOk.add(number);
        add(line, copy);
      } else if (line.verdict !== 'ok' && !isOverruled && !notOk.has(number)) differentCount++;
    };
    const stored = await visitResults(copy, visit);
    visitCauses(copy, (line, number) => {
      if (!stored.runs.has(number)) stored.lacksViolation = true;
      visit(line, number);
    });
    if (differentCount > 0)
      doubts.push(
        `${counted(differentCount, 'run fails', 'runs fail')} in ${copy.folder}, but not in another copy of that shard`,
      );
    const loss = lossIn(copy, stored);
    if (loss !== undefined) doubts.push(loss);
  }
  return doubts;
}

/** What results.jsonl has. */
interface Stored {
  readonly runs: NumberSet;
  readonly damagedCount: number;
  /** causes.json names a run that has no line. */
  lacksViolation: boolean;
}

async function visitResults({folder, file}: Shard, visit: Visit): Promise<Stored> {
  const path = join(folder, RESULTS_FILE);
  const order = new RunOrder(file.spec);
  const runs = new NumberSet();
  let damagedCount = 0;
  let length = 0;
  for await (const {line, end} of readLines(path)) {
    length = end;
    const number = line && order.numberOf(keyOfLine(line));
    if (line === undefined || number === undefined) damagedCount++;
    else {
      runs.add(number);
      visit(line, number);
    }
  }
  // A shard that was killed can end within a line.
  const isCutOff = isFinished(file) && (statSync(path, {throwIfNoEntry: false})?.size ?? 0) > length;
  return {runs, damagedCount: damagedCount + (isCutOff ? 1 : 0), lacksViolation: false};
}

function visitCauses({file, found}: ShardCopy, visit: Visit): void {
  const order = new RunOrder(file.spec);
  for (const line of failedLinesIn(found)) {
    const number = order.numberOf(keyOfLine(line));
    if (number !== undefined) visit(line, number);
  }
}

function lossIn({folder, file}: Shard, {runs, damagedCount, lacksViolation}: Stored): string | undefined {
  const path = join(folder, RESULTS_FILE);
  const expectedCount = file.ended === 'seeds' ? new RunOrder(file.spec).count : file.runCount;
  if (expectedCount !== undefined && runs.size < expectedCount)
    return `${folder} is incomplete: it has ${grouped(runs.size)} of its ${counted(expectedCount, 'run')}`;
  if (lacksViolation) return `${path} lacks a failed run that causes.json has`;
  // If the number of runs is right, the campaign was continued, and has made the runs of damaged lines again.
  if (damagedCount > 0 && expectedCount === undefined) return `${path} has ${counted(damagedCount, 'damaged line')}`;
  return isFinished(file) && runs.size === 0 ? `${folder} has no run` : undefined;
}
