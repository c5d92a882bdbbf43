// commands/upgrade/document/notes.ts: the notes about the releases and the cost, short enough to read. --json has all of them.

import {SECOND_US} from '../../../base/time-units.ts';
import type {Method} from '../../../deployment/steps/setting.ts';
import {bugLabel, counted, duration, grouped, listed, sizeText} from '../../../reports/format.ts';
import {flagsOf} from '../../../server-core/release/flags.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import type {UpgradeAnswer} from '../answer.ts';
import type {Cost, Interruption} from '../cost.ts';
import type {KeptLog} from '../raft-log.ts';
import type {ChangeNote, MinimumPatch, Regression, ReleaseNotes} from '../release-notes.ts';
import type {AnswerSection} from './document.ts';
import {bullets} from './document.ts';
import {otherRouteText, requestedText} from './problems.ts';

const REGRESSIONS_MAX = 6;
const FLAGS_MAX = 6;
/** The mean size of fewer entries says nothing about a full log. */
const TYPICAL_ENTRIES_MIN = 1000;

/** A bug that a run has shown is a problem already. */
export const regressionsOf = ({problems}: UpgradeAnswer, notes: ReleaseNotes): Regression[] =>
  notes.regressions.filter(({id}) => !problems.some(({cause}) => cause.ids.includes(id)));

/** Those of the requested target, and of the recommended one if that is another. */
export function notesOfTargets({
  notes,
  recommendedNotes: other,
}: UpgradeAnswer): {notes: ReleaseNotes; target: string}[] {
  if (notes === undefined) return [];
  const own = {notes, target: notes.to};
  return other === undefined || other.to === notes.to
    ? [own]
    : [own, {notes: other, target: `${other.to}, the end of the recommended route,`}];
}

export const regressionsSections = (answer: UpgradeAnswer): AnswerSection[] =>
  notesOfTargets(answer).map(({notes, target}) =>
    regressionsSection(regressionsOf(answer, notes), `Bugs that ${target} has and ${notes.from} has not`),
  );

function regressionsSection(all: readonly Regression[], heading: string): AnswerSection {
  const rest = all.slice(REGRESSIONS_MAX).map(({id}) => bugLabel(id)?.replace('etcd ', '') ?? id);
  const items = all.slice(0, REGRESSIONS_MAX).map(({id, title, fixedIn}) => {
    const fix = fixedIn === undefined ? 'no later patch has a fix' : `fixed in ${fixedIn}`;
    return `${title} (${bugLabel(id) ?? id}; ${fix}).`;
  });
  return {
    name: 'regressions',
    title: heading,
    blocks: bullets([
      ...items,
      ...(rest.length === 0 ? [] : [`${rest.length} more, which --json describes: ${rest.join(', ')}.`]),
    ]),
  };
}

export function changesSection(answer: UpgradeAnswer): AnswerSection {
  const {notes, recommendedNotes: other, facts, recommended} = answer;
  if (notes === undefined) return {name: 'changes', blocks: []};
  // A configuration has all settings, and each was checked for each release.
  const hasConfig = facts?.sources.includes('config') === true;
  const settled = [
    ...(recommended?.some(({servesV2}) => servesV2) === true ? ['servesV2OnRequest'] : []),
    ...(hasConfig ? ['requiresCompactionMode'] : []),
  ];
  const changes = notes.changes.filter(({name}) => !settled.includes(name));
  const more = (other?.changes ?? []).filter(
    ({name}) => ![...settled, ...changes.map((one) => one.name)].includes(name),
  );
  const texts = (has: (note: ChangeNote) => boolean): string[] => changes.filter(has).map(({text}) => text);
  const auth = texts(({needs}) => needs === 'auth');
  const items = [
    ...(hasConfig ? [] : removedFlags(notes)),
    ...texts(({kind}) => kind === 'default'),
    ...texts(({kind, needs}) => kind === 'clients' && needs !== 'auth'),
    ...(auth.length === 0 ? [] : [`With authentication: ${auth.join(' ')}`]),
    ...more.map(({text}) => `Only with ${other?.to}, the end of the recommended route: ${text}`),
    ...(meetsGuide(notes)
      ? [guideText(`Your route, ${requestedText(answer)},`, notes)]
      : other !== undefined && meetsGuide(other)
        ? [guideText(`Only the recommended route, ${otherRouteText(answer)},`, other)]
        : []),
  ];
  return {name: 'changes', title: `What changes from ${notes.from} to ${notes.to}`, blocks: bullets(items)};
}

const demandText = ({minimum, next}: MinimumPatch): string => `${minimum} or newer before ${minorOf(next)}`;

const meetsGuide = ({minimumPatches}: ReleaseNotes): boolean =>
  minimumPatches.length > 0 && minimumPatches.every(({isMet}) => isMet);

const guideText = (route: string, {minimumPatches}: ReleaseNotes): string =>
  `${route} has what etcd's upgrade guide demands: ${listed(minimumPatches.map(demandText))}.`;

/** For the verdict. What both routes lack is said once. */
export function minimumItems({notes, recommendedNotes}: UpgradeAnswer): string[] {
  const textsOf = (some: ReleaseNotes | undefined): string[] =>
    (some?.minimumPatches ?? [])
      .filter(({isMet}) => !isMet)
      .map((unmet) => `etcd's guide demands ${demandText(unmet)}, not ${unmet.release}: ${unmet.guide}`);
  const own = textsOf(notes);
  const others = textsOf(recommendedNotes).filter((text) => !own.includes(text));
  return [...own, ...others.map((text) => `On the recommended route, ${text}`)];
}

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

export function costSection(answer: UpgradeAnswer): AnswerSection {
  const {cost = {}, facts, upgrade} = answer;
  const isYoung = facts?.hasRaftSnapshot === false && (facts.entriesSinceSnapshot ?? 0) < TYPICAL_ENTRIES_MIN;
  const {interruption, unmeasured, raftLog} = cost;
  const rows = [
    ...(interruption === undefined ? [] : interruptionRows(interruption, upgrade.by)),
    ...(unmeasured === undefined ? [] : [{label: 'not measured', text: unmeasured}]),
    ...(raftLog === undefined ? [] : [{label: 'raft log in memory', text: raftLogText(raftLog, isYoung)}]),
  ];
  const route = otherRouteText(answer) === undefined ? '' : ' of the recommended route';
  const how =
    interruption === undefined
      ? ''
      : ` (simulated: ${counted(interruption.memberCount, 'member')}, little data, one client with ${interruption.load.writesPerSecond} writes a second)`;
  return {name: 'cost', title: `Cost${route}${how}`, blocks: rows.length === 0 ? [] : [{kind: 'facts', rows}]};
}

/** When a cluster of that size has no quorum. Undefined: the others keep it. */
export function downtimeOf(memberCount: number, by: Method): string | undefined {
  if (by === 'replacing')
    return memberCount === 1
      ? 'from each `member add` until the new member runs, because the only member is then no quorum'
      : undefined;
  if (by === 'restoring' || memberCount > 2) return undefined;
  return `during each restart, because ${memberCount === 1 ? 'there is only one member' : 'one of two members is no quorum'}`;
}

function interruptionRows(
  {memberCount, leaderChangeCount, leaderlessUs, rejectedCount, requestCount, slowestUs, load}: Interruption,
  by: Method,
) {
  // A simulated start takes almost no time, and a single real member shortens its first election. So the figures would mislead.
  const downtime = downtimeOf(memberCount, by);
  if (downtime !== undefined) return [{label: 'without a leader', text: downtime}];
  const isLost = slowestUs >= load.timeoutSeconds * SECOND_US && slowestUs > leaderlessUs;
  const slowest = isLost
    ? `a write that is lost in a leader change waits for the client's timeout (${load.timeoutSeconds} s)`
    : `the slowest write took ${duration(slowestUs)}`;
  return [
    {
      label: 'without a leader',
      text: `${duration(leaderlessUs)} in ${counted(leaderChangeCount, 'leader change')}`,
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
