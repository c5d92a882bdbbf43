// explain/first-story.ts: the story of a failed run as it is, from one replay and without any search. A cause has it from
// the moment at which it is found. An explanation later replaces it with the story of a smaller run.

import {Transcript} from '../cluster/control/members/transcript.ts';
import {StepRecording} from '../cluster/evidence/step-recording.ts';
import {virtualEngineOf} from '../history/engine.ts';
import {isRaceOfProgram} from '../history/findings/data-race.ts';
import type {Finding} from '../history/findings/finding.ts';
import {namesOfReleases} from '../history/overrides.ts';
import type {RunRecord} from '../history/run-record.ts';
import {isCasePlan} from '../library/journal/record.ts';
import type {RunSize, Story} from '../reports/story/story.ts';
import {parseRecordedPlan} from '../scenarios/plan/plan.ts';
import {isHidden} from './cause/failure.ts';
import {playRecord} from './repeat/repeat-record.ts';
import {sizeOf} from './shrink/run-size.ts';
import {publicCauseOf} from './story/cause-of.ts';
import {withShownFrames} from './story/go-stack.ts';
import {endOf} from './story/seen.ts';
import {storyOf} from './story/tell.ts';

/** What a replay must note for a story. */
export interface StoryObservers {
  readonly steps: StepRecording;
  readonly transcript: Transcript;
}

export const storyObservers = (): StoryObservers => ({steps: new StepRecording(), transcript: new Transcript()});

/** A response that shows the failure can arrive a little after the time of its finding. */
const AFTER_FAILURE_US = 100_000;

/** Replays the run as far as its story goes. Throws InputError if this version cannot run it. */
export function observeUntil(record: RunRecord, finding: Finding, place: string): StoryObservers {
  const observers = storyObservers();
  const untilUs = endOf({record, finding}) + AFTER_FAILURE_US;
  playRecord(record, place, {...observers, untilUs});
  return observers;
}

function sizeOfRun(record: RunRecord): RunSize {
  if (!isCasePlan(record.plan)) return sizeOf(record, parseRecordedPlan(record.plan, 'the record'));
  const faults = record.timeline.filter(({kind}) => kind === 'fault').length;
  return {faults, steps: 0, members: record.members.length, operations: record.operations.length};
}

/** `command` makes the run again. */
export function firstStory(
  record: RunRecord,
  finding: Finding,
  {steps, transcript}: StoryObservers,
  command: string,
): Story {
  const size = sizeOfRun(record);
  const isOfProgram = finding.check === 'program' || isRaceOfProgram(finding, record);
  const story = storyOf(
    {record, steps, finding},
    {
      cause: publicCauseOf(finding, record) ?? {kind: 'undecided', certainty: 'unknown'},
      variants: [],
      harmsClients: !isHidden(finding),
      originalRun: record,
      needed: {flags: {}, steps: false},
      command,
      transcript: isOfProgram ? undefined : transcript,
      original: size,
      small: {...size, trials: 0, cpuSeconds: 0},
    },
  );
  if (virtualEngineOf(record).program === 'model') return story;
  const binary = {builds: namesOfReleases(record.releases, record.overrides)};
  return {...story, events: withShownFrames(story.events), binary};
}
