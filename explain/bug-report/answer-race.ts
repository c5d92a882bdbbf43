// explain/bug-report/answer-race.ts: a script for a wrong answer that needs requests at the same time. While writes go on, the
// read or watch is made over and over, and each response is judged. Only real servers can try it.

import {onlyReads, serviceOf} from '../../base/rpcs.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {RuleName} from '../../history/findings/rules.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {type Action, type ActionOf, PROXY, variablesUsedBy} from '../script/script.ts';
import {type FailingScript, withoutUnusedVariables} from './failing-script.ts';
import {watchRuleOf} from './watch-complaints.ts';

type Call = ActionOf<'call'>;

const OF_WATCHES: Readonly<Partial<Record<RuleName, ActionOf<'judge'>['judge']>>> = {
  'prev-kv-missing': 'previous pair',
  'event-missed': 'every event',
  'event-missed-at-start': 'every event',
  'event-never-delivered': 'every event',
  'event-repeated': 'every event',
  'event-out-of-order': 'every event',
  'version-skipped': 'every event',
};

const READS: readonly string[] = ['KV/Range', 'KV/RangeStream'];
/** More would take the processor from each other. */
const LOADS_MAX = 3;

/** Nothing but puts of one key happen, so each version must arrive once, and nothing is compacted. */
function ofWatch(actions: readonly Action[], judge: ActionOf<'judge'>['judge'], {key = 'a'}: Finding): Action[] {
  const starts = actions.filter((action, at) => at === 0 || action.do === 'start-proxy');
  const [first] = actions[0]?.do === 'start' ? actions[0].starts : [];
  const member = first?.member ?? '';
  return [
    ...starts,
    {do: 'load', member, rpc: 'KV/Put', request: {key, value: 'any'}},
    {do: 'judge', judge, member: starts.length > 1 ? PROXY : member, rpc: 'KV/Range', request: {key}},
  ];
}

/** Empty: no read of the current revision has failed. */
function ofRead(actions: readonly Action[], {operations}: RunRecord, finding: Finding): Action[] {
  const failed = operations.find(({id}) => id === finding.operations?.[0])?.request;
  const isFailed = ({rpc, member, request}: Call): boolean =>
    failed?.kind === 'range'
      ? rpc === READS[Number(failed.streamed === true)] && request['key'] === failed.key
      : finding.rule === 'response-against-api' &&
        READS.includes(rpc) &&
        rpc === finding.rpc &&
        member === finding.member;
  const answered = actions.filter((action): action is Call => action.do === 'call' && action.revision !== undefined);
  const read = answered.findLast(isFailed);
  const isWrite = (call: Call): boolean =>
    serviceOf(call.rpc) === 'KV' && !onlyReads(call.rpc) && call.rpc !== 'KV/Compact';
  const writes = answered.filter((call) => isWrite(call) && variablesUsedBy(call).every(({$}) => $ === 'token'));
  if (read === undefined || Number(read.request['revision'] ?? 0) > 0 || writes.length === 0) return [];
  const isState = (action: Action, at: number): boolean =>
    at === 0 ||
    action.do === 'start-proxy' ||
    (action.do === 'call' && writes.includes(action)) ||
    (action.do === 'call' && action.revision !== undefined && serviceOf(action.rpc) === 'Auth');
  const plain = ({binds: _binds, revision: _revision, ...call}: Call) => call;
  return [
    ...actions.filter(isState),
    ...writes.slice(-LOADS_MAX).map((call) => ({...plain(call), do: 'load'}) as const),
    {...plain(read), do: 'judge', judge: 'one revision'},
  ];
}

/** Undefined: no judge fits the finding. `actions`: of the run, up to the failure. */
export function answerRace(actions: readonly Action[], record: RunRecord, finding: Finding): FailingScript | undefined {
  const judge = OF_WATCHES[watchRuleOf(finding)];
  const steps = judge === undefined ? ofRead(actions, record, finding) : ofWatch(actions, judge, finding);
  if (steps.length === 0) return undefined;
  const expected = {kind: 'ok', facts: []} as const;
  const got = {kind: 'broken', error: finding.message} as const;
  const correct = steps.map((action) => (action.do === 'start' ? expected : undefined));
  return {
    ...withoutUnusedVariables({actions: steps, correct, expected}),
    expected,
    got,
    needsFixes: false,
    rate: undefined,
  };
}
