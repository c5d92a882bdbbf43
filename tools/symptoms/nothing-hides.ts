// tools/symptoms/nothing-hides.ts: `npm run tool -- nothing-hides --seeds A..B` measures whether accepted bugs hide another
// one, and how often their own failures are not accepted. docs/contributors/measurements.md has the method. Take seeds from which no
// symptom was derived. Further options: --releases A,B, --scenarios A,B, and --plan FILE in place of both.
import {parseArgs} from 'node:util';
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {parseSeeds} from '../../cli/options/values.ts';
import {kindAfterAct} from '../../explain/cause/own-condition.ts';
import {type RecordedRun, repeatableOf} from '../../explain/cause/record-repeatable.ts';
import type {Repeatable} from '../../explain/cause/repeatable.ts';
import {costOf, UNLIMITED} from '../../explain/repeat/budget.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {exactSymptomOf} from '../../history/findings/same-failure.ts';
import {attributionOf} from '../../runs/causes/attribute.ts';
import {nameOfCure} from '../../runs/causes/names.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {runTool} from '../run-tool.ts';
import {type GeneratedRun, generatedRuns, RUN_OPTIONS} from './generated-runs.ts';

const ALL_BUGS: readonly string[] = [...KNOWN_BUGS.keys()];

/** The name under which the run is accepted if the catalogue lacks the `hidden` bug, and all others are accepted. */
async function acceptedAs(run: RecordedRun, hidden?: string): Promise<string | undefined> {
  const bugs = run.bugs.filter((id) => id !== hidden);
  const seen: RecordedRun = {...run, bugs, about: (violation) => ({...run.about(violation), bugs})};
  const {diagnosis, hasOther} = await attributionOf(seen, {
    changes: [],
    accepted: ALL_BUGS.filter((id) => id !== hidden),
  });
  return hasOther ? undefined : nameOfCure(diagnosis);
}

const candidatesOf = (failure: Repeatable): string[] =>
  ALL_BUGS.filter((id) => failure.conditionOf([id]).kind === 'occurred');

/** The candidates whose fix prevents the failure. If there are several, the failure must remain with the others fixed. */
async function causesOf(failure: Repeatable): Promise<string[]> {
  const candidates = candidatesOf(failure);
  const causes: string[] = [];
  for (const id of candidates) {
    const others = candidates.filter((other) => other !== id);
    if ((await failure.endingOf({fixes: [id]}, 0, true)) === 'fails') continue;
    if (others.length === 0 || (await failure.endingOf({fixes: others}, 0, true)) === 'fails') causes.push(id);
  }
  return causes;
}

interface HiddenCounts {
  failures: number;
  /** An accepted bug of the release has each symptom too. */
  sameSymptom: number;
  /** Such a bug has also acted. */
  sameSymptomAndAct: number;
  /** The fixes of the accepted bugs alone make the symptoms disappear. */
  goneByLuck: number;
  accepted: number;
}

class Measurement {
  readonly hidden = new Map<string, HiddenCounts>();
  readonly failed: {readonly name: string; readonly symptoms: readonly string[]; readonly isAccepted: boolean}[] = [];
  /** Symptoms that have remained with all fixes, such as those of a bug without a switch. No number can accept them. */
  readonly unfixable = new Set<string>();
  readonly events = {runs: 0, attribution: 0};

  async add({plan, seed, name}: GeneratedRun): Promise<void> {
    const {record} = runPlan(plan, {seed});
    if (record.verdict !== 'violation') return;
    const run = await repeatableOf(record, name);
    const before = UNLIMITED.used;
    const isAccepted = (await acceptedAs(run)) !== undefined;
    this.events.attribution += UNLIMITED.used - before;
    this.events.runs += costOf(record);
    this.failed.push({name, symptoms: [...new Set(run.violations.map(exactSymptomOf))], isAccepted});
    const caused = new Map<string, Finding[]>();
    for (const violation of run.violations) {
      const failure = run.about(violation);
      const remains = !isAccepted && (await failure.endingOf({fixes: run.bugs}, 0)) === 'fails';
      if (remains && candidatesOf(failure).length === 0) this.unfixable.add(exactSymptomOf(violation));
      for (const id of await causesOf(failure)) caused.set(id, [...(caused.get(id) ?? []), violation]);
    }
    for (const [id, violations] of caused) await this.hide(id, violations, run, name);
  }

  private async hide(id: string, violations: readonly Finding[], run: RecordedRun, name: string): Promise<void> {
    const counts = this.hidden.getOrInsertComputed(id, () => ({
      failures: 0,
      sameSymptom: 0,
      sameSymptomAndAct: 0,
      goneByLuck: 0,
      accepted: 0,
    }));
    const fixes = run.bugs.filter((other) => other !== id);
    const endings: string[] = [];
    for (const one of violations) endings.push(await run.about(one).endingOf({fixes}, 0));
    counts.failures++;
    if (violations.every((one) => fixes.some((other) => kindAfterAct(other, one) === 'occurred'))) counts.sameSymptom++;
    if (violations.every((one) => candidatesOf(run.about(one)).length > 1)) counts.sameSymptomAndAct++;
    if (!endings.includes('fails')) counts.goneByLuck++;
    const cause = await acceptedAs(run, id);
    if (cause === undefined) return;
    counts.accepted++;
    console.log(`${id} hides behind ${cause} in ${name}: ${violations.map(exactSymptomOf).join('; ')}`);
  }
}

function* runsOfPlan(file: string, seeds: string): Generator<GeneratedRun> {
  const plan = parsePlan(JSON.parse(readText(file)), file);
  const {first, last} = parseSeeds(seeds);
  for (let seed = first; seed <= last; seed++) yield {plan, seed, name: `--seed ${seed}`};
}

await runTool('nothing-hides', async () => {
  const {seeds, plan, ...choice} = parseArgs({options: {...RUN_OPTIONS, plan: {type: 'string'}}}).values;
  if (seeds === undefined) throw new InputError('give the seeds, as in --seeds 200001..200500');
  const measurement = new Measurement();
  for (const run of plan === undefined ? generatedRuns({...choice, seeds}) : runsOfPlan(plan, seeds))
    await measurement.add(run);
  const {hidden, failed, unfixable, events} = measurement;
  const known = failed.filter(({symptoms}) => !symptoms.some((one) => unfixable.has(one)));
  const refused = known.filter(({isAccepted}) => !isAccepted);
  for (const {name, symptoms} of refused) console.log(`not accepted: ${name}: ${symptoms.join('; ')}`);
  console.table(Object.fromEntries(hidden));
  const total = (column: keyof HiddenCounts): number => [...hidden.values()].reduce((sum, one) => sum + one[column], 0);
  console.log(`${total('accepted')} of ${total('failures')} failures of a hidden bug were accepted`);
  console.log(`${refused.length} of ${known.length} failed runs of accepted bugs were not accepted`);
  console.log(`${failed.length - known.length} more have a symptom that no fix prevents: ${[...unfixable].join('; ')}`);
  console.log(
    `the attribution costs ${(events.attribution / events.runs).toFixed(1)} times as much as the failed runs`,
  );
  return total('accepted') === 0 ? EXIT_OK : EXIT_VIOLATION;
});
