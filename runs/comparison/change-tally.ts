// runs/comparison/change-tally.ts: what the change does to the runs that pass. The result does not depend on the
// order in which they arrive.

import {signatureOf} from '../../history/findings/same-failure.ts';
import {baselinePagePath} from '../../reports/baseline/baseline-page.ts';
import type {ChangedBehaviour, ChangeSummary} from '../../reports/campaign/campaign-report.ts';
import {nameOfChange, nameOfFinding} from '../causes/names.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';

interface Kind {
  readonly runCount: number;
  /** Of the shortest run. */
  readonly text: string;
  readonly line: ResultLine;
}

const isShorter = (a: ResultLine, b: ResultLine): boolean =>
  ((a.eventCount ?? 0) - (b.eventCount ?? 0) || (a.run < b.run ? -1 : 1)) < 0;

export class ChangeTally {
  private readonly counts = {executedCount: 0, identicalCount: 0, timingCount: 0};
  private readonly kinds = new Map<string, Kind>();

  add(line: ResultLine): void {
    const {verdict, twin, executesChange} = line;
    const {effect, difference} = twin ?? {};
    if (line.experiments !== undefined) {
      const {changes = [], comment} = line.experiments;
      for (const {kind, text} of changes) {
        // The record of a part shows only one of them.
        const {reproduce: _, ...plain} = line;
        this.count(nameOfChange(kind), text, text === comment?.text ? line : plain);
      }
      return;
    }
    // A run that differs from the model is made on the baseline even if it has not executed the change.
    if (verdict !== 'ok' || !(executesChange === true || effect === 'behaviour')) return;
    this.counts.executedCount++;
    if (effect === 'identical' || effect === 'timing') this.counts[`${effect}Count`]++;
    if (effect !== 'behaviour' || difference === undefined) return;
    // If the model contradicts it too, it is a cause, and one line accepts both.
    const cause = line.differences?.find((one) => twin?.verdicts?.[signatureOf(one)] === 'new');
    const name = cause === undefined ? nameOfChange(difference.kind) : nameOfFinding(cause, keyOfLine(line).scenario);
    this.count(name, difference.text, line);
  }

  private count(name: string, text: string, line: ResultLine): void {
    const before = this.kinds.get(name);
    const shortest = before === undefined || isShorter(line, before.line) ? {text, line} : before;
    this.kinds.set(name, {...shortest, runCount: (before?.runCount ?? 0) + 1});
  }

  /** The shortest run of each kind so far, by its name. An experiment needs no page with both builds. */
  get examples(): [name: string, line: ResultLine][] {
    return [...this.kinds].flatMap(([name, {line}]) => (line.experiments === undefined ? [[name, line]] : []));
  }

  /** `shown`: the names that have a page with both builds. */
  summary(accepted: AcceptedFailures, shown: readonly string[] = []): ChangeSummary {
    const differences = [...this.kinds].map(([name, {runCount, text, line}]): ChangedBehaviour => {
      const {scenario, seed} = keyOfLine(line);
      const example = {scenario, seed, command: line.reproduce};
      return {
        name,
        text,
        ...(line.experiments !== undefined && {isOfExperiment: true}),
        runCount,
        example,
        ...(shown.includes(name) && {bothBuilds: baselinePagePath(name)}),
        isAccepted: accepted.hasCause(name),
      };
    });
    return {
      ...this.counts,
      differences: differences.sort((a, b) => b.runCount - a.runCount || (a.name < b.name ? -1 : 1)),
    };
  }
}
