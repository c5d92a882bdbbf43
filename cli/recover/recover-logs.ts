// cli/recover/recover-logs.ts: what the logs among the inputs of `recover` add: the release, and the first cause that `diagnose` names.
import {printable} from '../../base/printable.ts';
import {fittingCauses} from '../../commands/diagnose/rank.ts';
import {allPhrases, readSignatures} from '../../commands/diagnose/signatures.ts';
import {situationOf} from '../../commands/diagnose/situation.ts';
import type {Examination} from '../../deployment/examination/examine.ts';
import {type Evidence, evidenceIn} from '../../deployment/examination/logs/evidence.ts';
import {fileSource} from '../../deployment/examination/logs/log-source.ts';
import {diagnosisOf} from '../diagnose/diagnosis.ts';

/** Undefined: there are none. Throws InputError. */
export const readLogs = async (paths: readonly string[]): Promise<Evidence | undefined> =>
  paths.length === 0 ? undefined : evidenceIn(paths.map(fileSource), allPhrases(readSignatures()));

export function notesOnLogs(
  evidence: Evidence | undefined,
  examination: Pick<Examination, 'facts' | 'states'> | undefined,
): string[] {
  if (evidence === undefined) return [];
  const situation = situationOf(evidence, examination);
  const [first] = diagnosisOf(situation, fittingCauses(situation, readSignatures())).causes;
  if (first === undefined) return ['No known cause fits the text logs.'];
  return [
    printable(
      `The text logs and the data show a ${first.certainty} cause: ${first.title}. \`etcdsim diagnose\` says more about the logs.`,
    ),
  ];
}
