// runs/results/broad-lines.ts: the lines of an accept file that have accepted a failure without its detail, so that the user can narrow them.
import {listed} from '../../reports/format.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import type {AcceptedFailures} from './accepted-failures.ts';

export class BroadLines {
  private readonly accepted: AcceptedFailures;
  /** By each such line, those that can replace it. */
  private readonly exact = new Map<string, Set<string>>();

  constructor(accepted: AcceptedFailures) {
    this.accepted = accepted;
  }

  add(line: ResultLine): void {
    const {verdict, findings = [], differences = [], releases = []} = line;
    const failures = [...(verdict === 'violation' ? [findings] : []), ...differences.map((one) => [one])];
    for (const failure of failures) {
      const violations = failure.map((one) => ({...one, kind: 'violation'}) as const);
      for (const [broad, exact] of this.accepted.broadLines(violations, releases, keyOfLine(line).scenario))
        this.exact.set(broad, (this.exact.get(broad) ?? new Set<string>()).add(exact));
    }
  }

  /** A sentence for each line. They do not depend on the order of the runs. */
  get advice(): string[] {
    return Array.from(
      this.exact,
      ([broad, exact]) =>
        `Accepting ${broad} can hide other failures of its rule. To accept only what these runs had, replace it with ${listed([...exact].sort())}.`,
    ).sort();
  }
}
