// explain/binary-story.ts: what the explanation of a failure has in addition if the members are binaries: Go stacks with
// the changed functions marked, the members' logs, and the cause in the model.

import {join} from 'node:path';
import {writeText} from '../base/host/files.ts';
import {InputError} from '../base/input-error.ts';
import {changedPlaces, withCoverage} from '../cluster/engines/binary/etcd-functions.ts';
import {overridesFor, virtualEngineOf} from '../history/engine.ts';
import {isIndependent} from '../history/findings/independent.ts';
import {namesOfReleases} from '../history/overrides.ts';
import type {RunRecord} from '../history/run-record.ts';
import type {Story} from '../reports/story/story.ts';
import type {StoryLinks} from '../reports/story/story-page.ts';
import {mainFinding} from './cause/failure.ts';
import {tryOnModel} from './cause/model-cause.ts';
import {measuredRate} from './fix/recorded-failure.ts';
import {Budget, RATE_EVENTS} from './repeat/budget.ts';
import {type MemberLogs, memberLogsOf} from './repeat/member-logs.ts';
import {causeOf, publicCauseOf} from './story/cause-of.ts';
import {shownFrames, withShownFrames} from './story/go-stack.ts';

/** Of each log on the page. Its file has all lines. */
const LOG_LINES_MAX = 300;
const LINE_LENGTH_MAX = 600;

export interface BinaryFailure {
  readonly original: RunRecord;
  readonly small: RunRecord;
  /** Of `small`. Absent: a replay gives them. */
  readonly logs?: MemberLogs | undefined;
  /** The functions that differ from the baseline; undefined: there is no baseline. */
  readonly changed?: readonly string[] | undefined;
}

export interface BinaryParts {
  readonly story: Story;
  readonly logs: ReadonlyMap<string, readonly string[]>;
}

/** Runs of the model are returned as they are. */
export async function withBinaryParts(story: Story, failure: BinaryFailure): Promise<BinaryParts> {
  const {original, small, changed} = failure;
  const engine = virtualEngineOf(small);
  if (engine.program === 'model') return {story, logs: new Map()};
  // Only a replay shows which of the changed functions run.
  const known = changed === undefined ? failure.logs : undefined;
  const {
    result: logs,
    functions = [],
    calls = {},
  } = await withCoverage(changed, async () => known ?? memberLogsOf(small));
  const ran = [...functions, ...Object.keys(calls)];
  const events = withShownFrames(story.events, changed);
  const places = Object.values(engine.binaries)
    .slice(-1)
    .flatMap((build) => changedPlaces(build, changed ?? [], ran));
  const finding = mainFinding(small);
  const cause = (finding && publicCauseOf(finding, small)) ?? story.cause;
  // The model cannot run the user's program, and has neither data races nor proxies.
  const isTried =
    changed === undefined &&
    cause.kind === 'new' &&
    small.program === undefined &&
    small.through === undefined &&
    !isIndependent(story.guarantee);
  // A fault that was fitted to the timing of the binary may miss its moment on the model. The original run has more of them.
  const hasFaults = small.timeline.some(({kind}) => kind === 'fault') || story.small.isUnfinished === true;
  const {runCount = 0, diagnosis = undefined} = isTried
    ? await tryOnModel((hasFaults ? [small, original] : [small]).filter(({through}) => through === undefined))
    : {};
  const binary = {
    builds: namesOfReleases(story.run.releases, overridesFor(engine)),
    changed: changed && places.flatMap((place) => shownFrames([place], [])),
    model: runCount === 0 ? undefined : {runCount, cause: diagnosis && causeOf(diagnosis)},
  };
  return {story: {...story, cause, events, binary}, logs};
}

/** For a reproduction whose search has tried no other seeds. Undefined: it has no binary, or only code that is not at hand shows its failure. */
export async function rateOfBinary(small: RunRecord, place: string): Promise<RunRecord['rate']> {
  if (virtualEngineOf(small).program === 'model' || small.verdict !== 'violation') return undefined;
  try {
    return await measuredRate(small, {place, budget: new Budget(RATE_EVENTS)});
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

export const withRate = (story: Story, rate: RunRecord['rate']): Story =>
  rate === undefined || rate.runCount === 0
    ? story
    : {...story, rate: {runCount: rate.runCount, failedCount: rate.failedCount}};

/** Writes small.m1.log and so on. Returns their paths, and what the page shows of them. */
export function saveLogs(
  {logs}: BinaryParts,
  folder: string,
): {readonly paths: string[]; readonly shown: StoryLinks['logs']} {
  const files = [...logs].map(([member, lines]) => ({member, lines, name: `small.${encodeURIComponent(member)}.log`}));
  for (const {name, lines} of files) writeText(join(folder, name), lines.map((line) => `${line}\n`).join(''));
  const shown = files.map(({member, name, lines}) => ({
    member,
    href: encodeURIComponent(name),
    lineCount: lines.length,
    lines: lines.slice(-LOG_LINES_MAX).map((line) => line.slice(0, LINE_LENGTH_MAX)),
  }));
  return {paths: files.map(({name}) => join(folder, name)), shown: shown.length === 0 ? undefined : shown};
}
