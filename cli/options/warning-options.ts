// cli/options/warning-options.ts: `--fail-on warning` and `--accept warning`, for `run`, `campaign` and `serve`.

import {WARNING_RULE_NAMES} from '../../history/findings/independent.ts';
import {type PlanOverride, warningsOverride} from '../../history/overrides.ts';
import {checkName} from '../../library/run/names.ts';

export interface WarningsGiven {
  readonly failOnWarning?: boolean;
  readonly acceptedWarnings?: readonly string[];
}

/** The names of the rules. Throws InputError. */
export function ignoredWarnings({acceptedWarnings = []}: WarningsGiven): string[] {
  const names = acceptedWarnings.flatMap((text) => text.split(','));
  for (const name of names) checkName(name, WARNING_RULE_NAMES, '--accept warning: there is no rule');
  return names;
}

/** None if the user has chosen nothing. Throws InputError. */
export function warningOverrides(given: WarningsGiven): PlanOverride[] {
  const choice = {fails: given.failOnWarning === true, off: ignoredWarnings(given)};
  return choice.fails || choice.off.length > 0 ? [warningsOverride(choice)] : [];
}
