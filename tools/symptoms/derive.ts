// tools/symptoms/derive.ts: which symptoms a plan or a case proves for known bugs.
// A symptom is proven if it occurs while the bug is the only one that is switched on, after an act of that bug and of
// no other, and if its rule holds with several seeds once that bug is fixed too.
import {ownCondition} from '../../explain/cause/own-condition.ts';
import type {Symptoms} from '../../explain/cause/symptoms.ts';
import type {Observed} from '../../explain/repeat/experiments.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {assertionOf, exactSymptomOf, isExit} from '../../history/findings/same-failure.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import {violationsIn} from './generated-runs.ts';

/** Variation 0 has the seed of the run. */
export type Repeat = (fixes: readonly string[], variation: number) => Promise<Observed>;

/** The fixes of the other bugs move the timing, so the bug alone may need another seed. */
const SEEDS_ALONE = 3;
const SEEDS_FIXED = 5;

/** The bugs that have acted for the finding, the latest first. */
const actedFor = (finding: Finding, {acts, record}: Observed): string[] =>
  [...new Set(acts.map(({change}) => change).reverse())].filter(
    (id) => ownCondition(id, finding, acts, record).kind !== 'absent',
  );

/** The text of an assertion belongs to one case, so it is no symptom. */
const generalFindings = ({record}: Observed): Finding[] =>
  violationsIn(record).filter((one) => assertionOf(one) === undefined || isExit(one));

export class Derivation {
  readonly symptoms: Record<string, readonly string[]>;
  /** Symptoms, each with its releases, that have occurred with all known bugs fixed. There they prove nothing. */
  private readonly background = new Set<string>();
  private readonly onProven: (id: string, symptom: string, name: string) => void;

  constructor(known: Symptoms, onProven: (id: string, symptom: string, name: string) => void) {
    this.symptoms = {...known};
    this.onProven = onProven;
  }

  /** Makes the run with `fixes`, and further runs only if it has a finding that the table does not explain. */
  async learnFrom(name: string, repeat: Repeat, fixes: readonly string[] = []): Promise<void> {
    const first = await repeat(fixes, 0);
    const bugs = fixableBugsIn(first.record.releases);
    const keyOf = (finding: Finding): string => `${first.record.releases.join()} ${exactSymptomOf(finding)}`;
    const openIn = (run: Observed): Finding[] =>
      generalFindings(run).filter(
        (one) => !this.background.has(keyOf(one)) && !actedFor(one, run).some((id) => this.has(id, one)),
      );
    // Another defect can have several messages, so it is not enough that the fixed runs lack the very same symptom.
    const brokenAnyway = new Set<string>();
    let fixedCount = 0;
    const runFixed = async (count: number): Promise<void> => {
      for (; fixedCount < count; fixedCount++)
        for (const one of generalFindings(await repeat(bugs, fixedCount))) {
          this.background.add(keyOf(one));
          brokenAnyway.add(one.rule);
        }
    };
    const suspects = (): string[] => openIn(first).flatMap((one) => actedFor(one, first));
    if (suspects().length > 0) await runFixed(1);
    for (let variation = 0; variation < SEEDS_ALONE; variation++)
      for (const id of new Set(suspects())) {
        if (!bugs.includes(id) || !suspects().includes(id)) continue;
        const others = bugs.filter((other) => other !== id);
        const alone = await repeat(others, variation);
        const own = (): Finding[] =>
          openIn(alone).filter((one) => !brokenAnyway.has(one.rule) && actedFor(one, alone).join() === id);
        if (own().length > 0) await runFixed(SEEDS_FIXED);
        for (const symptom of new Set(own().map(exactSymptomOf))) {
          this.symptoms[id] = [...(this.symptoms[id] ?? []), symptom].sort();
          this.onProven(id, symptom, name);
        }
      }
  }

  private has(id: string, finding: Finding): boolean {
    return this.symptoms[id]?.includes(exactSymptomOf(finding)) === true;
  }
}
