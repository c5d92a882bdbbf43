// tools/bench/branches/replays.ts: chooses the few runs that stand in for a whole night on a mutant.
import type {Decision} from '../../../cluster/engines/binary/branches/decision.ts';
import {isIndependent} from '../../../history/findings/independent.ts';
import {keyOfLine, type ResultLine} from '../../../runs/output/result-line.ts';
import {RUNS_NOTED, sourceOfRun} from '../../../runs/results/branches.ts';
import {SEARCH} from '../../../runs/spec.ts';
import type {CleanNight} from './clean-night.ts';

type Night = Pick<CleanNight, 'spec' | 'lines' | 'decisions'>;

const REPLAYS_MAX = 10;
/** Several times as many as a usual run has. */
const EVENTS_MAX = 100_000;
/** What a decision in another file of the mutant's package is worth, beside one in its own file. */
const PACKAGE_SHARE = 0.25;

/** A failure that has ended a run early would hide another, and one long run would be the cost of most mutants. */
const isUnfit = ({findings = [], eventCount = 0}: ResultLine): boolean =>
  !findings.every(isIndependent) || eventCount > EVENTS_MAX;

/** A night stops noting what each of the first runs of a source has executed, such as the code of a start. */
function runsThatExecute(id: number, ofSource: readonly ResultLine[]): readonly ResultLine[] {
  const isNoted = ({decisions}: ResultLine): boolean => decisions?.includes(id) === true;
  const measured = ofSource.filter(({decisions}) => decisions !== undefined);
  const isEverywhere = measured.length >= RUNS_NOTED && measured.slice(0, RUNS_NOTED).every(isNoted);
  return isEverywhere ? measured : measured.filter(isNoted);
}

/** How much rarely executed code near the mutant a run has reached. Such a run is the likeliest to depend on the mutant. */
function nearnessTo({place}: Decision, {lines, decisions}: Night): (line: ResultLine) => number {
  const noted = lines.flatMap((line) => line.decisions ?? []);
  const notes = Map.groupBy(noted, (id) => id);
  const weights = new Map<number, number>();
  for (const {id, place: other} of decisions) {
    if (other.package !== place.package) continue;
    const share = other.file === place.file ? 1 : PACKAGE_SHARE;
    weights.set(id, share / (notes.get(id)?.length ?? 1) ** 2);
  }
  return (line) => (line.decisions ?? []).reduce((sum, id) => sum + (weights.get(id) ?? 0), 0);
}

/** Of the runs that have executed it. The sources take turns, and the search has two, as it has half of a night. */
export function runsToReplay(night: Night, mutant: Decision): ResultLine[] {
  const sourceOf = (line: ResultLine): string => sourceOfRun(night.spec, keyOfLine(line));
  const own = [...Map.groupBy(night.lines, sourceOf).values()].flatMap((lines) => runsThatExecute(mutant.id, lines));
  const whole = own.filter((line) => !isUnfit(line));
  const nearness = nearnessTo(mutant, night);
  const nearestFirst = (whole.length > 0 ? whole : own)
    .map((line) => ({line, nearness: nearness(line)}))
    .sort((a, b) => b.nearness - a.nearness)
    .map(({line}) => line);
  const turns = [...Map.groupBy(nearestFirst, sourceOf)].flatMap(([source, runs]) =>
    runs.map((line, at) => ({line, turn: source === SEARCH ? at / 2 : at + 0.75})),
  );
  return turns
    .sort((a, b) => a.turn - b.turn)
    .slice(0, REPLAYS_MAX)
    .map(({line}) => line);
}
