// reports/baseline/own-tests.ts: what the new and changed Go tests of a change do with it and without it, and the words for that.

import type {TrustRow} from '../campaign/trust-row.ts';
import {someOf} from '../format.ts';

/** The folder with the output of their failures. In an accept file, it lets a change pass although one of them fails with it. */
export const OWN_TESTS = 'own-tests';

/** In the order in which a reviewer needs them: the words for one test, and for several. */
const WORDS = {
  'fails-with': ['fails with the change', 'fail with the change'],
  'fails-without': ['fails without the change', 'fail without the change'],
  'fails-if-late': [
    'fails without the change only if a goroutine is late',
    'fail without the change only if a goroutine is late',
  ],
  'failed-once-without': ['failed in one of three runs without the change', 'each failed once without the change'],
  'fails-on-both': ['fails with the change and without it', 'fail with the change and without it'],
  flaky: ['failed in one of three runs with the change', 'each failed once with the change'],
  'passes-without': ['passes without the change', 'pass without the change'],
  'needs-change': ['does not compile without the change', 'do not compile without the change'],
  'not-run': ['was not run', 'were not run'],
} as const;

export const TEST_VERDICTS = Object.keys(WORDS) as (keyof typeof WORDS)[];

export interface OwnTest {
  /** The folder of its package, from the root of the checkout. */
  readonly folder: string;
  readonly name: string;
  readonly verdict: keyof typeof WORDS;
  /** Its message, that of the compiler, or which goroutine is late. */
  readonly detail?: string | undefined;
}

export const failsWithChange = ({verdict}: OwnTest): boolean => verdict === 'fails-with';

export const showsBug = ({verdict}: OwnTest): boolean => verdict === 'fails-without' || verdict === 'fails-if-late';

const NAMES_SHOWN = 3;

function groupsOf(tests: readonly OwnTest[]): {readonly first: OwnTest; readonly text: string}[] {
  return TEST_VERDICTS.flatMap((verdict) => {
    const names = tests.filter((one) => one.verdict === verdict).map(({name}) => name);
    const first = tests.find((one) => one.verdict === verdict);
    const detail = first?.detail === undefined ? '' : `${names.length > 1 ? '. The first' : ''}: ${first.detail}`;
    const text = `${someOf(names, NAMES_SHOWN)} ${WORDS[verdict][Number(names.length > 1)]}${detail}`;
    return first === undefined ? [] : [{first, text}];
  });
}

/** One for each verdict. Undefined `tests`: the job has not built etcd, so it had no source. */
export function ownTestLines(tests: readonly OwnTest[] | undefined): string[] {
  if (tests?.length === 0) return ['The change has no new or changed Go test'];
  return groupsOf(tests ?? []).map(({text}) => text);
}

export const ownTestRows = (tests: readonly OwnTest[] | undefined): TrustRow[] =>
  groupsOf(tests ?? []).map(({first, text}) => ({
    label: 'tests of the change',
    text,
    tone: failsWithChange(first) ? 'bad' : showsBug(first) ? 'good' : 'warn',
    isAlwaysShown: true,
    items: tests?.filter(({verdict}) => verdict === first.verdict).map(itemOf),
  }));

const itemOf = ({folder, name, detail}: OwnTest): string => `${folder}: ${name}${detail ? `: ${detail}` : ''}`;

/** Why the job fails; undefined: not because of these tests. */
export function brokenTestsText(tests: readonly OwnTest[] = []): string | undefined {
  const names = tests.filter(failsWithChange).map(({name}) => name);
  return names.length === 0 ? undefined : `its own ${names.length > 1 ? 'tests fail' : 'test fails'}: ${someOf(names)}`;
}
