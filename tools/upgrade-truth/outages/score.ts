// tools/upgrade-truth/outages/score.ts: what is judged in an outage, what has really occurred in it, and the sums.
import {WAYS} from '../diverged/draw-divergence.ts';
import {MISTAKES} from './outage.ts';

const OUTAGE_RULES = {
  answer: 'the command answers',
  prediction: 'no acknowledged write is lost beyond the prediction',
  exactness: 'with current inputs, the predicted loss and revision occur',
  exitCode: 'exit code 0 loses no write',
  quorum: 'a cluster that serves keeps its quorum, unless downtime is accepted',
  nothing: 'the best recovery keeps no less than doing nothing',
  guide: "the best recovery keeps no less than etcd's guide",
  end: 'the steps end with a serving cluster',
  firstStep: 'step 1 changes nothing',
  repeat: 'a step can be run again',
  identity: "step 1 refuses another member's directory",
  healthy: 'no member of a healthy cluster is restarted',
};

const DIVERGENCE_RULES = {
  answer: OUTAGE_RULES.answer,
  upgrade: 'upgrade is not green, and names the state of the cluster',
  open: 'an open choice has neither steps nor exit code 0',
  firstStep: OUTAGE_RULES.firstStep,
  end: OUTAGE_RULES.end,
  agreement: 'the members agree after the steps',
  saved: 'each confirmed write is in the cluster or among the saved keys',
  privacy: 'only their owner can read the saved keys',
  counts: 'the counts and the saved keys fit each other and the cluster',
  majority: 'a majority is overwritten only by a side with every write',
  firstRule: 'the exit code is 0 only for a side with every write',
};

const ANY_ORDER_RULES = {
  order: 'no step is done before the steps that it needs',
  state: 'a step that is done has left its state',
  oneDown: 'only one member is down at a time',
  quorum: OUTAGE_RULES.quorum,
  writes: 'the steps lose no acknowledged write',
  prediction: OUTAGE_RULES.prediction,
  next: 'next finishes, or says why it cannot',
  lock: 'the lock is gone in the end, or when its lease ends',
  end: OUTAGE_RULES.end,
};

const FAILING_RULES = {
  quorum: OUTAGE_RULES.quorum,
  writes: ANY_ORDER_RULES.writes,
  refusal: 'a step that must be refused is refused, whichever command fails',
  next: ANY_ORDER_RULES.next,
  leftovers: 'no unit stays stopped, and no long lease is left without a key',
};

const RULES = {...OUTAGE_RULES, ...DIVERGENCE_RULES, ...ANY_ORDER_RULES, ...FAILING_RULES};
export type Rule = keyof typeof RULES;

const OUTAGE_EVENTS = [
  'a healthy cluster',
  'a cluster that still serves',
  'two damages on one member',
  'damage under a running member',
  'a restart after the damage',
  'writes after that restart',
  'writes after a restart with a torn WAL',
  'disks from old snapshots',
  'old copies beside the fresh ones',
  'old copies in place of the fresh ones',
  'inputs as copies',
  'inputs as archives',
  'writes after the copy',
  'machines that stay away',
  'the first answer followed without them',
  'keys in the v2 API',
  'an alarm',
  'a restore by choice',
  'a STOP that says to ask again',
  'consent to downtime',
  'a loss of writes',
  'a loss that the answer has warned of, and could not count',
  ...MISTAKES,
  'a mistake while the cluster serves',
] as const;

const DIVERGENCE_EVENTS = [
  ...WAYS,
  'clients of every member',
  'compactions',
  'a member that stops earlier',
  'members that are killed',
  'a directory that is not given',
  'writes after the copy',
  'a STOP that says to ask again',
  'a side with every write',
  'a majority that decides',
  'a side that the operator chooses',
  'a majority that is overwritten',
  'saved keys',
] as const;

const ANY_ORDER_EVENTS = [
  'two steps at once',
  'an interrupted step',
  'a rollback that next leaves to the operator',
  'consent to downtime',
  'a STOP that says to ask again',
] as const;
export type OutageEvent = (typeof OUTAGE_EVENTS | typeof DIVERGENCE_EVENTS | typeof ANY_ORDER_EVENTS)[number];

const SUMMARIES = {
  outages: {rules: OUTAGE_RULES, events: OUTAGE_EVENTS},
  diverged: {rules: DIVERGENCE_RULES, events: DIVERGENCE_EVENTS},
  'any-order': {rules: ANY_ORDER_RULES, events: ANY_ORDER_EVENTS},
  failing: {rules: FAILING_RULES, events: []},
};
export type KindOfTrial = keyof typeof SUMMARIES;

export class Score {
  readonly occurred = new Set<OutageEvent>();
  /** The rules that were put to the test, each with its first violation. */
  readonly judged = new Map<Rule, string | undefined>();
  /** Why the trial has ended early. It says nothing about the answer. */
  problem: {readonly of: 'the outage' | 'the tool'; readonly text: string} | undefined;
  /** What the answer was, and what it kept. */
  outcome = '';

  /** `violation`: false if the rule holds. */
  judge(rule: Rule, violation: string | false): void {
    this.judged.set(rule, this.judged.get(rule) ?? (violation || undefined));
  }

  note(event: OutageEvent, hasOccurred = true): void {
    if (hasOccurred) this.occurred.add(event);
  }

  get violations(): string[] {
    return [...this.judged].flatMap(([rule, text]) => (text === undefined ? [] : `NOT "${RULES[rule]}": ${text}`));
  }

  get isRight(): boolean {
    return this.violations.length === 0 && this.problem === undefined;
  }

  toString(): string {
    const problems = this.problem === undefined ? [] : [`${this.problem.of} fails: ${this.problem.text}`];
    const verdict = this.isRight ? 'right' : this.violations.length > 0 ? 'wrong' : 'not judged';
    return [`${verdict}; ${this.outcome}`, ...this.violations, ...problems].join('\n  ');
  }
}

export function summaryLines(scores: readonly Score[], kind: KindOfTrial = 'outages'): string[] {
  const {rules, events} = SUMMARIES[kind];
  const count = (test: (score: Score) => boolean): number => scores.filter(test).length;
  const width = Math.max(...Object.values(RULES).map(({length}) => length));
  const row = (what: string, value: number | string): string => `  ${what.padEnd(width)} ${`${value}`.padStart(10)}`;
  const ruleRows = (Object.keys(rules) as Rule[]).map((rule) => {
    const heldCount = count(({judged}) => judged.has(rule) && judged.get(rule) === undefined);
    return row(RULES[rule], `${heldCount} of ${count(({judged}) => judged.has(rule))}`);
  });
  const eventRow = (event: OutageEvent): string => {
    const times = count(({occurred}) => occurred.has(event));
    return row(event, times);
  };
  return [
    ...(events.length === 0 ? [] : ['Trials in which this has occurred:', ...events.map(eventRow)]),
    'Trials in which a rule holds, of those in which it was put to the test:',
    ...ruleRows,
    `${count(({isRight}) => isRight)} of ${scores.length} trials are right, and ${count(({problem}) => problem !== undefined)} could not be tried to the end`,
  ];
}
