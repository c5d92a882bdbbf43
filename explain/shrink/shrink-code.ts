// explain/shrink/shrink-code.ts: makes a case smaller that fails only by an assertion of its own. No general check can judge its journal, so its code runs
// again, without some of its calls, faults and restarts.
// Guarantee: the assertion fails with the same message. If the cause is known, the small run passes without it. That matters: "a is missing" also fails
// if a was never written.

import {partsByHalves} from '../../base/halves.ts';
import {InputError} from '../../base/input-error.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {assertionOf, signatureOf} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runCaseAgain} from '../../library/file/run-file.ts';
import {readCasePlan} from '../../library/journal/record.ts';
import type {Action, Executed} from '../../library/run/omissions.ts';
import {Omissions} from '../../library/run/omissions.ts';
import {costOf, spend} from '../repeat/budget.ts';
import type {CaseShrinkLimits} from './shrink-journal.ts';

/** A smaller run may last this much longer. */
const SLACK_US = 10_000_000;

export interface ShrunkCode {
  readonly record: RunRecord;
  readonly tries: number;
  /** A limit ended the search. */
  readonly isEarly: boolean;
}

const failedAssertion = ({findings}: RunRecord): Finding | undefined =>
  findings.find((one) => one.kind === 'violation' && assertionOf(one) !== undefined);

function assertionIn(record: RunRecord, level: (one: Finding) => string | undefined = assertionOf): string | undefined {
  const failed = failedAssertion(record);
  return failed && level(failed);
}

const inputCountOf = ({plan}: RunRecord): number => readCasePlan(plan, 'the record').journal.length;

/** Omits as much as possible. Throws InputError if the file of the case was removed, or no longer fails in this way. */
export async function shrinkCode(
  original: RunRecord,
  {triesMax, budget, causes = [], onTry}: CaseShrinkLimits,
): Promise<ShrunkCode> {
  const untilUs = original.statistics.simulatedUs + SLACK_US;
  const whole = new Omissions([], untilUs);
  let record = await runCaseAgain(original, {omissions: whole});
  if (assertionIn(record) !== assertionIn(original))
    throw new InputError(`${original.scenario} no longer fails in this way`);
  const cure = {fixes: causes, plant: undefined};
  const hasCure =
    (causes.length > 0 || original.plant !== undefined) &&
    assertionIn(await runCaseAgain(original, cure)) === undefined;
  // Revisions and counts change with the number of writes. Without a cure, nothing else shows that it is the same failure.
  const failureOf = (run: RunRecord) => assertionIn(run, hasCure ? signatureOf : assertionOf);
  const optional = hasCure ? whole.executed : unrelated(whole.executed, record);
  let omitted: readonly Executed[] = [];
  let tries = 1;
  const isOver = (): boolean => tries >= triesMax || budget.isSpent;
  const omit = async (part: readonly Executed[]): Promise<boolean> => {
    const more = [...omitted, ...part];
    const run = async (changes = {}): Promise<RunRecord> => {
      const made = await runCaseAgain(original, {...changes, omissions: new Omissions(more, untilUs)});
      spend(costOf(made));
      return made;
    };
    tries++;
    onTry?.(tries);
    try {
      const next = await run();
      if (failureOf(next) !== failureOf(original) || inputCountOf(next) >= inputCountOf(record)) return false;
      if (hasCure && (await run(cure)).verdict !== 'ok') return false;
      [record, omitted] = [next, more];
      return true;
    } catch (error) {
      // A step without what it needs, such as the upgrade of a member that was not stopped.
      if (error instanceof InputError) return false;
      throw error;
    }
  };
  const left = () => optional.filter((one) => !omitted.includes(one));
  for (const {start, end} of partsByHalves(() => left().length, {isOver})) await omit(left().slice(start, end));
  return {record, tries, isEarly: isOver()};
}

/** Without a cure: faults, restarts, and puts of keys that no other kind of request covers. The last action stays. */
function unrelated(all: readonly Executed[], {plan}: RunRecord): Executed[] {
  const isPut = (action: Action): boolean => action.do === 'call' && action.method === '/etcdserverpb.KV/Put';
  const used = readCasePlan(plan, 'the record').journal.flatMap(({input}) => (isPut(input) ? [] : rangesIn(input)));
  const isUsed = ({key}: KeyRange): boolean =>
    used.some(({key: from, rangeEnd = ''}) => key === from || (key > from && (rangeEnd === '\0' || key < rangeEnd)));
  return all
    .slice(0, -1)
    .filter((one) =>
      isPut(one.action) ? !rangesIn(one.action).some(isUsed) : !['call', 'http'].includes(one.action.do),
    );
}

interface KeyRange {
  readonly key: string;
  readonly rangeEnd?: string;
}

/** The keys that a request names, also within transactions. */
function rangesIn(value: unknown): KeyRange[] {
  if (typeof value !== 'object' || value === null) return [];
  return [...('key' in value ? [value as KeyRange] : []), ...Object.values(value).flatMap(rangesIn)];
}
