// runs/comparison/change-tally.ts: what the change does to the runs that pass. The result does not depend on the
// order in which they arrive.

import {passesOtherwise} from '../../history/counted-findings.ts';
import {type Identity, signatureOf} from '../../history/findings/same-failure.ts';
import {baselinePagePath} from '../../reports/baseline/baseline-page.ts';
import {type BehaviourChange, rpcOf} from '../../reports/baseline/differential-summary.ts';
import {sharedTexts} from '../../reports/baseline/differential-words.ts';
import type {Fix} from '../../reports/baseline/fixes.ts';
import type {ChangedBehaviour, ChangeSummary} from '../../reports/campaign/campaign-report.ts';
import {nameOfChange, nameOfFinding, printedNameOf, reportedNames} from '../causes/names.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';

interface Kind {
  readonly runCount: number;
  /** Of the shortest run. */
  readonly text: string;
  readonly line: ResultLine;
}

interface FixedFinding {
  readonly finding: Identity;
  readonly scenario: string;
}

const isShorter = (a: ResultLine, b: ResultLine): boolean =>
  ((a.eventCount ?? 0) - (b.eventCount ?? 0) || (a.run < b.run ? -1 : 1)) < 0;

export class ChangeTally {
  private readonly counts = {executedCount: 0, identicalCount: 0, timingCount: 0};
  private readonly kinds = new Map<string, Kind>();
  private readonly ofBatches: {readonly change: BehaviourChange; readonly line: ResultLine}[] = [];
  private readonly fixedByName = new Map<string, FixedFinding>();

  add(line: ResultLine): void {
    const {verdict, twin, executesChange} = line;
    const {effect, difference, fixed = []} = twin ?? {};
    const {scenario} = keyOfLine(line);
    for (const finding of fixed) this.fixedByName.getOrInsert(nameOfFinding(finding, scenario), {finding, scenario});
    if (line.differential !== undefined) {
      for (const change of line.differential.changes) this.ofBatches.push({change, line});
      return;
    }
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
    if (!passesOtherwise({verdict, findings: line.findings}) || !(executesChange === true || effect === 'behaviour'))
      return;
    this.counts.executedCount++;
    if (effect === 'identical' || effect === 'timing') this.counts[`${effect}Count`]++;
    if (effect !== 'behaviour' || difference === undefined) return;
    // If the model contradicts it too, it is a cause, and one line accepts both.
    const cause = line.differences?.find((one) => twin?.verdicts?.[signatureOf(one)] === 'new');
    const name = cause === undefined ? nameOfChange(difference.kind) : nameOfFinding(cause, scenario);
    this.count(name, difference.text, line);
  }

  private count(name: string, text: string, line: ResultLine): void {
    const before = this.kinds.get(name);
    const shortest = before === undefined || isShorter(line, before.line) ? {text, line} : before;
    this.kinds.set(name, {...shortest, runCount: (before?.runCount ?? 0) + 1});
  }

  /** The violations that only the baseline has had, one of each name. */
  get fixed(): FixedFinding[] {
    return [...this.fixedByName].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
  }

  /** The crashes and hangs of the baseline that the differential test has seen, and no check. */
  get endedFailures(): Fix[] {
    const ended = this.ofBatches.map(({change}) => change).filter(({endsFailure}) => endsFailure === true);
    const byName = new Map(
      [...sharedTexts(ended)].map(([{kind}, title]) => [printedNameOf(nameOfChange(kind)), title]),
    );
    return [...byName]
      .map(([name, title]): Fix => ({name, title, severity: 'availability'}))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** The shortest run of each kind so far, by its name. An experiment needs no page with both builds. */
  get examples(): [name: string, line: ResultLine][] {
    return [...this.kinds].flatMap(([name, {line}]) => (line.experiments === undefined ? [[name, line]] : []));
  }

  /** `shown`: the names that have a page with both builds. */
  summary(accepted: AcceptedFailures, shown: readonly string[] = []): ChangeSummary {
    const first = this.firstOfBatches(accepted);
    const others = [...this.kinds].filter(([name]) => !first.some((one) => one.name === name));
    const differences = others.map(([name, {runCount, text, line}]): ChangedBehaviour => {
      const {scenario, seed} = keyOfLine(line);
      const example = {scenario, seed, command: line.reproduce};
      return {
        ...reportedNames(name),
        text,
        ...(line.experiments !== undefined && {isOfExperiment: true}),
        runCount,
        example,
        ...(shown.includes(name) && {bothBuilds: baselinePagePath(printedNameOf(name))}),
        isAccepted: accepted.hasCause(name),
      };
    });
    return {
      ...this.counts,
      differences: [...first, ...differences.sort((a, b) => b.runCount - a.runCount || (a.name < b.name ? -1 : 1))],
    };
  }

  /** Several threads can find one change. The earliest batch has its plainest form. */
  private firstOfBatches(accepted: AcceptedFailures): ChangedBehaviour[] {
    const indexOf = ({line}: {readonly line: ResultLine}): number => line.differential?.index ?? 0;
    const direct = new Set(
      this.ofBatches
        .flatMap(({change}) => rpcOf(change.kind) ?? [])
        .flatMap(({rpc, isIndirect}) => (isIndirect ? [] : rpc)),
    );
    const isRepeated = ({kind}: BehaviourChange): boolean =>
      rpcOf(kind)?.isIndirect === true && direct.has(rpcOf(kind)?.rpc ?? '');
    const sorted = this.ofBatches.filter(({change}) => !isRepeated(change)).sort((a, b) => indexOf(a) - indexOf(b));
    const byName = Map.groupBy(sorted, ({change}) => nameOfChange(change.kind));
    const kept = [...byName].map(([name, all]) => {
      const {line} = all[0] as (typeof all)[number];
      return {name, line, changes: all.filter((one) => one.line === line).map(({change}) => change)};
    });
    const shared = sharedTexts(kept.flatMap(({name, changes}) => (accepted.hasCause(name) ? [] : changes)));
    return kept.map(({name, line, changes}): ChangedBehaviour => {
      const first = changes[0] as BehaviourChange;
      const text = [...new Set(sharedTexts(changes).values())].join('. ');
      const {scenario, seed} = keyOfLine(line);
      return {
        ...reportedNames(name),
        text,
        sharedTexts: [...new Set(changes.flatMap((one) => shared.get(one) ?? []))],
        line: first.line,
        others: first.others,
        isOfExperiment: true,
        runCount: 1,
        example: {scenario, seed},
        isAccepted: accepted.hasCause(name),
      };
    });
  }
}
