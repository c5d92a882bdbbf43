// library/run/case-limits.ts: the errors of a case that exceeds a limit, with the user's line.
import {InputError} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';
import {isDeeper, TOO_DEEP} from '../../base/parse-json.ts';
import {userLine} from './source-place.ts';

/** The case was stopped while its code was still running, so its run cannot be finished and recorded. */
export class LimitExceeded extends InputError {}

/** Levels of a run record around a request. */
const RECORD_LEVELS = 16;

/** Throws InputError if a run record with this request could not be read. */
export function requireShallow(request: object): void {
  if (isDeeper(request, LIMITS.nesting.value - RECORD_LEVELS))
    throw new InputError(`${at(userLine())}the record of this request would be ${TOO_DEEP}; nest fewer transactions`);
}

const at = (place: string | undefined): string => (place === undefined ? '' : `${place}: `);

export const tooManyCalls = (place: string | undefined): InputError =>
  new LimitExceeded(
    `${at(place)}more than the limit of ${limitText('caseCalls')} actions in a case; end the loop earlier, or give traffic a lower rate or less time`,
  );

export const tooLong = (place: string | undefined): InputError =>
  new LimitExceeded(
    `${at(place)}the case takes more than the limit of ${limitText('caseTime')} of virtual time; end the loop earlier, or wait less`,
  );
