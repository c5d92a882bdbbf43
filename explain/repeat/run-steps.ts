// explain/repeat/run-steps.ts: what members of a recorded run sent to each other, and how their logs grew: for the page of the run. The record has
// neither, so the run is replayed, which takes as long as the run did.

import {FileNotNamed, InputError} from '../../base/input-error.ts';
import {StepRecording} from '../../cluster/evidence/step-recording.ts';
import {isRepeatable} from '../../history/engine.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {LogState, MemberMessage, RecordedSteps} from '../../reports/run/page-steps.ts';
import {messageText} from '../story/words.ts';
import {UNSAVED_RECORD} from './other-processor.ts';
import {type Observers, playRecord} from './repeat-record.ts';

/** Longer runs are not replayed for a page: this takes about a minute. */
const EVENT_COUNT_MAX = 1_000_000;
/** On a page: less than 1 MB. */
const MESSAGE_COUNT_MAX = 60_000;
const STATE_COUNT_MAX = 30_000;
/** The part of the limit for what happened before the finding. */
const SHARE_BEFORE = 0.8;

/**
 * Messages and logs of the run, without heartbeats; of a long run those around its first finding. Undefined: the run is too long, was made by real
 * binaries, or this version of etcdsim runs it in another way, which calls `onDifference`. So does a program that this user has not
 * named, with the error.
 */
export function recordedSteps(
  record: RunRecord,
  onDifference?: (lacked?: FileNotNamed) => void,
): RecordedSteps | undefined {
  const isLong = record.statistics.eventCount > EVENT_COUNT_MAX || record.excerpt !== undefined;
  if (isLong || !isRepeatable(record)) return undefined;
  const steps = new StepRecording();
  const replayed = replayedDigest(record, {steps});
  if (replayed !== record.digest) {
    onDifference?.(replayed instanceof FileNotNamed ? replayed : undefined);
    return undefined;
  }
  return stepsForPage(record, steps);
}

/** `steps`: of a replay of the record. */
export function stepsForPage(record: RunRecord, steps: StepRecording): RecordedSteps {
  const aboutUs = Math.min(...record.findings.map(({atUs = Number.POSITIVE_INFINITY}) => atUs));
  const messages = steps.messages.flatMap((message): MemberMessage[] => {
    const text = messageText(message);
    if (text === undefined) return [];
    const {sentUs, receivedUs} = message;
    return [{from: steps.nameOf(message.from), to: steps.nameOf(message.to), sentUs, receivedUs, text}];
  });
  const states = steps.states.map(
    ({member, atUs, commitIndex, appliedIndex, firstIndex, terms}): LogState => ({
      member,
      atUs,
      commitIndex,
      appliedIndex,
      lastIndex: firstIndex + terms.length - 1,
    }),
  );
  return {
    messages: around(messages, ({sentUs}) => sentUs <= aboutUs, MESSAGE_COUNT_MAX),
    states: around(states, ({atUs}) => atUs <= aboutUs, STATE_COUNT_MAX),
  };
}

function replayedDigest(record: RunRecord, observers: Observers): string | FileNotNamed | undefined {
  try {
    return playRecord(record, UNSAVED_RECORD, observers).digest;
  } catch (error) {
    if (error instanceof FileNotNamed) return error;
    // A record of another version can have a plan that this one does not run. Its page is then made from the record alone.
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** At most this number of neighbours, most of them before the first one that is not `isBefore`. */
function around<T>(all: readonly T[], isBefore: (one: T) => boolean, countMax: number): readonly T[] {
  const middle = all.filter(isBefore).length;
  const from = Math.max(0, Math.min(middle - Math.floor(countMax * SHARE_BEFORE), all.length - countMax));
  return all.slice(from, from + countMax);
}
