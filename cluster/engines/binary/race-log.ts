// cluster/engines/binary/race-log.ts: the data races that the processes of one run report. They do not end the run, so one race hides no other.
import {raceFinding} from '../../../history/findings/data-race.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {RaceReader} from '../../../history/findings/race-report.ts';
import {hasRaceDetector} from '../../../sim/linux/executable/go-build.ts';

/** Takes each line that one process prints. True: it has completed a report. */
export type RaceWatch = (line: string) => boolean;

export class RaceLog {
  private readonly nowUs: () => number;
  private readonly byFunctions = new Map<string | undefined, Finding>();

  constructor(nowUs: () => number) {
    this.nowUs = nowUs;
  }

  /** The first report of each race. */
  get findings(): Finding[] {
    return [...this.byFunctions.values()];
  }

  /** For a process of the program in `path`, on the machine `member`. Undefined: it was built without -race. */
  watch(member: string, path: string): RaceWatch | undefined {
    if (!hasRaceDetector(path)) return undefined;
    const reader = new RaceReader();
    return (line) => {
      const report = reader.read(line);
      if (report === undefined) return false;
      const found = raceFinding(report, {member, atUs: this.nowUs()});
      if (!this.byFunctions.has(found.expectation)) this.byFunctions.set(found.expectation, found);
      return true;
    };
  }
}
