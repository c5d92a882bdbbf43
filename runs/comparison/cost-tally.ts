// runs/comparison/cost-tally.ts: what all comparisons of costs have found. The result does not depend on the order
// in which they arrive.
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {reasonOf} from '../../base/host/file-failure.ts';
import {makeFolder} from '../../base/host/write-file.ts';
import {COST, type CostSummary, type ReportedCost} from '../../reports/baseline/cost-summary.ts';
import {logLine} from '../../reports/campaign/log-line.ts';
import {listed} from '../../reports/format.ts';
import type {CostPart} from '../baseline/cost/part.ts';
import {nameOfCost} from '../causes/names.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';

const pathsOf = ({index}: CostPart, at: number): NonNullable<ReportedCost['profiles']> => ({
  baseline: `${COST}/${index + 1}-${at + 1}-baseline.pb.gz`,
  build: `${COST}/${index + 1}-${at + 1}-build.pb.gz`,
});

function writeProfiles(out: string, part: CostPart): void {
  for (const [at, {profiles}] of part.differences.entries()) {
    if (profiles === undefined) continue;
    makeFolder(join(out, COST));
    for (const side of ['baseline', 'build'] as const)
      writeFileSync(join(out, pathsOf(part, at)[side]), Buffer.from(profiles[side], 'base64'));
  }
}

/** The results have them too, so a folder that takes no files must not end the campaign. */
export function saveProfiles(out: string, part: CostPart): void {
  try {
    writeProfiles(out, part);
  } catch (error) {
    console.error(logLine(`warning: no profiles of costs: ${reasonOf(error)}`));
  }
}

export class CostTally {
  private readonly parts: CostPart[] = [];

  add(part: CostPart): void {
    this.parts.push(part);
  }

  summary(accepted: AcceptedFailures, failsJob: boolean): CostSummary {
    const parts = this.parts.toSorted((a, b) => a.index - b.index);
    const differences = parts
      .flatMap((part) => part.differences.map((one, at) => ({...one, profiles: one.profiles && pathsOf(part, at)})))
      .sort((a, b) => Number(b.isWarning) - Number(a.isWarning) || b.ratio - a.ratio)
      .map(({ratio: _, ...one}): ReportedCost => {
        const name = nameOfCost(one.measure);
        return {...one, name, isAccepted: accepted.hasCause(name)};
      });
    const skipped = Map.groupBy(
      parts.flatMap((part) => part.skipped),
      ({why}) => why,
    );
    return {
      comparedCount: parts.reduce((sum, {comparedCount}) => sum + comparedCount, 0),
      actionCount: parts[0]?.actionCount,
      skipped: [...skipped].map(([why, all]) => `${listed(all.map(({action}) => action))}: ${why}`),
      failure: parts.find(({failure}) => failure !== undefined)?.failure,
      differences,
      failsJob,
    };
  }
}
