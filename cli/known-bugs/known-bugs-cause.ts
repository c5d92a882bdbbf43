// cli/known-bugs/known-bugs-cause.ts: `etcdsim known-bugs cause run.json`: which known bug made a run fail.

import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {diagnose} from '../../explain/cause/diagnose.ts';
import {repeatableOf} from '../../explain/cause/record-repeatable.ts';
import {variantsOf} from '../../explain/cause/variants.ts';
import {UNLIMITED} from '../../explain/repeat/budget.ts';
import {causeOf} from '../../explain/story/cause-of.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {counted} from '../../reports/format.ts';
import {causeLines} from '../../reports/story/cause-text.ts';
import {knownBug} from '../../runs/shipped-cases.ts';
import {EXIT_OK, EXIT_VIOLATION, exitCodeOf} from '../exit-code.ts';
import {repeatAndTell} from '../records/repeat.ts';

/** Runs the command: 0 if a known bug explains the failure, 1 if none does, 3 if the failure is not found again. */
export async function knownBugsCauseCommand(path: string, {json = false}: {readonly json?: boolean}): Promise<number> {
  const recorded = decodeRunRecord(readText(path), path);
  if (recorded.verdict !== 'violation') throw new InputError(`${path}: this run did not fail`);
  const {record, repeated} = await repeatAndTell(recorded, path, {runsCode: true});
  const {verdict} = record;
  if (verdict !== 'violation') {
    if (json) console.log(JSON.stringify({ids: [], variations: 0, failing: 0, isProven: false, verdict, repeated}));
    else console.log(`${verdict}: the recorded failure was not found again, so its cause cannot be tested`);
    return exitCodeOf(verdict === 'ok' ? 'unknown' : verdict);
  }
  if (record.plant !== undefined) throw new InputError(`${path}: this run has the deliberate defect ${record.plant}`);
  const found = await diagnose(await repeatableOf(record, path), UNLIMITED);
  const {cure, certainty, doubt} = found.diagnosis;
  if (cure?.kind !== 'fixes') {
    if (json) console.log('null');
    else for (const line of causeLines(causeOf(found.diagnosis), variantsOf(found))) console.log(line);
    return EXIT_VIOLATION;
  }
  const {ids} = cure;
  const variations = found.sample.runs;
  const failing = found.sample.failing.length;
  const isProven = certainty === 'proven';
  if (json) console.log(JSON.stringify({ids, variations, failing, isProven, certainty, repeated}));
  else {
    for (const id of ids) console.log(`${isProven ? 'known bug' : 'possibly'} ${id}: ${knownBug(id).title}`);
    const fixed = `, ${found.cured?.failing.length || 'none'} with the fix`;
    const end = isProven ? fixed : `; ${doubt}`;
    console.log(`${counted(variations, 'run')} with different seeds: ${failing} fail in this way${end}`);
  }
  return EXIT_OK;
}
