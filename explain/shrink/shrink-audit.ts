// explain/shrink/shrink-audit.ts: removes the parts of an audit that its failure does not need: rounds and restarts first,
// then requests, and at last their operations and options. The audit still judges each request that remains.

import {partsByHalves} from '../../base/halves.ts';
import {type AuditParts, isOptionalPart} from '../../cluster/setup/steps/audit-settings.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {hasOneAudit} from './audit-calls.ts';
import type {BestPlan} from './best-plan.ts';
import {allOf, type Change} from './plan-changes.ts';
import {withSilentClients} from './request-changes.ts';

/** With more parts, a second pass costs more than it is worth. */
const FEW_PARTS = 40;

const isWithin = (path: string, outer: string): boolean => path === outer || path.startsWith(`${outer}/`);
const nameOf = (path: string): string => path.replace(/^.*\/| \d+$/g, '');
const depthOf = (path: string): number => path.match(/ \d+/g)?.length ?? 0;

const partsIn = ({steps}: Plan): (AuditParts | undefined)[] =>
  steps.flatMap((step) => (step.kind === 'audit' ? [step.only] : []));

/** `place` counts the audits of the plan. */
const withParts =
  (change: (parts: AuditParts | undefined, place: number) => AuditParts | undefined): Change =>
  (plan) => {
    let place = 0;
    const steps = plan.steps.map((step) =>
      step.kind === 'audit' ? {...step, only: change(step.only, place++)} : step,
    );
    return {...plan, steps};
  };

const without = (audit: number, paths: readonly string[]): Change =>
  withParts((parts, place) =>
    parts === undefined || place !== audit
      ? parts
      : Object.fromEntries(Object.entries(parts).filter(([path]) => !paths.some((one) => isWithin(path, one)))),
  );

const withMembers =
  (memberCount: number): Change =>
  (plan) =>
    memberCount < plan.cluster.memberCount ? {...plan, cluster: {...plan.cluster, memberCount}} : undefined;

/**
 * Most wrong results need only the part that has them, and no peer. That guess, or else all parts on a lone member, saves
 * the trials with the whole cluster. False: neither fails.
 */
export function cutToFailedPart(search: BestPlan): boolean {
  const {plan, record} = search.best;
  const [made] =
    record.findings.some(({check}) => check === 'audit') && hasOneAudit(plan)
      ? (search.observe()?.transcript.audits ?? [])
      : [];
  if (made === undefined) return false;
  const last = Object.keys(made).at(-1) ?? '';
  const own = Object.entries(made).filter(([path]) => !isOptionalPart(path) || isWithin(last, path));
  const untilAudit: Change = (one) => ({
    ...one,
    steps: one.steps.slice(0, 1 + one.steps.findIndex(({kind}) => kind === 'audit')),
  });
  return [Object.fromEntries(own), made].some((parts) =>
    search.attempt(allOf([withParts(() => parts), untilAudit, withMembers(1), withSilentClients])),
  );
}

export function shrinkAudits(search: BestPlan): void {
  const made = search.observe()?.transcript?.audits;
  if (made === undefined) return;
  search.withOneSeed(() => {
    search.attempt(withParts((_, place) => made[place] ?? {}));
    const fewerMembers = (): boolean => [1, 3].some((count) => search.attempt(withMembers(count)));
    fewerMembers();
    // An audit stops at its wrong result, so that is in the last part that has begun.
    const hasStopped = search.best.record.findings.some(({check}) => check === 'audit');
    for (let pass = 0; pass < 2; pass++) {
      const before = search.best.plan;
      for (let audit = 0; audit < made.length; audit++) {
        const last = hasStopped && audit === made.length - 1 ? Object.keys(made[audit] ?? {}).at(-1) : undefined;
        removeParts(search, audit, last ?? '');
      }
      fewerMembers();
      const left = partsIn(search.best.plan).flatMap((parts) => Object.keys(parts ?? {}));
      if (search.best.plan === before || left.length > FEW_PARTS) break;
    }
  });
}

/** `last`: a part that stays, with those around it, until nothing else can be removed. */
function removeParts(search: BestPlan, audit: number, last: string): void {
  const optional = (): string[] => Object.keys(partsIn(search.best.plan)[audit] ?? {}).filter(isOptionalPart);
  for (let depth = 1; optional().some((path) => depthOf(path) >= depth); depth++) {
    const level = (): string[] => optional().filter((path) => depthOf(path) === depth && !isWithin(last, path));
    if (depth === 2) removeKinds(search, audit, () => optional().filter((path) => !isWithin(last, path)));
    if (search.attempt(without(audit, level()))) continue;
    for (const {start, end} of partsByHalves(() => level().length, {isOnePass: true, isOver: () => search.isEarly}))
      search.attempt(without(audit, level().slice(start, end)));
  }
  // It can be a piece of the wrong request, or have ended before that request.
  for (const path of optional()
    .filter((one) => isWithin(last, one))
    .toReversed())
    if (!search.attempt(without(audit, [path]))) break;
}

/** Parts with one name are often all needless, such as the reads after each change. The most frequent name comes first. */
function removeKinds(search: BestPlan, audit: number, candidates: () => string[]): void {
  const kinds = [...Map.groupBy(candidates(), nameOf)].toSorted(([, a], [, b]) => b.length - a.length);
  for (const [name] of kinds) {
    const paths = candidates().filter((path) => nameOf(path) === name);
    if (paths.length > 2) search.attempt(without(audit, paths));
  }
}
