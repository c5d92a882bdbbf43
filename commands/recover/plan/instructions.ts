// commands/recover/plan/instructions.ts: the steps of a recovery with the commands to paste.
//
// People and programs follow the text literally:
// - Each machine has one bash that stays open. Commands belong to the machines that the line "On …:" above them names.
// - A step is one chain of commands. It begins with `step`, which lets it run only in its turn, and ends with `finish`.
// - A line that begins with `#` is done by hand, on each of those machines.
// - Placeholders stand only for what no input shows: <DATA-DIR>, <WAL-DIR>, the files for TLS, and the names of a manager.

import {byHand, prose, shell} from '../../../deployment/plan/lines.ts';
import {listed} from '../../../reports/format.ts';
import type {PlanLine, PlanPart} from '../../../reports/upgrade/upgrade-page.ts';
import {siteOfOutage} from '../managed.ts';
import {settingOf} from '../members.ts';
import type {Outage} from '../outage.ts';
import type {Recovery} from '../recoveries.ts';
import {setUpLines} from './set-up.ts';
import {type Block, type PrintedStep, StepLines} from './step-lines.ts';

const ORDERS = {together: ', without waiting for each other', 'in-turn': ', one after the other'};
/** A database that fills more of its quota would soon raise the alarm again. */
const FULL_PART = 0.7;
const MIB = 2 ** 20;
const NO_VOLUME =
  "No steps: a member's data is on no volume, so a new container would begin without it. Copy it out with `docker cp`, mount that copy, and ask again.";

/** Without a configuration, the quota is about the size at which the alarm was raised. Undefined: it is large enough. */
function quotaFor({history, configs}: Outage, {databaseBytes}: Recovery): number | undefined {
  const largest = Math.max(...history.map(({survey}) => survey.db?.sizeBytes ?? 0));
  const configured = configs
    .map((config) => Number(settingOf(config, 'quota-backend-bytes')))
    .filter((bytes) => bytes > 0);
  const quota = configured.length > 0 ? Math.min(...configured) : largest;
  if (databaseBytes === undefined || databaseBytes <= FULL_PART * quota) return undefined;
  return Math.ceil((2 * Math.max(quota, databaseBytes)) / MIB) * MIB;
}

function blockLines(
  {machines, byHand: hands = [], commands}: Block,
  number: number,
  order: PrintedStep['order'],
): PlanLine[] {
  const how = machines.length > 1 && order !== undefined ? ORDERS[order] : '';
  return [
    prose(`On ${listed(machines.map(({name}) => name))}${how}:`),
    ...hands.map(byHand),
    shell(`step ${number} &&`),
    ...commands.map((command) => shell(`  ${command} &&`)),
    shell('  finish'),
  ];
}

function afterwards({shown: {revisions}}: Recovery): PlanLine[] {
  const caches = {
    raised:
      'The revision was raised and the history marked as compacted, so Kubernetes and other clients with a cache read everything again.',
    repeat:
      'Revisions may repeat with other data, and a client with a cache would not notice. Restart every such client: with Kubernetes, each kube-apiserver, and then the controllers and kubelets.',
  };
  return [
    ...(revisions === undefined ? [] : [prose(caches[revisions])]),
    prose(
      'Save a new backup. The copies in the folder of each shell, and the folder aside-… in a data directory, have the old files: keep them until you are sure.',
    ),
  ];
}

/** Part 0 is the set-up. A sentence: why there are none. */
export function partsOf(outage: Outage, recovery: Recovery): PlanPart[] | string {
  if (outage.configs.some(({losesData}) => losesData)) return NO_VOLUME;
  const {steps, contents} = recovery;
  const found = siteOfOutage(outage);
  const site = {...found, hasAuth: found.hasAuth === true || contents.hasAuth};
  const hasWalDir = site.wal !== undefined || outage.history.some((input) => input.hasWalDir);
  const lines = new StepLines(outage, hasWalDir, quotaFor(outage, recovery));
  const printed = steps.flatMap((step) => lines.of(step));
  const parts = printed.map(({title, order, blocks}, at) => ({
    title,
    lines: blocks.flatMap((block) => blockLines(block, at + 1, order)),
  }));
  const text = parts.flatMap((part) => part.lines.flatMap(({kind, text}) => (kind === 'shell' ? text : []))).join('\n');
  const setUp = setUpLines({
    ...{outage, site, steps, hasWalDir, text},
    todoOf: (machine) =>
      printed.flatMap(({blocks}, at) => (blocks.some(({machines}) => machines.includes(machine)) ? [at + 1] : [])),
  });
  return [{title: 'Prepare the shells', lines: setUp}, ...parts, {title: 'Afterwards', lines: afterwards(recovery)}];
}
