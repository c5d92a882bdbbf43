// runs/guide/shares.ts: which scenario runs next in a guided campaign. Each gets a share of the work, counted in
// events, so a cheap one runs early and often. The share grows with its calls of changed functions.
// This is weighted fair queueing.
// A scenario that has never run could not earn a share, so first runs have a part of the work for themselves.

/** So even the longest scenario has its first run after a few runs of each other one. */
const GUESS_MAX = 150_000;
/** A run that has ended at once has still cost a start. */
const WORK_MIN = 5_000;
/** The part of the work that goes to the callers of changed functions. The rest is for effects at a distance. */
const AIMED_PART = 0.85;
/** While few scenarios have run, they divide this many shares. */
const AIMED_SHARES_MIN = 8;
/** The least part of the work that goes to first runs, until every scenario has had one. */
const FIRST_RUNS_PART = 1 / 3;

/** What is known about a scenario before its first run. */
export interface Prior {
  /** The events of its next plan. */
  readonly guess: number;
  /** The events of a run that was measured. A script costs much more than its plan shows. */
  readonly measured?: number | undefined;
  /** The changed functions that it has reached in an earlier campaign. */
  readonly changed: readonly string[];
  /** See Scenario. */
  readonly share?: number | undefined;
}

export interface RunYield {
  /** Events. */
  readonly work: number;
  /** How often it has called each changed function, and reached each changed line. */
  readonly calls: Readonly<Record<string, number>>;
}

interface Account {
  readonly guess: number;
  readonly share: number;
  /** Of its first run; expected, until that has ended. */
  firstWork: number;
  readonly calls: Map<string, number>;
  startedCount: number;
  endedCount: number;
  work: number;
}

const sumOf = (values: Iterable<number>): number => [...values].reduce((sum, value) => sum + value, 0);

const leastOf = <T>(items: readonly T[], costOf: (item: T) => number): T | undefined =>
  items.toSorted((a, b) => costOf(a) - costOf(b))[0];

const workPerRun = ({guess, work, endedCount}: Account): number => (endedCount === 0 ? guess : work / endedCount);

/** The root, because a few calls in the right situation can be worth more than many. */
const callRateOf = ({calls, work, guess}: Account, name: string): number =>
  Math.sqrt((calls.get(name) ?? 0) / (work === 0 ? guess : work));

export class Shares {
  private readonly accounts = new Map<string, Account>();

  add(name: string, {guess, measured = guess, changed, share = 1}: Prior): void {
    const calls = new Map(changed.map((one) => [one, 1]));
    const counts = {startedCount: 0, endedCount: 0, work: 0, firstWork: measured};
    this.accounts.set(name, {guess: Math.min(GUESS_MAX, guess), share, calls, ...counts});
  }

  /** Of all runs that have begun; expected, for those that have not ended. */
  get work(): number {
    return sumOf([...this.accounts.values()].map((account) => account.startedCount * workPerRun(account)));
  }

  /** It has no more runs. */
  remove(name: string): void {
    this.accounts.delete(name);
  }

  /**
   * The scenario that would have used the least of its share after one more run. Undefined: none is left.
   * `otherWork`: what has gone to something else, and of which first runs must get their part too.
   */
  next(otherWork = 0): string | undefined {
    const informed = [...this.accounts.values()].filter(({endedCount, calls}) => endedCount + calls.size > 0);
    const aims = aimsOf(informed);
    const all = [...this.accounts].map(([name, account]) => {
      const shares = account.share * (aims.get(account) ?? 1);
      return {name, account, shares};
    });
    const untried = leastOf(
      all.filter(({account}) => account.startedCount === 0),
      ({account, shares}) => account.firstWork / shares,
    );
    const best =
      untried !== undefined && this.hasRoomFor(untried.account, otherWork)
        ? untried
        : leastOf(all, ({account, shares}) => ((account.startedCount + 1) * workPerRun(account)) / shares);
    if (best !== undefined) best.account.startedCount++;
    return best?.name;
  }

  private hasRoomFor(untried: Account, otherWork: number): boolean {
    const started = [...this.accounts.values()].filter(({startedCount}) => startedCount > 0);
    const first = sumOf(started.map(({firstWork}) => firstWork)) + untried.firstWork;
    const later = sumOf(started.map((account) => (account.startedCount - 1) * workPerRun(account)));
    return first <= FIRST_RUNS_PART * (first + later + otherWork);
  }

  learn(name: string, {work, calls}: RunYield): void {
    const account = this.accounts.get(name);
    if (account === undefined) return;
    account.endedCount++;
    account.work += Math.max(WORK_MIN, work);
    if (account.endedCount === 1) account.firstWork = account.work;
    for (const [one, count] of Object.entries(calls)) account.calls.set(one, (account.calls.get(one) ?? 0) + count);
  }
}

/** Each changed function or line that has run gets an equal part, which its callers divide by their rates. */
function aimsOf(informed: readonly Account[]): Map<Account, number> {
  const names = [...new Set(informed.flatMap(({calls}) => [...calls.keys()]))];
  if (names.length === 0) return new Map();
  const aims = new Map(informed.map((account) => [account, 1 - AIMED_PART]));
  const perFunction = (AIMED_PART * Math.max(AIMED_SHARES_MIN, informed.length)) / names.length;
  for (const name of names) {
    const total = sumOf(informed.map((account) => callRateOf(account, name)));
    for (const [account, aim] of aims) aims.set(account, aim + (perFunction * callRateOf(account, name)) / total);
  }
  return aims;
}
