// commands/upgrade/document/notes.ts: the notes about the releases and the cost, short enough to read. --json has all of them.
import {bugLabel, counted, duration, grouped, listed, sizeText} from '../../../reports/format.ts';
import {flagsOf} from '../../../server-core/release/flags.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import type {UpgradeAnswer} from '../answer.ts';
import type {Cost, Interruption} from '../cost.ts';
import type {KeptLog} from '../raft-log.ts';
import type {ChangeNote, MinimumPatch, Regression, ReleaseNotes} from '../release-notes.ts';
import type {AnswerSection} from './document.ts';
import {bullets} from './document.ts';

const REGRESSIONS_MAX = 6;
const FLAGS_MAX = 6;

/** A bug that a run has shown is a problem already. */
export const regressionsOf = ({notes, problems}: UpgradeAnswer): Regression[] =>
  (notes?.regressions ?? []).filter(({id}) => !problems.some(({cause}) => cause.ids.includes(id)));

export function regressionsSection(answer: UpgradeAnswer): AnswerSection {
  const all = regressionsOf(answer);
  const rest = all.slice(REGRESSIONS_MAX).map(({id}) => bugLabel(id)?.replace('etcd ', '') ?? id);
  const items = all.slice(0, REGRESSIONS_MAX).map(({id, title, fixedIn}) => {
    const fix = fixedIn === undefined ? 'no later patch has a fix' : `fixed in ${fixedIn}`;
    return `${title} (${bugLabel(id) ?? id}; ${fix}).`;
  });
  return {
    name: 'regressions',
    title: `Bugs that ${answer.notes?.to} has and ${answer.notes?.from} has not`,
    blocks: bullets([
      ...items,
      ...(rest.length === 0 ? [] : [`${rest.length} more, which --json describes: ${rest.join(', ')}.`]),
    ]),
  };
}

export function changesSection({notes, facts, recommended}: UpgradeAnswer): AnswerSection {
  if (notes === undefined) return {name: 'changes', blocks: []};
  // A configuration has all settings, and each was checked for each release.
  const hasConfig = facts?.sources.includes('config') === true;
  const settled = [
    ...(recommended?.some(({servesV2}) => servesV2) === true ? ['servesV2OnRequest'] : []),
    ...(hasConfig ? ['requiresCompactionMode'] : []),
  ];
  const changes = notes.changes.filter(({name}) => !settled.includes(name));
  const met = notes.minimumPatches.filter(({isMet}) => isMet);
  const texts = (has: (note: ChangeNote) => boolean): string[] => changes.filter(has).map(({text}) => text);
  const auth = texts(({needs}) => needs === 'auth');
  const items = [
    ...(hasConfig ? [] : removedFlags(notes)),
    ...texts(({kind}) => kind === 'default'),
    ...texts(({kind, needs}) => kind === 'clients' && needs !== 'auth'),
    ...(auth.length === 0 ? [] : [`With authentication: ${auth.join(' ')}`]),
    ...(met.length === 0 ? [] : [`The route has what etcd's upgrade guide demands: ${listed(met.map(demandText))}.`]),
  ];
  return {name: 'changes', title: `What changes from ${notes.from} to ${notes.to}`, blocks: bullets(items)};
}

const demandText = ({minimum, next}: MinimumPatch): string => `${minimum} or newer before ${minorOf(next)}`;

export const minimumText = (unmet: MinimumPatch): string =>
  `etcd's guide demands ${demandText(unmet)}, not ${unmet.release}: ${unmet.guide}`;

/** Flags with the same first word are named together if none of them remains. */
function removedFlags({to, removedFlags: names}: ReleaseNotes): string[] {
  const startOf = (name: string): string => name.replace(/-.*/, '');
  const remaining = new Set(flagsOf(to).map(startOf));
  const isGroup = (start: string): boolean =>
    !remaining.has(start) && names.filter((name) => startOf(name) === start).length > 2;
  const groups = names.filter((name) => isGroup(startOf(name))).map((name) => `any --${startOf(name)}* flag`);
  const all = [...new Set(groups), ...names.filter((name) => !isGroup(startOf(name))).map((name) => `--${name}`)];
  const shown =
    all.length > FLAGS_MAX ? [...all.slice(0, FLAGS_MAX - 1), `${all.length - FLAGS_MAX + 1} other flags`] : all;
  return all.length === 0 ? [] : [`${to} does not start with ${listed(shown, 'or')}.`];
}

export function costSection({cost = {}, problems}: UpgradeAnswer): AnswerSection {
  const {interruption, unmeasured, raftLog} = cost;
  const rows = [
    ...(interruption === undefined ? [] : interruptionRows(interruption)),
    ...(unmeasured === undefined ? [] : [{label: 'not measured', text: unmeasured}]),
    ...(raftLog === undefined ? [] : [{label: 'raft log in memory', text: raftLogText(raftLog)}]),
  ];
  const route = problems.some(({workaround}) => workaround?.route !== undefined) ? ' of the recommended route' : '';
  const how =
    interruption === undefined
      ? ''
      : ` (simulated: ${counted(interruption.memberCount, 'member')}, little data, one client with ${interruption.load.writesPerSecond} writes a second)`;
  return {name: 'cost', title: `Cost${route}${how}`, blocks: rows.length === 0 ? [] : [{kind: 'facts', rows}]};
}

function interruptionRows({
  memberCount,
  leaderChangeCount,
  leaderlessUs,
  rejectedCount,
  requestCount,
  slowestUs,
}: Interruption) {
  // These clusters have no quorum while one member is down, and a simulated start takes almost no time.
  const start = memberCount === 1 ? '; a real member elects itself sooner, but' : '; a real member';
  const more = memberCount < 3 ? `${start} needs time to restart` : '';
  return [
    {
      label: 'without a leader',
      text: `${duration(leaderlessUs)} in ${counted(leaderChangeCount, 'leader change')}${more}`,
    },
    {
      label: 'rejected writes',
      text: `${grouped(rejectedCount)} of ${grouped(requestCount)}; the slowest write took ${duration(slowestUs)}`,
    },
  ];
}

function raftLogText({before, after, entryBytes}: NonNullable<Cost['raftLog']>): string {
  const size = ({bytes}: KeptLog): string => (bytes === undefined ? '' : ` (${sizeText(bytes)})`);
  const start = `up to ${grouped(before.entryCount)} entries${size(before)}`;
  const basis = entryBytes === undefined ? '' : `; yours have ${sizeText(entryBytes)} of data each`;
  return before.entryCount === after.entryCount
    ? `${start}, before and after${basis}`
    : `${start} before, ${grouped(after.entryCount)}${size(after)} after${basis}`;
}
