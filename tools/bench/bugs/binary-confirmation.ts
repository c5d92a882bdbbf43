// tools/bench/bugs/binary-confirmation.ts: which bug a failed run on a binary has found. Its plan must fail on a build with that bug
// alone, and must not fail in that way on the clean build. These runs have processes of their own, so the campaign does not pay for them.

import {rmSync} from 'node:fs';
import {join} from 'node:path';
import {RECORD_FILE} from '../../../base/run-files.ts';
import {isDifference, isIndependent} from '../../../history/findings/independent.ts';
import {exactSymptomOf, type Identity, isAlike} from '../../../history/findings/same-failure.ts';
import {keyOfLine, type ResultLine} from '../../../runs/output/result-line.ts';
import {type BuildWithBug, bugsOf, type ListedBuild} from './build-list.ts';
import {resultsOf, startCommand} from './watched-campaign.ts';

/** From that of the run on. Another binary moves the timing, so one seed could pass by chance. */
const SEED_COUNTS = {clean: 6, alone: 2} as const;

/** A clean build has the same failures of its client and its proxies in every campaign, so each is confirmed only once. */
const independentOfClean = new Set<string>();

interface FailedRun {
  readonly record: string;
  readonly seed: number;
  readonly finding: Identity;
}

const violationsOf = ({verdict, findings = []}: ResultLine): readonly Identity[] =>
  verdict === 'violation' ? findings : [];

export class BinaryConfirmation {
  /** The CPU seconds of the campaign until each bug was found, by its name. */
  readonly foundAt = new Map<string, number>();
  private readonly bugsBySymptom = new Map<string, BuildWithBug>();
  private readonly build: ListedBuild;
  private readonly checkout: string;
  private readonly out: string;

  /** `out`: that of the campaign. */
  constructor(build: ListedBuild, checkout: string, out: string) {
    this.build = build;
    this.checkout = checkout;
    this.out = out;
  }

  get missing(): BuildWithBug[] {
    return bugsOf(this.build).filter(({name}) => !this.foundAt.has(name));
  }

  /** Call it for one result after the other. A clean build has rare failures too, so each decision is printed with its symptom. */
  async judge(line: ResultLine, seconds: number): Promise<void> {
    // Only with a baseline does a difference from the model fail the job.
    const [finding] = [...violationsOf(line), ...(this.build.as === 'baseline' ? (line.differences ?? []) : [])];
    if (finding === undefined || line.folder === undefined || this.missing.length === 0) return;
    const run = {record: join(this.out, line.folder, RECORD_FILE), seed: keyOfLine(line).seed, finding};
    const decision = await this.decide(run, seconds);
    console.error(`${this.build.name}, ${Math.round(seconds)} s, ${line.run}: ${decision}: ${exactSymptomOf(finding)}`);
  }

  private async decide(run: FailedRun, seconds: number): Promise<string> {
    const bug = await this.suspectOf(run);
    if (bug === undefined) return 'no missing bug fails alone';
    if (this.foundAt.has(bug.name)) return `${bug.name} again`;
    if (await this.failsOnClean(run)) return 'the clean build fails too';
    this.foundAt.set(bug.name, seconds);
    return `FOUND ${bug.name}`;
  }

  private async failsOnClean(run: FailedRun): Promise<boolean> {
    const {clean} = this.build;
    const key = `${clean} ${exactSymptomOf(run.finding)}`;
    if (independentOfClean.has(key)) return true;
    const fails = await this.failsOn(clean, run, SEED_COUNTS.clean);
    if (fails && isIndependent(run.finding)) independentOfClean.add(key);
    return fails;
  }

  /** Most failures repeat a frequent bug, so the last one with that symptom is tried first. */
  private async suspectOf(run: FailedRun): Promise<BuildWithBug | undefined> {
    if (this.build.combines === undefined) return this.build;
    const symptom = exactSymptomOf(run.finding);
    for (const bug of new Set([this.bugsBySymptom.get(symptom) ?? [], this.missing].flat())) {
      if (!(await this.failsOn(bug.binary, run, SEED_COUNTS.alone))) continue;
      this.bugsBySymptom.set(symptom, bug);
      return bug;
    }
    return undefined;
  }

  private async failsOn(binary: string, {record, seed, finding}: FailedRun, seedCount: number): Promise<boolean> {
    const out = `${this.out}-confirmation`;
    rmSync(out, {recursive: true, force: true});
    const words = [
      'run',
      '--plan',
      record,
      '--binary',
      binary,
      '--seeds',
      `${seed}..${seed + seedCount - 1}`,
      '--no-explain',
    ];
    if (isDifference(finding)) words.push('--fail-on', `difference=${finding.expectation}`);
    const lines = await resultsOf(startCommand(this.checkout, words, out));
    const fails = lines.flatMap(violationsOf).some((one) => isAlike(finding, one));
    if (!fails && lines.length < seedCount) throw new Error(`not all seeds have run; see ${out}.txt`);
    return fails;
  }
}
