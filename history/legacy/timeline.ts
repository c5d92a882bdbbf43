// history/legacy/timeline.ts: gives the events of a record of format 1 or 2 their typed fields, from their sentences.
// Frozen: the patterns are the wording of those formats, and do not follow today's.

import {type CaseInput, noteOfInput} from '../case-steps.ts';
import {type OperatorStep, recordedStep} from '../operator-step.ts';
import {operatorStepSchema} from '../operator-step-schema.ts';
import type {RunRecord} from '../run-record.ts';
import type {FaultSettings, Note, NoteAbout, TimelineEvent} from '../timeline.ts';

/** What the simulation put before etcd's last message: the name of the fiber and the kind of the error. */
const GOROUTINE = /^[\w /-]+: (panic|\w*Ended|\w*Error): /;

/** Steps inside an audit, which the plan does not have. The names of the groups are those of the fields. */
const INNER_STEPS = [
  /^(?<kind>add) (?<member>\S+) \((?<release>[^,)]+)(?<learner>, learner)?\)$/,
  /^(?<kind>move-leader) to (?<to>\S+)$/,
  /^(?<kind>downgrade) (?<action>\S+) (?<to>\S+)$/,
  /^(?<kind>traffic): (?<flow>\S+)$/,
  /^(?<kind>[\w-]+)(?: (?<member>\S+))?$/,
];

/** The same events with the same texts. A case wrote no notes for its steps; they come from its journal. */
export function typedTimeline({plan, timeline}: Pick<RunRecord, 'plan' | 'timeline'>): TimelineEvent[] {
  if (timeline.some((event) => event.kind === 'note' && event.about !== undefined)) return [...timeline];
  const planned = listIn(plan, 'steps').map(stepIn);
  const typed = timeline.map((event): TimelineEvent => {
    if (event.kind === 'fault') return {...event, ...settingsIn(event.fault, event.detail)};
    if (event.kind === 'stop' && event.how === 'panic' && event.message !== undefined)
      return {lastWords: event.message.replace(GOROUTINE, ''), ...event};
    if (event.kind !== 'note') return event;
    const about = aboutIn(event.text, planned);
    return about === undefined ? event : {...event, about};
  });
  return [...typed, ...listIn(plan, 'journal').flatMap(notesOfEntry)];
}

/** The plan is only checked when it is replayed, so it may have anything. */
const listIn = (plan: RunRecord['plan'], name: string): readonly unknown[] =>
  Array.isArray(plan[name]) ? plan[name] : [];

const stepIn = (fields: unknown): OperatorStep | undefined =>
  operatorStepSchema.safeParse(recordedStep(Object(fields))).data;

function notesOfEntry(entry: unknown): Note[] {
  const {atUs, input}: {readonly atUs?: unknown; readonly input?: CaseInput} = Object(entry);
  const note = typeof atUs === 'number' && input ? noteOfInput(atUs, input) : undefined;
  return note === undefined ? [] : [note];
}

function settingsIn(fault: string, detail: string): Omit<FaultSettings, 'detail'> {
  const [, how, name = '', hits] = /^(\S+) at (\S+), hit (\d+)$/.exec(detail) ?? [];
  if (fault === 'failpoint' && how !== undefined) return {failpoint: {name, how, afterHits: Number(hits)}};
  const [, shape, clients] = /^([\w-]+)(, clients too)?$/.exec(detail) ?? [];
  return fault === 'partition' && shape !== undefined ? {partition: {shape, clientsToo: clients !== undefined}} : {};
}

/** `planned`: the steps whose notes are still to come; they come in this order, and each begins with the kind of its step. */
function aboutIn(text: string, planned: (OperatorStep | undefined)[]): NoteAbout | undefined {
  const [, index] = /^installed a snapshot at index (\d+)/.exec(text) ?? [];
  if (index !== undefined) return {kind: 'snapshot-installed', index: Number(index)};
  const [, reason] = /^fault without effect: (.*)$/s.exec(text) ?? [];
  if (reason !== undefined) return {kind: 'idle-fault', reason};
  const [, inner] = /^within the step: (.*)$/s.exec(text) ?? [];
  if (inner !== undefined) {
    const fields = INNER_STEPS.map((pattern) => pattern.exec(inner)?.groups).find((groups) => groups !== undefined);
    const step = stepIn(fields?.['kind'] === 'add' ? {...fields, learner: fields['learner'] !== undefined} : fields);
    return step && {kind: 'step', step, isInner: true};
  }
  const [step] = planned;
  const name = step?.kind === 'spend-revisions' ? 'spend' : step?.kind;
  if (step === undefined || /^[\w-]+/.exec(text)?.[0] !== name) return undefined;
  planned.shift();
  return {kind: 'step', step};
}
