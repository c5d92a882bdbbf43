// explain/binary-story.ts: what the explanation of a failure has in addition if the members are binaries: Go stacks with
// the changed functions marked, the members' logs, the command for `git bisect run`, and the cause in the model.

import {join} from 'node:path';
import {writeText} from '../base/host/files.ts';
import {changedPlaces, withCoverage} from '../cluster/binary/etcd-functions.ts';
import {overridesFor, virtualEngineOf} from '../history/engine.ts';
import {isDifference, isRace} from '../history/findings/same-failure.ts';
import {namesOfReleases} from '../history/overrides.ts';
import type {RunRecord} from '../history/run-record.ts';
import {optionsFor, shellWord} from '../reports/reproduce.ts';
import type {Story} from '../reports/story/story.ts';
import type {StoryLinks} from '../reports/story/story-page.ts';
import {tryOnModel} from './cause/model-cause.ts';
import type {Sample} from './cause/proof.ts';
import {memberLogsOf} from './repeat/member-logs.ts';
import {causeOf} from './story/cause-of.ts';
import {shownFrames} from './story/go-stack.ts';

/** Of each log on the page. Its file has all lines. */
const LOG_LINES_MAX = 300;
const LINE_LENGTH_MAX = 600;
/** A commit that has the failure may pass all seeds of the command with this chance. */
const CHANCE_TO_MISS = 0.01;
const BISECT_SEEDS = {min: 5, max: 200};

export interface BinaryFailure {
  readonly original: RunRecord;
  readonly small: RunRecord;
  /** How many seeds of the small run fail. */
  readonly sample: Sample | undefined;
  /** The functions that differ from the baseline; undefined: there is no baseline. */
  readonly changed?: readonly string[] | undefined;
}

export interface BinaryParts {
  readonly story: Story;
  readonly logs: ReadonlyMap<string, readonly string[]>;
}

/** Runs of the model are returned as they are. */
export async function withBinaryParts(story: Story, {original, small, changed}: BinaryFailure): Promise<BinaryParts> {
  const engine = virtualEngineOf(small);
  if (engine.program === 'model') return {story, logs: new Map()};
  const {result: logs, functions = [], calls = {}} = await withCoverage(changed, async () => memberLogsOf(small));
  const ran = [...functions, ...Object.keys(calls)];
  const events = story.events.map(({stack, ...event}) => ({
    ...event,
    ...(stack === undefined ? {} : {stack: shownFrames(stack, changed ?? [])}),
  }));
  const places = Object.values(engine.binaries)
    .slice(-1)
    .flatMap((build) => changedPlaces(build, changed ?? [], ran));
  // The model cannot run the user's program, and has no data races.
  const isTried =
    changed === undefined &&
    story.cause.kind === 'new' &&
    small.program === undefined &&
    !isRace(story.guarantee) &&
    !small.findings.some(isDifference);
  const {runCount = 0, diagnosis = undefined} = isTried ? await tryOnModel([small, original]) : {};
  const binary = {
    builds: namesOfReleases(story.run.releases, overridesFor(engine)),
    changed: changed && places.flatMap((place) => shownFrames([place], [])),
    model: runCount === 0 ? undefined : {runCount, cause: diagnosis && causeOf(diagnosis)},
  };
  return {story: {...story, events, binary}, logs};
}

/** Enough that a bad commit hardly passes. The run of the failure itself was chosen because it fails, so it does not count. */
function bisectSeedCount({runs, failing}: Sample = {runs: 1, failing: [0]}): number {
  const chance = Math.max(0.5, failing.length - 1) / (runs + 1);
  const count = Math.ceil(Math.log(CHANCE_TO_MISS) / Math.log(1 - chance));
  return Math.min(BISECT_SEEDS.max, Math.max(BISECT_SEEDS.min, count));
}

/** `what`: the words that give `run` the minimal reproduction. Undefined: the members are the model. */
export function bisectLine(
  program: string,
  what: readonly string[],
  {small, sample}: BinaryFailure,
): string | undefined {
  const engine = virtualEngineOf(small);
  if (engine.program === 'model' || small.findings.some(({check}) => check === 'program')) return undefined;
  const words = [...what, ...(small.plant === undefined ? [] : ['--plant', small.plant])].map((word) =>
    shellWord(word),
  );
  const options = optionsFor({overrides: overridesFor(engine)});
  const seeds = `--seeds 1..${bisectSeedCount(sample)} --bisect`;
  // The user's program is the last option, and takes all words after it.
  const placed = options.toSpliced(engine.client === undefined ? options.length : -1, 0, seeds);
  return [program, 'run', ...words, ...placed].join(' ');
}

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
