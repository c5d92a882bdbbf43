// cli/records/replay-bisect.ts: what `replay --bisect` refuses, because `git bisect run` could not find the right commit with it.
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {engineOf, offers} from '../../history/engine.ts';
import {programIn} from '../../history/overrides.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {stopBisecting} from '../exit-code.ts';

/** Before a build is looked at: a problem of the build itself only skips its commit. Throws InputError. */
export function requireBisectable(path: string, binaries: readonly string[] = []): void {
  try {
    if (binaries.length === 0)
      throw new InputError(
        '--bisect needs --binary with the build of the commit; otherwise every commit has the same run',
      );
    const record = decodeRunRecord(readText(path), path);
    if (record.verdict !== 'violation')
      throw new InputError(`--bisect: the run in ${path} has not failed; give the record of a failure`);
    if (!offers(engineOf(record), 'functions') && programIn(record.overrides ?? []) === undefined)
      throw new InputError(
        `--bisect: the run in ${path} was not made with --binary; ` +
          `get such a record with: etcdsim run --plan ${shellWord(path)} --binary PATH --seeds 1..20`,
      );
  } catch (error) {
    stopBisecting(error);
  }
}

/** No commit could be shown to lack a failure of this rate. Throws InputError. */
export function refuseRate(rate: RunRecord['rate'], path: string): never {
  const problem =
    rate === undefined
      ? `${path} does not say how often it fails, and its binary was replaced or is missing. ` +
        'Use the small.json of that failure, or keep a copy of the recorded binary, and add it as a second --binary'
      : `${path} fails with only ${rate.failedCount} of ${rate.runCount} seeds, so no commit can be shown to lack the failure. ` +
        `With the recorded binary, make it fail more often: etcdsim explain ${shellWord(path)}`;
  return stopBisecting(new InputError(`--bisect: ${problem}`));
}
