// cli/options/selection-options.ts: the values of `--fail-on` that select an independent finding, for `run`.

import {InputError} from '../../base/input-error.ts';
import {isIndependent, ruleNamed} from '../../history/findings/independent.ts';
import {programInSymptom} from '../../history/findings/same-failure.ts';
import {type PlanOverride, type Selection, selectionOverride} from '../../history/overrides.ts';

interface SelectionsGiven {
  readonly failOnDifference?: string;
  readonly failOnRace?: string;
  readonly failOnFinding?: string;
  readonly binary?: readonly string[];
}

/** A text that can select nothing would let every run pass. Throws InputError. */
function requireSymptom(about: string): void {
  const [check = '', rule] = about.split(': ');
  if (ruleNamed(rule)?.check === check && isIndependent({check, rule, program: programInSymptom(about)})) return;
  throw new InputError(
    `--fail-on finding=${about}: this names no finding that lets a run go on; copy it from a command that etcdsim has printed`,
  );
}

/** Throws InputError. */
export function selectionOverrides(given: SelectionsGiven): PlanOverride[] {
  const {failOnDifference, failOnRace, failOnFinding, binary = []} = given;
  if (failOnDifference !== undefined && binary.length === 0)
    throw new InputError('--fail-on difference: only a binary can differ from the model; add --binary PATH');
  if (failOnRace !== undefined && binary.length === 0)
    throw new InputError('--fail-on race: only a binary has data races; add --binary PATH');
  if (failOnFinding !== undefined) requireSymptom(failOnFinding);
  const selected = (as: Selection['as'], about: string | undefined): PlanOverride[] =>
    about === undefined ? [] : [selectionOverride({as, about})];
  return [
    ...selected('difference', failOnDifference),
    ...selected('race', failOnRace),
    ...selected('finding', failOnFinding),
  ];
}
