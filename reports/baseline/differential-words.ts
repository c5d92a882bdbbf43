// reports/baseline/differential-words.ts: the sentences about the differential test and its changes of behaviour.
import type {TrustRow} from '../campaign/trust-row.ts';
import {counted, grouped, listed, someOf} from '../format.ts';
import type {BehaviourChange, DifferentialSummary} from './differential-summary.ts';

const CALLERS: Readonly<Record<string, string>> = {
  nobody: 'callers without a login',
  dave: 'users without rights',
  bob: 'users with some rights',
  alice: 'users with some rights',
  root: 'root',
  forged: 'callers with an invalid token',
};
/** A longer one follows the effect, because the review cuts its lines. */
const CONTEXT_LENGTH_MAX = 160;
const PLAIN_USERS = ['dave', 'bob', 'alice'];

export const capitalized = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`;

/** Empty: it also happens without users. */
function callersText(callers: readonly (string | undefined)[]): string {
  if (callers.includes(undefined)) return '';
  const isOfAll = PLAIN_USERS.every((name) => callers.includes(name));
  const words = callers.map((name = '') =>
    isOfAll && PLAIN_USERS.includes(name) ? 'users other than root' : (CALLERS[name] ?? name),
  );
  return `, for ${listed([...new Set(words)])}`;
}

/** The sentence of each change, without a full stop. Requests with the same effect for the same callers share one. */
export function sharedTexts(changes: readonly BehaviourChange[]): Map<BehaviourChange, string> {
  const texts = new Map<BehaviourChange, string>();
  for (const same of Map.groupBy(changes, ({effect, context}) => `${effect}\n${context}`).values()) {
    const bySubject = [...Map.groupBy(same, ({subject}) => subject)];
    for (const [callers, own] of Map.groupBy(bySubject, ([, all]) => callersText(all.map(({caller}) => caller)))) {
      const {effect, context} = same[0] as BehaviourChange;
      const subjects = someOf(own.map(([subject]) => subject).filter(Boolean));
      const isLong = context.length > CONTEXT_LENGTH_MAX;
      const head = [`${subjects}${callers}`, isLong ? '' : context].filter(Boolean).join(', ');
      const what = own.length > 1 && effect.startsWith('now ') ? `each ${effect}` : effect;
      const text = isLong ? `${what}; seen ${context}` : what;
      for (const change of own.flatMap(([, all]) => all))
        texts.set(change, capitalized(head === '' ? text : `${head}: ${text}`));
    }
  }
  return texts;
}

/** Empty: it has run to its end. */
export const leftOutText = ({hasBegun, leftOut}: DifferentialSummary): string =>
  hasBegun ? someOf(leftOut) : 'the whole differential test';

export function differentialRows(summary: DifferentialSummary): TrustRow[] {
  const {actionCount, comparedCount, unexaminedCount, leftOut, lacks, obstacles} = summary;
  const missing = leftOutText(summary);
  const text = [
    `${counted(actionCount, 'action')} on the build, and ${grouped(comparedCount)} of them on the baseline too`,
    ...(unexaminedCount === 0
      ? []
      : [`${counted(unexaminedCount, 'difference was', 'differences were')} not examined`]),
    ...(missing === '' ? [] : [`left out: ${missing}`]),
    ...(lacks.length === 0 ? [] : [`not at hand: ${listed(lacks)}`]),
  ].join('; ');
  const tone = missing === '' && unexaminedCount === 0 ? 'good' : 'warn';
  return [
    {label: 'differential test', text, tone, isAlwaysShown: true, ...(leftOut.length > 0 && {items: leftOut})},
    ...obstacles.map((why): TrustRow => ({label: 'some actions could not be made', text: why, tone: 'warn'})),
  ];
}
