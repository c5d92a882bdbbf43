// explain/repeat/other-processor.ts: what to do with the record of a binary for another kind of processor.
import {FileNotNamed} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {whyOtherProcessor} from '../../cluster/engines/binary/build-file.ts';
import {type Build, buildsIn, programIn} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan, isServedPlan} from '../../library/journal/record.ts';
import {scenarioWord, selectionOptions, shellWord} from '../../reports/reproduce.ts';
import {HOST} from '../../sim/linux/processors/processors.ts';

/** What messages call a record that has no path. */
export const UNSAVED_RECORD = 'the record';

/** Only a download is known to be the release that its version says. */
const matching = ({source, version}: Build): string => (source === version ? shellWord(version) : 'PATH');

function adviceFor(record: RunRecord, place: string, builds: readonly Build[]): string {
  const {plan, scenario, overrides = []} = record;
  const binaries = builds.map((build) => `--binary ${matching(build)}`);
  const ofPath = builds.some((build) => matching(build) === 'PATH') ? ', or on a release that you name' : '';
  const same = `the same etcd for ${HOST.name}${ofPath}`;
  if (isServedPlan(plan)) return `Or run your clients on ${same}: etcdsim serve ${binaries.join(' ')}`;
  const options = [...binaries, ...selectionOptions(record)];
  const command = (file: string): string => `etcdsim run ${file} ${options.join(' ')} --seeds 1..20`;
  if (isCasePlan(plan)) return `Or try its case on ${same}: ${command(scenarioWord(scenario))}`;
  const ofPlan = command(place === UNSAVED_RECORD ? 'RECORD' : shellWord(place));
  return programIn(overrides) === undefined
    ? `Or try its plan on ${same}: ${ofPlan}`
    : `Or try its plan on ${same}, with your program built for it: ${ofPlan} -- PROGRAM`;
}

/** `place`: its path, or UNSAVED_RECORD. Throws FileNotNamed, so that a page is still made from the record alone. */
export function requireSameProcessor(record: RunRecord, place: string): void {
  const builds = Object.values(buildsIn(record.overrides ?? []) ?? {});
  const why = builds.map(whyOtherProcessor).find((one) => one !== undefined);
  if (why !== undefined) throw new FileNotNamed(printable(`${why}. ${adviceFor(record, place, builds)}`));
}
