// history/situation.ts: what the faults of a run have achieved, in sentences. A run on another build says something about a failure only
// if it gets into the same situation. Records and states store these sentences, so their words never change.

import type {Finding} from './findings/finding.ts';
import {notesAbout} from './notes.ts';
import type {RunRecord} from './run-record.ts';
import type {FaultEvent, TimelineEvent} from './timeline.ts';

const FAULTS: Readonly<Record<string, string>> = {
  kill: 'the kill',
  'power-off': 'the power cut',
  stall: 'the stall',
  pause: 'the pause',
  partition: 'the partition',
};

const STATES: Readonly<Record<string, string>> = {
  started: 'a start',
  elected: 'an election',
  'voted-late': 'a late vote',
  appended: 'a new entry',
  'conf-change-appended': 'a change of members',
  applied: 'an applied entry',
  'snapshot-sent': 'a sent snapshot',
  'snapshot-received': 'a received snapshot',
  compacting: 'a compaction',
  stopping: 'a SIGTERM',
  stalled: 'a stall',
};

const nameOf = (kind: string): string => FAULTS[kind] ?? `the fault ${kind}`;

function effectOf(event: FaultEvent, timeline: readonly TimelineEvent[]): string[] {
  const {fault, members, awaited, atUs, untilUs = Number.POSITIVE_INFINITY} = event;
  const idle = notesAbout(timeline, 'idle-fault').filter((note) => note.atUs === untilUs);
  if (members.length > 0 && members.every((name) => idle.some(({member}) => member === name))) return [];
  const hit = notesAbout(fault === 'function' ? timeline : [], 'function-hit').find(
    (note) => members.includes(note.member) && note.atUs >= atUs && note.atUs <= untilUs,
  );
  if (fault === 'function' && hit === undefined) return [];
  const name = nameOf(hit?.about.how ?? fault);
  if (awaited !== undefined) return [`${name} followed ${STATES[awaited.state] ?? awaited.state}`];
  return [hit === undefined ? `${name} took place` : `${name} came at ${hit.about.name}`];
}

/** Up to the failure, if there is one. A lost write is found at its own time, and lost later. */
export function situationIn(
  {timeline}: Pick<RunRecord, 'timeline'>,
  failure?: Pick<Finding, 'check' | 'atUs'>,
): string[] {
  const untilUs = (failure?.check === 'durability' ? undefined : failure?.atUs) ?? Number.POSITIVE_INFINITY;
  const before = timeline.filter(({atUs}) => atUs <= untilUs);
  const effects = before.flatMap((event) => (event.kind === 'fault' ? effectOf(event, timeline) : []));
  const hasSnapshot = notesAbout(before, 'snapshot-installed').length > 0;
  return [...new Set(effects), ...(hasSnapshot ? ['a member installed a snapshot'] : [])];
}

/** What all these failed runs have in common. The rest has come by chance. */
export const commonSituation = ([first = [], ...others]: readonly (readonly string[])[]): string[] =>
  first.filter((part) => others.every((other) => other.includes(part)));

/** The parts that say more than that a fault has taken place, if there are any. */
export function tellingParts(situation: readonly string[]): readonly string[] {
  const telling = situation.filter((part) => !part.endsWith(' took place'));
  return telling.length > 0 ? telling : situation;
}
