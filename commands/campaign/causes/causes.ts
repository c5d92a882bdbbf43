// commands/campaign/causes/causes.ts: what `etcdsim run` calls a cause in its lists and in its JSON.
import type {Diagnosis} from '../../../explain/cause/failure.ts';
import {oldSignatureOf} from '../../../history/legacy/findings.ts';
import {guaranteeOf} from '../../../reports/guarantees.ts';
import {KNOWN_BUGS} from '../../../scenarios/known-bugs/catalogue.ts';
import type {FailedSeed} from '../summary.ts';

export interface FailureCause {
  /** Undefined: there was no experiment, so nothing was proven. */
  readonly failure: Diagnosis | undefined;
  /** The first one stands for the group; the others by seed. */
  readonly runs: readonly FailedSeed[];
}

/** What lists call the cause, the same in every campaign: the known bug, the defect, or what failed and how. */
export function titleOf({failure, runs}: FailureCause): string {
  const cure = failure?.cure;
  if (cure?.kind === 'no-defect') return `deliberate defect ${failure?.plant}`;
  if (cure?.kind === 'fixes') return cure.ids.map((id) => `known bug ${id}: ${KNOWN_BUGS.get(id)?.title}`).join('; ');
  if (cure?.kind === 'later-release')
    return `fixed in ${cure.release}${cure.change === undefined ? '' : ` by ${cure.change}`}`;
  const [first] = runs;
  if (first === undefined) return '';
  // Two new failures with one title are two causes. The name is in users' JSON and JUnit files, so it keeps its form.
  return `${guaranteeOf(first).title} (${oldSignatureOf(first).slice(0, NAME_LENGTH_MAX)})`;
}

const NAME_LENGTH_MAX = 120;
