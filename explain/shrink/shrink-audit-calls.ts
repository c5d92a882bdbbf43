// explain/shrink/shrink-audit-calls.ts: removes the single calls, fields and headers of an audit that its failure does not need.
// The audit still expects what the omitted calls would have done. So each plan must first pass on the model, which
// shows that the remaining expectations are right, and costs a fraction of a run of binaries.

import {partsByHalves} from '../../base/halves.ts';
import type {AuditCall} from '../../cluster/setup/steps/audit-settings.ts';
import {endingWith, hasOneAudit, neighboursOf, withChangedCalls} from './audit-calls.ts';
import type {BestPlan} from './best-plan.ts';
import {allOf, type Change} from './plan-changes.ts';

/** With more calls, single fields are not worth their trials. */
const FEW_CALLS = 15;
const EARLIER_CALLS_MAX = 3;

export function shrinkAuditCalls(search: BestPlan): void {
  if (!hasOneAudit(search.best.plan) || !search.best.record.findings.some(({check}) => check === 'audit')) return;
  const observed = search.observe()?.transcript;
  const last = observed?.auditCalls.at(-1);
  if (observed === undefined || last === undefined || !search.attemptIfRight(endingWith(last.name))) return;
  const failed = observed.auditCalls.find(({name}) => name === observed.failedAuditCall);
  let calls = untilEarlierFailure(search, observed.auditCalls, failed);
  const omissible = (): AuditCall[] => calls.slice(0, -1).filter(({isStream}) => !isStream);
  for (const {start, end} of partsByHalves(() => omissible().length, {isOnePass: true, isOver: () => search.isEarly})) {
    const part = omissible().slice(start, end);
    const names = part.map(({name}) => name);
    if (search.attemptIfRight(withChangedCalls(names, {isOmitted: true})))
      calls = calls.filter((one) => !part.includes(one));
  }
  for (const call of calls.length > FEW_CALLS ? [] : calls)
    for (const {change} of neighboursOf(call, []).filter(({isSimpler}) => isSimpler))
      search.attemptIfRight(withChangedCalls([call.name], change));
}

/** An audit draws the header of each token. If the failure needs that header, the first call that has it may do. Returns the calls that remain. */
function untilEarlierFailure(
  search: BestPlan,
  calls: readonly AuditCall[],
  failed: AuditCall | undefined,
): readonly AuditCall[] {
  const tokenHeader = failed?.gateway?.tokenHeader;
  const earlier = calls.filter(({gateway}) => ![undefined, tokenHeader].includes(gateway?.tokenHeader));
  const failingAt = ({name}: AuditCall): Change => allOf([withChangedCalls([name], {tokenHeader}), endingWith(name)]);
  const first = (tokenHeader === undefined ? [] : earlier.slice(0, EARLIER_CALLS_MAX)).find((one) =>
    search.attemptIfRight(failingAt(one)),
  );
  if (first?.gateway === undefined) return calls;
  return [...calls.slice(0, calls.indexOf(first)), {...first, gateway: {...first.gateway, tokenHeader}}];
}
