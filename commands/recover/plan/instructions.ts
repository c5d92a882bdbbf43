// commands/recover/plan/instructions.ts: the steps of a recovery. The machines of a step can take it in any order.

import {printable} from '../../../base/printable.ts';
import type {Machine} from '../../../deployment/examination/stored/members.ts';
import {byHand} from '../../../deployment/plan/lines.ts';
import type {Group, Part} from '../../../deployment/plan/parts.ts';
import {pastedParts} from '../../../deployment/plan/pasted.ts';
import type {Runbook} from '../../../deployment/plan/runbook.ts';
import {listed} from '../../../reports/format.ts';
import type {RecoveryAnswer} from '../../../reports/recover/recovery-answer.ts';
import {isOn} from '../../../server-core/release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../../../server-core/release/ledger/membership.ts';
import {isSince} from '../../../server-core/release/release.ts';
import type {Deletion} from '../deletions.ts';
import {dropsKeys} from '../dropped-values.ts';
import type {Outage} from '../outage.ts';
import type {Recovery} from '../recoveries.ts';
import {type Plan, planOf} from './plan.ts';
import {deletedKeysPart, savedKeysPart} from './put-back.ts';
import {withSetUp} from './set-up.ts';
import {type Block, StepLines} from './step-lines.ts';
import {whyWithheld} from './withheld.ts';

const CACHES = {
  raised:
    'The revision was raised and the history marked as compacted, so Kubernetes and other clients with a cache read everything again.',
  repeat:
    'Revisions may repeat with other data, and a client with a cache would not notice. Restart every such client: with Kubernetes, each kube-apiserver, and then the controllers and kubelets.',
};

const SAVED_KEYS = `The keys that this recovery has dropped are saved on the machine where etcdsim ran, in the file that its answer names. Give it to the application's owner. The last, optional step puts them back.`;

function groupOf({machines, byHand: hands = [], ...work}: Block, number: number): Group {
  const members = machines.map(({name}) => name);
  const steps = [{number: `${number}`, byHand: hands.map(byHand), ...work}];
  return {where: `On ${listed(members)}`, members, due: {scope: 'offline'}, steps};
}

function ofLeftOut({leftOut, release}: Outage): string[] {
  if (leftOut.length === 0) return [];
  const [learner, promotion] = isSince(release, '3.4.0')
    ? [' --learner', ', and then run `etcdctl member promote ID`']
    : ['', ''];
  return [
    `If the machine of ${listed(
      leftOut.map(({name}) => name),
      'or',
    )} comes back, do not start etcd on its old data.`,
    `Add members later, one at a time: run \`etcdctl member add NAME --peer-urls URL${learner}\`, start the member with the printed settings and an empty directory${promotion}. For checked steps, ask again with the --config of the new machine.`,
  ];
}

function ofStatefulSet({outage: {machines, leftOut}, steps, stopsAll}: Plan): string[] {
  const replicas = `Set the replicas of the StatefulSet to ${machines.length}, also in your files, and raise them only for a member that you have added.`;
  // With OrderedReady, the second of two pods does not come back once the first has lost its quorum.
  const strategy =
    machines.length < 3
      ? 'The steps have set updateStrategy to OnDelete. Keep that until there are three members: each restart of a pod takes the quorum.'
      : 'The steps have set updateStrategy to OnDelete. Give the StatefulSet the probes that you have removed, and its own strategy. If the template has changed, it then restarts one pod at a time.';
  const isPatched = stopsAll || steps.some(({kind}) => kind === 'join');
  return [...(leftOut.length > 0 ? [replicas] : []), ...(isPatched ? [strategy] : [])];
}

function afterwards(plan: Plan, {shown: {revisions}}: Recovery): string[] {
  const {outage, steps, site, stopsAll} = plan;
  const joins = steps.filter((step) => step.kind === 'join');
  const forgetsPromotion =
    joins.some(({asLearner}) => asLearner) &&
    (isOn(MEMBERSHIP_CHANGES.backendKeepsFirstRecord, outage.release) ||
      (outage.isReleaseAssumed && outage.release.startsWith('3.5.')));
  const kept = [
    ...(stopsAll ? ['etcd-copy-* in the folder of each shell'] : []),
    ...(stopsAll || joins.length > 0 ? ['recovery-* in a data directory'] : []),
  ];
  return [
    ...(revisions === undefined ? [] : [CACHES[revisions]]),
    ...(dropsKeys(outage) ? [SAVED_KEYS] : []),
    ...ofLeftOut(outage),
    ...(forgetsPromotion
      ? [
          'etcd 3.5.1 to 3.5.19 does not store the promotion of a learner (#19557), so ask `etcdsim upgrade` before you go to 3.6.',
        ]
      : []),
    ...(site.manager.kind === 'stateful-set' ? ofStatefulSet(plan) : []),
    `Save a new backup.${kept.length === 0 ? '' : ` The old files are in ${listed(kept)}: keep them until you are sure.`}`,
  ];
}

export interface Instructions extends Pick<RecoveryAnswer, 'steps' | 'overview'> {
  readonly runbook?: Runbook | undefined;
}

/** `deletions`: those whose keys can still be read afterwards. */
export function stepsOf(outage: Outage, recovery: Recovery, deletions: readonly Deletion[]): Instructions {
  const withheld = whyWithheld(outage, recovery);
  if (withheld.length > 0) return {steps: withheld.join('\n'), overview: []};
  const plan = planOf(outage, recovery);
  const printed = new StepLines(plan).all();
  const parts: Part[] = [
    ...printed.map(({title, blocks}, at) => ({title, contents: blocks.map((block) => groupOf(block, at + 1))})),
    {title: 'Afterwards', contents: afterwards(plan, recovery)},
  ];
  for (const deletion of deletions) parts.push(deletedKeysPart(deletion, parts.length + 1));
  if (dropsKeys(outage)) parts.push(savedKeysPart(parts.length + 1));
  const runbook = withSetUp(plan, parts);
  const isOnMachine = (machine: Machine, blocks: readonly Block[]): boolean =>
    blocks.some(({machines}) => machines.includes(machine));
  const overview = printed.map(({title, blocks}) => ({
    title: printable(title),
    members: outage.machines.filter((one) => isOnMachine(one, blocks)).map(({name}) => printable(name)),
  }));
  return {steps: pastedParts(runbook), overview, runbook};
}
