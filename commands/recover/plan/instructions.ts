// commands/recover/plan/instructions.ts: the steps of a recovery with the commands to paste.
//
// People and programs follow the text literally:
// - Each machine has one bash that stays open. Commands belong to the machines that the line "On …:" above them names.
// - A step is one command over several lines (deployment/plan/shell/turns.ts). It prints "Step N is done on NAME.", or a line
//   that begins with "STOP:" and how to go on. Its machines can take it in any order, and it can be pasted again.
// - Step 1 changes nothing. A new shell needs the set-up and step 1, and then continues.
// - A line that begins with `#` is done by hand, on each of those machines.
// - A part whose title begins with "Only to" is optional.
// - Placeholders stand only for what no input shows: <DATA-DIR>, <WAL-DIR>, the files for TLS, and the names of a manager.

import {printable} from '../../../base/printable.ts';
import type {Machine} from '../../../deployment/examination/stored/members.ts';
import {byHand, prose} from '../../../deployment/plan/lines.ts';
import {stepLines} from '../../../deployment/plan/shell/turns.ts';
import {listed} from '../../../reports/format.ts';
import type {RecoveryAnswer} from '../../../reports/recover/recovery-answer.ts';
import type {PlanLine, PlanPart} from '../../../reports/upgrade/upgrade-page.ts';
import {isOn} from '../../../server-core/release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../../../server-core/release/ledger/membership.ts';
import {isSince} from '../../../server-core/release/release.ts';
import type {Outage} from '../outage.ts';
import type {Recovery} from '../recoveries.ts';
import {type Plan, planOf} from './plan.ts';
import {setUpLines} from './set-up.ts';
import {type Block, StepLines} from './step-lines.ts';
import {whyWithheld} from './withheld.ts';

const CACHES = {
  raised:
    'The revision was raised and the history marked as compacted, so Kubernetes and other clients with a cache read everything again.',
  repeat:
    'Revisions may repeat with other data, and a client with a cache would not notice. Restart every such client: with Kubernetes, each kube-apiserver, and then the controllers and kubelets.',
};

function blockLines({machines, byHand: hands = [], commands}: Block, number: number): PlanLine[] {
  const names = machines.map(({name}) => name);
  return [prose(`On ${listed(names)}:`), ...hands.map(byHand), ...stepLines(number, names, commands)];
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

/** Part 0 is the set-up. A text: why there are no steps, in paragraphs. */
export function stepsOf(outage: Outage, recovery: Recovery): Pick<RecoveryAnswer, 'steps' | 'overview'> {
  const withheld = whyWithheld(outage, recovery);
  if (withheld.length > 0) return {steps: withheld.join('\n'), overview: []};
  const plan = planOf(outage, recovery);
  const printed = new StepLines(plan).all();
  const parts = printed.map(({title, blocks}, at) => ({
    title: printable(title),
    lines: blocks.flatMap((block) => blockLines(block, at + 1)),
  }));
  const text = parts.flatMap((part) => part.lines.flatMap(({kind, text}) => (kind === 'shell' ? text : []))).join('\n');
  const isOnMachine = (machine: Machine, blocks: readonly Block[]): boolean =>
    blocks.some(({machines}) => machines.includes(machine));
  const todoOf = (machine: Machine): number[] =>
    printed.flatMap(({blocks}, at) => (isOnMachine(machine, blocks) ? [at + 1] : []));
  const steps: PlanPart[] = [
    {title: 'Prepare the shells', lines: setUpLines(plan, text, todoOf)},
    ...parts,
    {title: 'Afterwards', lines: afterwards(plan, recovery).map(prose)},
  ];
  const overview = printed.map(({title, blocks}) => ({
    title: printable(title),
    members: outage.machines.filter((one) => isOnMachine(one, blocks)).map(({name}) => printable(name)),
  }));
  return {steps, overview};
}
