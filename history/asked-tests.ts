// history/asked-tests.ts: the tests that a user switches on with a field of a plan, or with --set. The search can draw
// them for a run that then leaves them out. If the user has asked for one, at least one run must make it.
import type {Evidence} from './conclusion.ts';
import type {CountedLeftOut, LeftOutName} from './left-out.ts';
import {type PlanOverride, planFileIn, settingsIn} from './overrides.ts';

interface AskedTest extends Omit<Evidence, 'count'> {
  readonly field: string;
  /** What the record of a run says if it has not made the test. */
  readonly leftOutAs: LeftOutName;
}

const TESTS: readonly AskedTest[] = [
  {field: 'tls', leftOutAs: 'tls', lack: 'TLS was not tested', advice: 'add --binary PATH'},
  {
    field: 'checksProcesses',
    leftOutAs: 'processes',
    lack: 'the processes were not examined, which needs a cluster that is idle at the end',
    advice: 'try other seeds, or let the plan end with a healthy cluster',
  },
  {
    field: 'through',
    leftOutAs: 'through',
    lack: 'no request went through the client or proxy, which steady clients do not use',
    advice: 'list `requests` in the plan, or use the scenario search',
  },
];

function isAsked(field: string, overrides: readonly PlanOverride[]): boolean {
  const setting = settingsIn(overrides).findLast(({path}) => path.split('.')[0] === field);
  if (setting !== undefined && setting.path !== field) return true;
  const value: unknown = setting === undefined ? Object(planFileIn(overrides)?.plan)[field] : setting.value;
  return value !== undefined && value !== false;
}

/** `leftOut`: what some of these `runCount` runs have left out. */
export function evidenceOfAskedTests(
  overrides: readonly PlanOverride[],
  runCount: number,
  leftOut: readonly Pick<CountedLeftOut, 'name' | 'runCount'>[],
): Evidence[] {
  return TESTS.filter(({field}) => isAsked(field, overrides)).map(({leftOutAs, lack, advice}) => {
    const missedCount = leftOut.find(({name}) => name === leftOutAs)?.runCount ?? 0;
    return {count: runCount - missedCount, lack, advice};
  });
}
