// reports/campaign/race-line.ts: where a data race is in the diff of a change.
import {functionOf, ownFramesOf} from '../../history/findings/data-race.ts';
import type {StackFrame} from '../../history/timeline.ts';
import type {CampaignReport, ReportedCause, ReportedLine} from './campaign-report.ts';

/** A path of the binary begins with a module or the folder of the build, so the package must tell files of one name apart. */
const isInFunction = (frame: StackFrame, changed: ReportedLine): boolean =>
  frame.file.split('/').at(-1) === changed.file.split('/').at(-1) &&
  functionOf(frame) === functionOf({name: changed.function});

/**
 * The innermost frame of an access that is on a changed line, as `path/in/the/diff.go:12`. Otherwise one in a changed function: a
 * lock that was removed leaves the access as it was. Undefined: the race is elsewhere, or there is no diff.
 */
export function changedLineOfRace(
  {accesses = []}: Pick<ReportedCause, 'accesses'>,
  {trust}: Pick<CampaignReport, 'trust'>,
): string | undefined {
  const {lines = []} = trust.changedLines ?? {};
  const [best] = accesses
    .flatMap((access) => ownFramesOf(access).map((frame, depth) => ({frame, depth})))
    .flatMap(({frame, depth}) =>
      lines
        .filter((changed) => isInFunction(frame, changed))
        .map(({file, line}) => ({place: `${file}:${frame.line}`, isChanged: line === frame.line, depth})),
    )
    .sort((a, b) => Number(b.isChanged) - Number(a.isChanged) || a.depth - b.depth);
  return best?.place;
}
