// library/run/case-exemptions.ts: reads the option `exemptions` of a case, whose types nobody has checked.

import {InputError} from '../../base/input-error.ts';
import {type Exemptions, exemptionsSchema} from '../../history/exemptions.ts';
import {EXEMPTION_NAMES} from '../../history/left-out.ts';
import type {CaseOptions} from '../api/case.ts';
import {checkName} from './names.ts';

/** Undefined: the case has all of them. Throws InputError. */
export function exemptionsOfCase({exemptions}: CaseOptions, place = 'cluster'): Exemptions | undefined {
  if (exemptions === undefined) return undefined;
  for (const name of typeof exemptions === 'object' ? Object.keys(exemptions ?? {}) : [])
    checkName(name, EXEMPTION_NAMES, `${place}: exemptions: there is no exemption`);
  const {data} = exemptionsSchema.safeParse(exemptions);
  if (data === undefined) throw new InputError(`${place}: exemptions: write false, or {'panic-after-removal': false}`);
  return data;
}
