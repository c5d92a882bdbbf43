// history/situation.ts: what a run has reached, mostly by its faults. A run on another build says something about a
// failure only if it gets into the same situation.

import type {Finding} from './findings/finding.ts';
import {situationOfSentences} from './legacy/situation.ts';
import {notesAbout} from './notes.ts';
import type {RunRecord} from './run-record.ts';
import type {SituationPart} from './situation-schema.ts';
import {stalledPlacesIn} from './stalled-places.ts';
import type {FaultEvent, TimelineEvent} from './timeline.ts';

export type Situation = readonly SituationPart[];

function effectOf(event: FaultEvent, timeline: readonly TimelineEvent[]): SituationPart[] {
  const {members, awaited, atUs, untilUs = Number.POSITIVE_INFINITY} = event;
  const idle = notesAbout(timeline, 'idle-fault').filter((note) => note.atUs === untilUs);
  if (members.length > 0 && members.every((name) => idle.some(({member}) => member === name))) return [];
  const hit = notesAbout(event.fault === 'function' ? timeline : [], 'function-hit').find(
    (note) => members.includes(note.member) && note.atUs >= atUs && note.atUs <= untilUs,
  );
  if (event.fault === 'function' && hit === undefined) return [];
  const fault = hit?.about.how ?? event.fault;
  if (awaited !== undefined) return [{kind: 'fault-after-state', fault, state: awaited.state}];
  return [hit === undefined ? {kind: 'fault', fault} : {kind: 'fault-at-function', fault, function: hit.about.name}];
}

/** A line has another number in the next build, so only its function is kept. */
export const stallsIn = (timeline: readonly TimelineEvent[]): SituationPart[] =>
  stalledPlacesIn(timeline).flatMap(({at, frame}) => (at === 'lines' ? [{kind: 'stall', function: frame.name}] : []));

export const hasPart = (situation: Situation, part: SituationPart): boolean =>
  situation.some((other) => identityOf(other) === identityOf(part));

const identityOf = (part: SituationPart): string => JSON.stringify(Object.entries(part).sort());

/** Up to the failure, if there is one. A lost write is found at its own time, and lost later. */
export function situationIn(
  {timeline}: Pick<RunRecord, 'timeline'>,
  failure?: Pick<Finding, 'check' | 'atUs'>,
): Situation {
  const untilUs = (failure?.check === 'durability' ? undefined : failure?.atUs) ?? Number.POSITIVE_INFINITY;
  const before = timeline.filter(({atUs}) => atUs <= untilUs);
  const parts = before.flatMap((event) => (event.kind === 'fault' ? effectOf(event, timeline) : []));
  if (notesAbout(before, 'snapshot-installed').length > 0) parts.push({kind: 'snapshot-installed'});
  return [...new Map([...parts, ...stallsIn(before)].map((part) => [identityOf(part), part])).values()];
}

/** What all these failed runs have in common. The rest has come by chance. */
export const commonSituation = ([first = [], ...others]: readonly Situation[]): Situation =>
  first.filter((part) => others.every((other) => hasPart(other, part)));

/** The parts that say more than that a fault has taken place, if there are any. */
export function tellingParts(situation: Situation): Situation {
  const telling = situation.filter(({kind}) => kind !== 'fault');
  return telling.length > 0 ? telling : situation;
}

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

const nameOf = (fault: string): string => FAULTS[fault] ?? `the fault ${fault}`;

/** Only people read it, so it can be reworded. */
export function describePart(part: SituationPart): string {
  switch (part.kind) {
    case 'fault':
      return `${nameOf(part.fault)} took place`;
    case 'fault-after-state':
      return `${nameOf(part.fault)} followed ${STATES[part.state] ?? part.state}`;
    case 'fault-at-function':
      return `${nameOf(part.fault)} came at ${part.function}`;
    case 'snapshot-installed':
      return 'a member installed a snapshot';
    case 'stall':
      return `a goroutine was held in ${part.function}`;
    case 'program-started':
      return `the case started the program ${part.name}`;
    case 'unrecognized':
      return part.text;
  }
}

/** As records and states have it. etcdsim 0.7.0 and earlier stored only the sentences. */
interface StoredSituation {
  readonly reached?: Situation | undefined;
  readonly situation?: readonly string[] | undefined;
}

export const storedSituation = (reached: Situation): {situation: string[]; reached: SituationPart[]} => ({
  situation: reached.map(describePart),
  reached: [...reached],
});

export const readSituation = ({reached, situation = []}: StoredSituation): Situation =>
  reached ?? situationOfSentences(situation);
