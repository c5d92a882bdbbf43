// cli/compat/known-bug-fields.ts: fields that the JSON of `known-bugs`, `known-bugs show` and `known-bugs find` keeps from etcdsim 0.1.

import type {SearchField} from '../../history/search-fields.ts';
import type {CaseOptions} from '../../library/api/case.ts';
import {releasesIn} from '../../library/file/release-range.ts';
import {isAnnounced, outcomeOf} from '../../library/run/outcome.ts';
import type {JobResult} from '../../runs/jobs/job-result.ts';
import type {KnownBug} from '../../scenarios/known-bugs/known-bug.ts';
import type {Change} from '../../server-core/release/ledger/change.ts';
import {idsOf} from '../../server-core/release/ledger/change.ts';
import {LEDGER} from '../../server-core/release/ledger/ledger.ts';
import {releaseOf} from '../../server-core/release/release.ts';
import {SIMULATED} from '../../server-core/release/released.ts';
import {programName} from '../program-name.ts';

/** Releases with a bug: from the first one up to `before`, which is not among them. */
interface Range {
  readonly from: string;
  readonly before: string;
}

/** `seam`: the switches of the ledger for this bug, '' if there is none. `search`: how the bug is shown, or why it is not. */
export function bugFields(id: string, bug: KnownBug): {what: string; ranges: Range[]; seam: string; search: string} {
  const switches = switchesOf(id);
  return {
    what: bug.title,
    ranges: rangesOf(releasesIn(bug.releases, id)),
    seam: switches.map(({name}) => name).join(', '),
    search: bug.notShown ?? switches[0]?.change.see ?? `the case ${bug.case}`,
  };
}

/** The changes that are named after the bug; without one, those that mention it. */
function switchesOf(id: string): {readonly name: string; readonly change: Change}[] {
  const all = Object.entries(LEDGER).flatMap(([part, changes]) =>
    Object.entries<Change>(changes)
      .filter(([, change]) => change.notSimulated === undefined && idsOf(change).includes(id))
      .map(([name, change]) => ({name: `${part}: ${name}`, change})),
  );
  const named = all.filter(({change}) => idsOf(change)[0] === id);
  return named.length > 0 ? named : all;
}

/** A bug of the newest release has no end yet: its range ends before the next minor. */
function rangesOf(affected: readonly string[]): Range[] {
  const ranges: Range[] = [];
  const all = [...SIMULATED.values()].flat();
  const {major, minor} = releaseOf(all.at(-1) ?? '');
  let from: string | undefined;
  for (const release of [...all, `${major}.${minor + 1}.0`]) {
    if (affected.includes(release)) from ??= release;
    else if (from !== undefined) {
      ranges.push({from, before: release});
      from = undefined;
    }
  }
  return ranges;
}

/** What the runs of `known-bugs find` have shown. */
export class Search {
  private readonly subject: {readonly id: string; readonly release: string};
  private readonly hasBug: boolean;
  private readonly options: CaseOptions;
  private readonly startedMs = performance.now();
  private readonly totals = {tries: 0, eventCount: 0, simulatedUs: 0};
  /** The failed run with the lowest seed. */
  private first: JobResult | undefined;

  constructor(id: string, bug: KnownBug, release: string, options: CaseOptions) {
    this.subject = {id, release};
    this.hasBug = releasesIn(bug.releases, id).includes(release);
    this.options = options;
  }

  add(result: JobResult): void {
    this.totals.tries++;
    this.totals.eventCount += result.eventCount;
    this.totals.simulatedUs += result.simulatedUs;
    if (result.verdict === 'violation' && (this.first === undefined || result.seed < this.first.seed))
      this.first = result;
  }

  /** The JSON document of a single run, with fields(). */
  withFields(text: string): string {
    return `${JSON.stringify({...this.fields(), ...JSON.parse(text)})}\n`;
  }

  /** `found` and `replay` are absent if no run failed. A search has no budget of events. */
  fields(): Record<SearchField, unknown> {
    const {subject, first} = this;
    const again = `${programName()} known-bugs find ${subject.id} --release ${subject.release}`;
    return {
      ...subject,
      ...this.totals,
      found: first && this.foundIn(first),
      isBudgetSpent: false,
      seconds: (performance.now() - this.startedMs) / 1000,
      replay: first && `${again} --seeds ${first.seed}`,
    };
  }

  private foundIn({seed, findings, simulatedUs}: JobResult): object {
    const [finding, ...others] = findings.filter(({kind}) => kind === 'violation');
    const otherChecks = [...new Set(others.map(({check}) => check))].filter((check) => check !== finding?.check).sort();
    const outcome = outcomeOf({failure: undefined, findings, virtualUs: simulatedUs}, {});
    const isThisBug = this.hasBug && isAnnounced(outcome, true, this.options);
    return {seed, finding, atUs: finding?.atUs ?? simulatedUs, otherChecks, isThisBug};
  }
}
