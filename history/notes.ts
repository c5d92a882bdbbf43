// history/notes.ts: notes of the timeline that code reads. A writer gives the data, and the text for people is made here.
import {describeStep, type OperatorStep, recordedStep} from './operator-step.ts';
import type {LostFileChange, Note, NoteAbout, TimelineEvent} from './timeline.ts';
import {describeUnexpected} from './unexpected-response.ts';

/** The notes that are about no member have one of these names. */
const OPERATOR = 'operator';
export const NEMESIS = 'nemesis';

const LOST: Readonly<Record<LostFileChange['change'], string>> = {
  write: 'a write to',
  creation: 'the creation of',
  rename: 'the rename to',
  removal: 'the removal of',
};
const LOST_SHOWN = 4;

function textOf(about: NoteAbout): string {
  switch (about.kind) {
    case 'step':
      return `${about.isInner === true ? 'within the step: ' : ''}${describeStep(about.step)}`;
    case 'snapshot-installed':
      return `installed a snapshot at index ${about.index}`;
    case 'lost-changes': {
      const {lost} = about;
      const shown = lost.slice(-LOST_SHOWN).map(({path, change}) => `${LOST[change]} ${path}`);
      return `not synced, and lost: ${shown.join(', ')}${lost.length > LOST_SHOWN ? `, and ${lost.length - LOST_SHOWN} more` : ''}`;
    }
    case 'function-hit': {
      const stall = about.delayUs === 0 ? [] : [`stalls for ${about.delayUs / 1_000} ms`];
      const crash = about.how === 'stall' ? [] : [about.how === 'kill' ? 'is killed' : 'loses power'];
      return `${[...stall, ...crash].join(' and then ') || 'continues'} at ${about.name}`;
    }
    case 'stalls':
      return `goroutines begin to stall at ${about.at}`;
    case 'go-variables': {
      const set = about.set.length === 0 ? [] : [`set: ${about.set.join(', ')}`];
      const missing = about.missing.length === 0 ? [] : [`not found in the binary: ${about.missing.join(', ')}`];
      return `Go variables ${[...set, ...missing].join('; ')}`;
    }
    case 'mark':
      return `${about.isFailure === true ? 'failure' : 'mark'}: ${about.text}`;
    case 'tls':
    case 'connection':
      return about.text;
    case 'unexpected-response':
      return describeUnexpected(about);
    case 'idle-fault':
      return `fault without effect: ${about.reason}`;
    case 'unsent-requests':
      return `${about.count === 1 ? '1 request was' : `${about.count} requests were`} not sent: ${about.reason}`;
  }
}

export const noteOf = (atUs: number, member: string, about: NoteAbout): Note => ({
  kind: 'note',
  atUs,
  member,
  text: textOf(about),
  about,
});

/** A step begins. `member`: the one that it is about, if any. `isInner`: it is a part of another step, and so not in the plan. */
export const stepNote = (atUs: number, member: string | undefined, step: OperatorStep, isInner = false): Note =>
  noteOf(atUs, member ?? OPERATOR, {kind: 'step', step: recordedStep(step), ...(isInner ? {isInner} : {})});

type NoteOfKind<Kind extends NoteAbout['kind']> = Note & {readonly about: Extract<NoteAbout, {kind: Kind}>};

export const isNoteAbout = <Kind extends NoteAbout['kind']>(
  event: TimelineEvent,
  kind: Kind,
): event is NoteOfKind<Kind> => event.kind === 'note' && event.about?.kind === kind;

export const notesAbout = <Kind extends NoteAbout['kind']>(
  timeline: readonly TimelineEvent[],
  kind: Kind,
): NoteOfKind<Kind>[] => timeline.filter((event) => isNoteAbout(event, kind));
