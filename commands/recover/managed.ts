// commands/recover/managed.ts: how the members of an outage are run, and which recoveries their manager cannot follow.
import {flagsOfConfigs} from '../../deployment/config/on-route.ts';
import type {Site} from '../../deployment/plan/site.ts';
import {siteOf} from '../../deployment/plan/site-of.ts';
import type {Outage} from './outage.ts';
import type {RecoveryStep} from './steps.ts';

export function siteOfOutage({configs, release, machines, history}: Outage): Site {
  const members = machines.map((one) => ({...one, id: one.listed?.id ?? '', isLearner: false}));
  const hasAuth = history.some(({survey}) => survey.db?.content.auth.enabled === true);
  const flags = configs.length === 0 ? {} : flagsOfConfigs(configs, [release]).flags;
  return siteOf({upgrade: {flags}, facts: {sources: [], cannotShow: [], members, hasAuth}, configs});
}

/** Undefined: the manager can follow these steps. */
export function misfitOf(outage: Outage, steps: readonly RecoveryStep[]): string | undefined {
  const {manager} = siteOfOutage(outage);
  const joining = outage.machines.filter(({name}) =>
    steps.some((step) => step.kind === 'join' && step.member === name),
  );
  if (manager.kind === 'embedded') {
    const product = manager.product ?? 'k3s or RKE2';
    if (steps.some(({kind}) => kind === 'clean')) return `${product} does not stay up while etcd has an alarm`;
    return joining.length > 0 ? `${product} adds its members itself` : undefined;
  }
  const starting = joining.find(({input, foreign}) => {
    const own = input ?? foreign;
    const start = own && outage.starts.get(own);
    return start !== undefined && start.exit === undefined;
  });
  return manager.kind === 'stateful-set' && starting !== undefined
    ? `a StatefulSet would also start ${starting.name}, on its old data`
    : undefined;
}
