// library/file/failure-lines.ts: what the code of a case has thrown, shown as a test runner shows it: the place, the
// message and a code frame.
import {basename} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {hintFor, isMistake} from '../run/mistake.ts';
import {lineOf} from '../run/outcome.ts';
import {codeFrame, placeOf, placeText} from '../run/source-place.ts';

/** A mistake in a case whose message already begins with its place. */
export class PlacedMistake extends InputError {}

/** Empty if the user's line is not known. */
export function failureLines(failure: unknown): string[] {
  const place = placeOf(failure);
  if (place === undefined) return [];
  const isCrash = isMistake(failure) && !(failure instanceof InputError);
  const hint = isCrash ? hintFor(failure) : undefined;
  // The message of an assertion ends with its place, for outputs that have no other way to show it.
  const message = lineOf(failure).replace(` (${basename(place.path)}:${place.line})`, '');
  return [
    `${placeText(place)}: ${isCrash ? `${failure.name}: ` : ''}${message}`,
    ...codeFrame(place),
    ...(hint === undefined ? [] : [hint]),
  ];
}
