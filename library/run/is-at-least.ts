// library/run/is-at-least.ts: the published comparison of releases. As strings, '3.5.9' is above '3.5.16', and '3.10' below '3.4'.
import {InputError} from '../../base/input-error.ts';
import type {Release} from '../../server-core/release/release.ts';
import {compareReleases, numbersOf, parseRelease} from '../../server-core/release/release.ts';

/** Is the release `first` or newer? `isAtLeast(member.release, '3.5')`. A minor stands for its patch 0. */
export function isAtLeast(release: string, first: string): boolean {
  return compareReleases(releaseIn(release), releaseIn(first)) >= 0;
}

function releaseIn(text: string): Release {
  const version = numbersOf(String(text)).replace(/^v/, '');
  const numbers = parseRelease(version) ?? parseRelease(`${version}.0`);
  if (numbers === undefined) throw new InputError(`isAtLeast: '${text}' is not a release; write '3.5' or '3.5.16'`);
  return numbers;
}
