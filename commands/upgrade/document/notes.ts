// commands/upgrade/document/notes.ts: the notes about the releases and the cost, short enough to read. --json has all of them.

import {SECOND_US} from '../../../base/time-units.ts';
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
/** The mean size of fewer entries says nothing about a full log. */
const TYPICAL_ENTRIES_MIN = 1000;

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

export function costSection({cost = {}, problems, facts}: UpgradeAnswer): AnswerSection {
  const isYoung = facts?.hasRaftSnapshot === false && (facts.entriesSinceSnapshot ?? 0) < TYPICAL_ENTRIES_MIN;
  const {interruption, unmeasured, raftLog} = cost;
  const rows = [
    ...(interruption === undefined ? [] : interruptionRows(interruption)),
    ...(unmeasured === undefined ? [] : [{label: 'not measured', text: unmeasured}]),
    ...(raftLog === undefined ? [] : [{label: 'raft log in memory', text: raftLogText(raftLog, isYoung)}]),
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
  load,
}: Interruption) {
  // A simulated start takes almost no time, and a single real member shortens its first election. So the figures would mislead.
  if (memberCount === 1)
    return [{label: 'without a leader', text: 'during each restart, because there is only one member'}];
  const more = memberCount === 2 ? '; a real member needs time to restart' : '';
  const isLost = slowestUs >= load.timeoutSeconds * SECOND_US && slowestUs > leaderlessUs;
  const slowest = isLost
    ? `a write that is lost in a leader change waits for the client's timeout (${load.timeoutSeconds} s)`
    : `the slowest write took ${duration(slowestUs)}`;
  return [
    {
      label: 'without a leader',
      text: `${duration(leaderlessUs)} in ${counted(leaderChangeCount, 'leader change')}${more}`,
    },
    {
      label: 'rejected writes',
      text: `${grouped(rejectedCount)} of ${grouped(requestCount)}; ${slowest}`,
    },
  ];
}

function raftLogText({before, after, entryBytes}: NonNullable<Cost['raftLog']>, isYoung: boolean): string {
  const size = ({bytes}: KeptLog): string => (bytes === undefined || isYoung ? '' : ` (${sizeText(bytes)})`);
  const start = `up to ${grouped(before.entryCount)} entries${size(before)}`;
  const basis = entryBytes === undefined || isYoung ? '' : `; yours have ${sizeText(entryBytes)} of data each`;
  return before.entryCount === after.entryCount
    ? `${start}, before and after${basis}`
    : `${start} before, ${grouped(after.entryCount)}${size(after)} after${basis}`;
}
