// history/legacy/situation.ts: reads the situations that etcdsim 0.7.0 and earlier stored as sentences.
// Frozen: the tables are the wording of those releases, and do not follow today's.
import type {SituationPart} from '../situation-schema.ts';

const FAULTS: ReadonlyMap<string, string> = new Map([
  ['the kill', 'kill'],
  ['the power cut', 'power-off'],
  ['the stall', 'stall'],
  ['the pause', 'pause'],
  ['the partition', 'partition'],
]);

const STATES: ReadonlyMap<string, string> = new Map([
  ['a start', 'started'],
  ['an election', 'elected'],
  ['a late vote', 'voted-late'],
  ['a new entry', 'appended'],
  ['a change of members', 'conf-change-appended'],
  ['an applied entry', 'applied'],
  ['a sent snapshot', 'snapshot-sent'],
  ['a received snapshot', 'snapshot-received'],
  ['a compaction', 'compacting'],
  ['a SIGTERM', 'stopping'],
  ['a stall', 'stalled'],
]);

const OF_FAULT = /^(the fault (\S+)|the [a-z ]+?) (?:took place|followed (.+)|came at (.+))$/;

function partOf(text: string): SituationPart {
  if (text === 'a member installed a snapshot') return {kind: 'snapshot-installed'};
  const [, subject = '', fault = FAULTS.get(subject), state, name] = OF_FAULT.exec(text) ?? [];
  if (fault === undefined) return {kind: 'unrecognized', text};
  if (state !== undefined) return {kind: 'fault-after-state', fault, state: STATES.get(state) ?? state};
  return name === undefined ? {kind: 'fault', fault} : {kind: 'fault-at-function', fault, function: name};
}

export const situationOfSentences = (sentences: readonly string[]): SituationPart[] => sentences.map(partOf);
