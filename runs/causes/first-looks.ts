// runs/causes/first-looks.ts: what a cause gets as soon as it is found: the number of a public bug, and then its page.

import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {needsRecord, publicBugsWith} from '../../explain/cause/public-bug.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {CampaignSpec} from '../spec.ts';
import {blamedFinding, blameOf} from './culprits.ts';
import type {Group, KeptRun} from './found.ts';
import type {RunSource} from './run-source.ts';
import type {CauseTask} from './tasks.ts';

interface FirstLooksOptions {
  readonly out: string;
  readonly program: string;
  readonly spec: CampaignSpec;
}

export class FirstLooks {
  private readonly options: FirstLooksOptions;
  private readonly sourceOf: (run: KeptRun) => RunSource | undefined;
  /** The number of builds in the run that was last asked about. */
  private readonly asked = new WeakMap<Group, number>();
  private readonly described = new WeakSet<Group>();

  constructor(options: FirstLooksOptions, sourceOf: (run: KeptRun) => RunSource | undefined) {
    this.options = options;
    this.sourceOf = sourceOf;
  }

  /** A night on another build asks again, because that can have the fix. */
  nextPublicBug(groups: Iterable<Group>): [CauseTask, KeptRun] | undefined {
    const {overrides} = this.options.spec;
    if (buildsIn(overrides) === undefined) return undefined;
    for (const group of groups) {
      // A run with the fewest builds says most about one of them.
      const [run] = group.runs.toSorted((a, b) => a.releases.length - b.releases.length);
      if (run === undefined || group.publicBug !== undefined) continue;
      if (run.releases.length >= (this.asked.get(group) ?? Number.POSITIVE_INFINITY)) continue;
      this.asked.set(group, run.releases.length);
      const finding = blamedFinding(run);
      if (publicBugsWith(finding).length === 0) continue;
      const source = needsRecord(finding) ? this.sourceOf(run) : undefined;
      return [{kind: 'recognise', name: group.name, finding, releases: run.releases, overrides, run: source}, run];
    }
    return undefined;
  }

  /** A page costs a replay. */
  nextPage(groups: Iterable<Group>, isWanted: (group: Group) => boolean): [CauseTask, KeptRun] | undefined {
    const {out, program} = this.options;
    for (const group of groups) {
      const hasPage = (group.firstPage ?? group.explanation) !== undefined || this.described.has(group);
      if (hasPage || !isWanted(group)) continue;
      const run = group.runs.find(({record}) => record !== undefined && existsSync(join(out, record)));
      const source = run && this.sourceOf(run);
      if (run === undefined || source?.record === undefined) continue;
      this.described.add(group);
      const files = {out, program, path: source.record};
      return [{kind: 'describe', run: source, name: group.name, ...files, ...blameOf(run)}, run];
    }
    return undefined;
  }

  /** The run of its page has turned out to have another cause. */
  dropPage(group: Group): void {
    group.firstPage = undefined;
    this.described.delete(group);
  }
}
