// runs/causes/same-bugs.ts: which causes are further symptoms of a bug that has a minimal reproduction. An experiment
// decides that (explain/cause/triggers.ts), and the report then has one entry for all of them.
// Guarantee: a symptom keeps its name, its runs and its place in the state. So accepting or resolving one cause never
// hides another, even if the experiment was wrong.
import {hasTriggers, type Trigger, triggersOf} from '../../explain/cause/triggers.ts';
import {checkNamed} from '../../history/findings/checks.ts';
import {componentOf} from '../../history/findings/component.ts';
import type {ReportedCause, ReportedSymptom} from '../../reports/campaign/campaign-report.ts';
import {isActive} from '../../reports/campaign/failing.ts';
import {runCountOf} from '../../reports/campaign/words.ts';
import {planSchema} from '../../scenarios/plan/plan.ts';
import type {State} from '../state/state.ts';
import {blamedFinding, severityOfCause} from './culprits.ts';
import type {Group, SmallCase} from './found.ts';
import {keyOfRun} from './run-key.ts';

export interface SameBugQuestion {
  /** Of the cause whose run is tried, and of the one that has these triggers. */
  readonly name: string;
  readonly bug: string;
  readonly triggers: readonly Trigger[];
}

/** One bug can break several rules, but it does so in one component and one part of it, and with the same harm. */
function kindOf(group: Group): string {
  const [finding] = group.counts.map(({like}) => blamedFinding(like));
  if (finding === undefined) return '';
  return [componentOf(finding), checkNamed(finding.check).topic, severityOfCause(group)].join(' ');
}

/** One leak is reported for each line that allocates for it, and for each gauge that counts it. */
function plainKeyOf({publicBug, runs}: Group): string | undefined {
  const [first] = runs;
  if (publicBug !== undefined || first?.finding.check !== 'leaks') return publicBug;
  return [first.finding.rule, first.finding.program, ...runs.map(keyOfRun).sort()].join();
}

export class SameBugs {
  private readonly state: State;
  private readonly asked = new Set<string>();
  private readonly triggers = new WeakMap<SmallCase, readonly Trigger[]>();

  constructor(state: State) {
    this.state = state;
  }

  /** What an earlier night has found out about the cause. */
  recall(group: Group): void {
    group.symptomOf ??= this.state.causes.find(({name}) => name === group.name)?.symptomOf;
  }

  /** Some need no experiment: those of one public bug, and leaks by one rule that come in the very same runs. */
  joinPlainOnes(groups: readonly Group[]): void {
    const alone = groups.filter(({symptomOf, counts}) => symptomOf === undefined && counts.length > 0);
    const isHead = ({name}: Group): boolean => groups.some(({symptomOf}) => symptomOf === name);
    for (const [key, same] of Map.groupBy(alone, plainKeyOf)) {
      const [bug, ...others] = same.toSorted(
        (a, b) => Number(isHead(b)) - Number(isHead(a)) || (a.name < b.name ? -1 : 1),
      );
      if (key === undefined) continue;
      for (const group of others) if (!isHead(group)) group.symptomOf = bug?.name;
    }
  }

  /** Is the bug that it belongs to among these causes? Then it needs no explanation of its own. */
  isSymptom({symptomOf}: Group, groups: ReadonlyMap<string, Group>): boolean {
    return symptomOf !== undefined && (groups.get(symptomOf)?.counts.length ?? 0) > 0;
  }

  /** The next pair that is worth an experiment. Each is returned once. */
  next(groups: readonly Group[]): SameBugQuestion | undefined {
    const alone = groups.filter(({symptomOf, counts}) => symptomOf === undefined && counts.length > 0);
    const candidates = alone.filter(({name}) => !groups.some(({symptomOf}) => symptomOf === name));
    for (const bug of alone) {
      const triggers = this.triggersOf(bug);
      for (const group of triggers.length === 0 ? [] : candidates) {
        const pair = `${bug.name} ${group.name}`;
        if (group === bug || this.asked.has(pair) || kindOf(group) !== kindOf(bug)) continue;
        this.asked.add(pair);
        if (this.mayHave(group, triggers)) return {name: group.name, bug: bug.name, triggers};
      }
    }
    return undefined;
  }

  /** A known bug has its own name, and a cause with a minimal reproduction of its own shows what it needs. */
  private mayHave(group: Group, triggers: readonly Trigger[]): boolean {
    if (group.diagnosis?.cure !== undefined) return false;
    const small = this.smallOf(group);
    const plan = small?.isSmall === true ? planSchema.safeParse(small.plan).data : undefined;
    return plan === undefined || (hasTriggers(plan, triggers) && this.triggersOf(group).length <= triggers.length + 1);
  }

  private smallOf({name, small, explanation}: Group): SmallCase | undefined {
    return explanation?.reused === undefined ? small : this.state.causes.find((one) => one.name === name)?.small;
  }

  private triggersOf(group: Group): readonly Trigger[] {
    const small = this.smallOf(group);
    if (small?.isSmall !== true || group.explanation === undefined) return [];
    if (!this.triggers.has(small)) {
      const plan = planSchema.safeParse(small.plan).data;
      this.triggers.set(small, plan === undefined ? [] : triggersOf(plan));
    }
    return this.triggers.get(small) ?? [];
  }
}

function symptomOfCause(cause: ReportedCause): ReportedSymptom {
  const {name, printedName, status, title, page, command} = cause;
  return {name, printedName, status, title, page, command, runCount: runCountOf(cause)};
}

function withSymptoms(bug: ReportedCause, others: readonly ReportedCause[]): ReportedCause {
  const all = [bug, ...others];
  const scenarios = [...new Set(all.flatMap((one) => one.scenarios.map(({scenario}) => scenario)))];
  return {
    ...bug,
    // A new symptom could be a new bug after all.
    status: all.some(({status}) => status === 'new') ? 'new' : bug.status,
    scenarios: scenarios.map((scenario) => ({
      scenario,
      runCount: all.reduce((sum, one) => sum + runCountOf(one, scenario), 0),
    })),
    symptoms: others.map(symptomOfCause),
  };
}

/** One entry for each bug. `bugOf`: the name of the cause of which this one is a symptom. */
export function oneForEachBug(
  causes: readonly ReportedCause[],
  bugOf: (name: string) => string | undefined,
): ReportedCause[] {
  const headOf = (cause: ReportedCause): ReportedCause | undefined =>
    causes.find(
      (bug) =>
        bug.name === bugOf(cause.name) &&
        bugOf(bug.name) === undefined &&
        (bug.status === cause.status || (isActive(bug) && isActive(cause))) &&
        bug.severity === cause.severity &&
        bug.isDifference === cause.isDifference &&
        (bug.regression === undefined) === (cause.regression === undefined) &&
        (cause.age?.verdict !== 'undecided' || bug.age?.verdict === 'undecided') &&
        bug.comparison?.verdict === cause.comparison?.verdict,
    );
  return causes
    .filter((cause) => headOf(cause) === undefined)
    .map((bug) => {
      const others = causes.filter((cause) => headOf(cause) === bug);
      return others.length === 0 ? bug : withSymptoms(bug, others);
    });
}
