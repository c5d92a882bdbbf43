// commands/upgrade/plan/numbered.ts: joins the commands of a part into numbered steps.

import {assert} from '../../../base/assert.ts';
import type {Command} from '../../../deployment/plan/lines.ts';
import type {Heading, Part, Step} from '../../../deployment/plan/parts.ts';
import type {State} from '../../../deployment/plan/states.ts';
import type {Variables} from '../../../deployment/plan/variables.ts';
import {listed} from '../../../reports/format.ts';
import type {PlanLine} from '../../../reports/upgrade/upgrade-page.ts';

/** Each of its steps starts from these states. */
export interface HeadingItem extends Heading {
  readonly states?: readonly State[];
}

/** Of the step that has the commands around it. */
type StateItem = {readonly from: State} | {readonly leaves: State};

export type Item = Command | PlanLine | HeadingItem | StateItem | {readonly variables: Variables};

/** A part before it has its number. */
export interface Draft extends Omit<Part, 'contents'> {
  readonly items: readonly Item[];
}

interface Work {
  readonly byHand: PlanLine[];
  readonly commands: Command[];
  readonly from: State[];
  leaves: State[];
  variables: Variables;
}

export const heading = (where: string, members?: readonly string[]): Heading => ({
  where: members === undefined ? where : `${where} (only ${listed(members)})`,
  members,
});

export const onOne = (where = 'On one machine'): Heading => ({where, due: {scope: 'one'}});

/** `members`: half-way through a change, those that are left. */
export const onEach = (members?: readonly string[]): Heading => ({
  ...heading("On each member's machine", members),
  due: {scope: 'each'},
});

/** What the list of steps says about a step with such a command. */
const ACTIONS: readonly (readonly [RegExp, string])[] = [
  [/have_same_data/, 'compare the members'],
  [/save_backup/, 'save the backup'],
  [/note_state/, 'note its state'],
  [/downgrade enable/, 'enable the downgrade'],
  [/cancel_job/, 'cancel the downgrade'],
  [/add_new/, 'add the new member'],
  [/remove_old/, 'remove the old member'],
  [/set_on_delete/, 'set the strategy OnDelete'],
  [/stop_member/, 'stop etcd'],
  [/replace_data/, 'replace its data'],
  [/start_member|start_changed/, 'start etcd'],
  [/^start_dependents$/, 'start the units that were stopped with etcd'],
  [/delete_pod/, 'replace its pod'],
  [/rewrite_peer_url/, 'write its address again'],
  [/save_v2_keys/, 'save the v2 keys'],
  [/delete_v2_keys/, 'delete the v2 keys'],
  [/write_keys/, 'write a test key'],
  [/etcdctl del/, 'delete the test key'],
];

function titleOf({byHand, commands}: Work): string {
  const actions = ACTIONS.flatMap(([command, action]) => (command.test(commands.join(' ')) ? action : []));
  const checks = actions.length === 0 && commands.length > 0 ? ['run checks'] : [];
  return [...(byHand.length > 0 ? ['work by hand'] : []), ...actions, ...checks].join(', ');
}

const isCommand = (item: Item): item is Command => typeof item === 'string' || Array.isArray(item);
const isState = (item: Item): item is StateItem => !isCommand(item) && ('from' in item || 'leaves' in item);
export const isHeading = (item: Item): item is HeadingItem => !isCommand(item) && 'where' in item;

/** A step that stops its member and starts it again leaves only the later state. */
function addState(work: Work, item: StateItem): void {
  if ('from' in item) work.from.push(item.from);
  else work.leaves = [...work.leaves.filter(([name]) => name !== 'is_stopped'), item.leaves];
}

/** A step is work by hand and the commands after it. The only step of part 3 is step 3, and several are 3.1, 3.2 and so on. */
export function numbered({items, ...part}: Draft, number: number): Part {
  const contents: (string | (HeadingItem & {readonly steps: Work[]}))[] = [];
  const workFor = (item: Item): Work => {
    const group = contents.at(-1);
    assert(typeof group === 'object', 'a step has a heading');
    const last = group.steps.at(-1);
    if (last !== undefined && (isCommand(item) || isState(item) || last.commands.length === 0)) return last;
    const work: Work = {byHand: [], commands: [], from: [...(group.states ?? [])], leaves: [], variables: {}};
    group.steps.push(work);
    return work;
  };
  for (const item of items) {
    if (isCommand(item)) workFor(item).commands.push(item);
    else if (isState(item)) addState(workFor(item), item);
    else if (isHeading(item)) contents.push({...item, steps: []});
    else if ('variables' in item) workFor(item).variables = item.variables;
    else if (item.kind === 'prose') contents.push(item.text);
    else workFor(item).byHand.push(item);
  }
  const needed = contents.filter((one) => typeof one === 'string' || one.members?.length !== 0);
  const all = needed.flatMap((one) => (typeof one === 'string' ? [] : one.steps));
  const stepOf = (work: Work): Step =>
    all.length === 1
      ? {...work, number: `${number}`}
      : {...work, number: `${number}.${all.indexOf(work) + 1}`, title: titleOf(work)};
  return {
    ...part,
    contents: needed.map((one) => (typeof one === 'string' ? one : {...one, steps: one.steps.map(stepOf)})),
  };
}
