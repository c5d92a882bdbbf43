// reports/page/member-panel.ts: the state of a member at the selected time.
import {exactSeconds} from '../format.ts';
import type {MemberView} from '../run/view-types.ts';
import {h} from './dom.ts';
import type {RunPage} from './run-page.ts';
import {type Selection, timeOf} from './store.ts';

export function memberNodes({head, steps}: RunPage, {member, atUs}: Extract<Selection, {kind: 'member'}>): Node[] {
  const view = head.members[member];
  if (view === undefined) return [];
  const row = (name: string, value: string | undefined) =>
    value === undefined ? [] : [h('dt', {}, name), h('dd', {class: 'mono'}, value)];
  const span = view.spans.findLast(({fromUs, toUs}) => fromUs <= atUs && toUs >= atUs);
  const release = view.releases.findLast(({fromUs}) => fromUs <= atUs);
  const event = view.events.findLast((one) => one.atUs <= atUs);
  const process = view.events.findLast((one) => one.atUs <= atUs && one.kind !== 'note');
  const log = steps?.states.findLast((one) => one.member === member && one.atUs <= atUs);
  const isRunning = process?.kind === 'start';
  return [
    h('h2', {}, `${view.name} · ${exactSeconds(atUs)}`),
    h(
      'dl',
      {class: 'facts-list'},
      ...row('role', isRunning ? span?.role : process === undefined ? 'not started yet' : 'not running'),
      ...row('term', isRunning && span?.term !== undefined ? String(span.term) : undefined),
      ...(isRunning && log !== undefined
        ? [
            ...row('last log index', String(log.lastIndex)),
            ...row('commit index', String(log.commitIndex)),
            ...row('applied index', String(log.appliedIndex)),
          ]
        : []),
      ...row('release', release?.release),
      ...row('last event', event && `${event.text} (${exactSeconds(event.atUs)})`),
    ),
    ...recordedNodes(view, atUs, head.memberLists),
  ];

  /** Some states are recorded only from time to time, so the panel says when. */
  function recordedNodes({states}: MemberView, us: number, lists: readonly (readonly string[])[]): Node[] {
    const state = states.findLast((one) => one.atUs <= us);
    if (state === undefined) return [];
    const {appliedIndex, revision, clusterVersion, list} = state;
    return [
      h('h3', {}, `Last recorded state, ${exactSeconds(state.atUs)}`),
      h(
        'dl',
        {class: 'facts-list'},
        ...row('applied index', String(appliedIndex)),
        ...row('revision', revision === undefined ? undefined : String(revision)),
        ...row('cluster version', clusterVersion === null ? 'not decided' : clusterVersion),
        ...row('member list', list === undefined ? undefined : lists[list]?.join(', ')),
      ),
    ];
  }
}

/** Selects the next member at the same time; without a selected time at the middle of the run. */
export function stepMember({head, store}: RunPage): void {
  if (head.members.length === 0) return;
  const {selection} = store.choice;
  const atUs = timeOf(head, selection) ?? Math.floor(head.endUs / 2);
  const member = selection.kind === 'member' ? (selection.member + 1) % head.members.length : 0;
  store.change({selection: {kind: 'member', member, atUs}});
}
