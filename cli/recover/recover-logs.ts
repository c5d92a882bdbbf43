// cli/recover/recover-logs.ts: what the logs among the inputs of `recover` add: the release, and the first cause that `diagnose` names.
import {printable} from '../../base/printable.ts';
import {fittingCauses} from '../../commands/diagnose/rank.ts';
import {allPhrases, readSignatures} from '../../commands/diagnose/signatures.ts';
import {evidenceIn} from '../../deployment/examination/logs/evidence.ts';
import {fileSource} from '../../deployment/examination/logs/log-source.ts';
import {diagnosisOf} from '../diagnose/diagnosis.ts';

/** The latest release first. Throws InputError. */
export async function seenInLogs(paths: readonly string[]): Promise<{releases: string[]; notes: string[]}> {
  if (paths.length === 0) return {releases: [], notes: []};
  const signatures = readSignatures();
  const evidence = await evidenceIn(paths.map(fileSource), allPhrases(signatures));
  const [first] = diagnosisOf(evidence, fittingCauses(evidence, signatures)).causes;
  const note =
    first === undefined
      ? 'No known cause fits the text logs.'
      : `The text logs show a ${first.certainty} cause: ${first.title}. \`etcdsim diagnose\` says what to do about it.`;
  return {releases: evidence.releases.toReversed(), notes: [printable(note)]};
}
