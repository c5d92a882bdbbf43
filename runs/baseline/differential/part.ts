// runs/baseline/differential/part.ts: one batch as a run of a campaign: on the build, on the baseline if it has executed the change, and
// then the causes of what differs.
import {must} from '../../../base/assert.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {DifferentialPart} from '../../../reports/baseline/differential-summary.ts';
import {type Lab, labsOf} from '../experiments/lab.ts';
import {PartSearch} from '../experiments/part-search.ts';
import type {ExperimentsTask} from '../experiments/task.ts';
import type {Batch} from './batches.ts';
import {type Cause, CauseFinder, type Compare, isDecisive, type Suspect} from './causes.ts';
import {isLine} from './change-probe.ts';
import {type Difference, differencesOf} from './differences.ts';
import {endsFailure, fixedBy} from './fixes.ts';
import {runScripts, type ScriptRun} from './run-scripts.ts';
import {actionsByMove, allActionsOf, draftOf, type Script} from './script.ts';
import {FIRST_SEED, type Round, type Stage, stageOf} from './stage.ts';
import {changeOf} from './wording.ts';

export interface BatchResult {
  readonly part: DifferentialPart;
  /** It has judged the causes that can fail the job. */
  readonly search: PartSearch;
  /** The violations that only the baseline has. */
  readonly fixed: readonly Finding[];
}

const namesIn = ({reached, reachedOtherwise}: ScriptRun): string[] => [...reachedOtherwise, ...reached.flat()];

const messagesIn = (runs: readonly ScriptRun[]): Set<string> =>
  new Set(
    runs.flatMap(({observed}) =>
      [...observed.values()].flatMap(({source, subject}) => (source.startsWith('log') ? subject : [])),
    ),
  );

/** `isWanted`: the baseline gets that script too. */
function repeatedOnBaseline(
  {scripts, runs}: Round,
  baseline: Lab,
  isWanted: (run: ScriptRun) => boolean,
): {readonly suspects: Suspect[]; readonly compared: Script[]} {
  const pairs = scripts.map((script, at) => ({script, run: runs[at] as ScriptRun})).filter(({run}) => isWanted(run));
  const compared = pairs.map(({script}) => script);
  const others = runScripts(baseline, compared, {seed: FIRST_SEED, isWide: true});
  // Timing decides in which script a member logs an election or a snapshot. A server's log belongs to its settings.
  const [ofBuild, ofBaseline] = [messagesIn(runs), messagesIn(others)];
  const isShifted = ({source, place, subject}: Difference): boolean =>
    (source === 'log' || source === 'log field') && place === '' && ofBuild.has(subject) && ofBaseline.has(subject);
  const suspects = pairs.map(({script, run}, at) => ({
    script,
    differences: differencesOf(script, run, others[at] as ScriptRun).filter((one) => !isShifted(one)),
  }));
  return {suspects: suspects.filter(({differences}) => differences.length > 0), compared};
}

/** The last changed line that its own action has executed, or else that anything has. */
function lineOf({script, difference}: Cause, run: ScriptRun | undefined): string | undefined {
  const actions = actionsByMove(script);
  const own = (run?.reached ?? []).filter((_, move) => actions[move] === difference.action).flat();
  return [...(run?.reachedOtherwise ?? []), ...(run?.reached.flat() ?? []), ...own].findLast(isLine);
}

const actionCountOf = (scripts: readonly Script[]): number => scripts.flatMap(allActionsOf).length;

function compareBatch(
  stage: Stage,
  batch: Batch,
  search: PartSearch,
): Omit<DifferentialPart, 'index' | 'titles' | 'beforeCostsCount' | 'lacks'> & Pick<BatchResult, 'fixed'> {
  const {probe, labs} = stage;
  const baseline = must(labs.baseline, 'the differential test has a baseline');
  const rounds = stage.runOnBuild(batch);
  const hasChangedTool = batch.hasChangedTool?.() === true;
  const repeatsAll = !probe.knowsChange || hasChangedTool || batch.compares === 'all';
  const isWanted = (run: ScriptRun): boolean =>
    repeatsAll || (batch.compares === 'own' ? run.reached.flat() : namesIn(run)).length > 0;
  const repeated = rounds.map((round) => repeatedOnBaseline(round, baseline, isWanted));
  const suspects = repeated.flatMap((one) => one.suspects);
  const lastRuns = new Map<Script, ScriptRun>();
  let seed = FIRST_SEED;
  const compare: Compare = (scripts) => {
    const own = runScripts(labs.build, scripts, {seed: ++seed, probe});
    const others = runScripts(baseline, scripts, {seed});
    for (const [at, script] of scripts.entries()) lastRuns.set(script, own[at] as ScriptRun);
    return scripts.map((script, at) => differencesOf(script, own[at] as ScriptRun, others[at] as ScriptRun));
  };
  const finder = new CauseFinder(compare, stage.known);
  finder.examine(batch.isJudged === true ? [] : suspects);
  const decisive = new Set(finder.causes.filter(isDecisive).map(({script}) => script));
  const fixes = new Map([...decisive].map((script) => [script, fixedBy(script, labs.build, baseline)]));
  const isFix = (script: Script): boolean => (fixes.get(script)?.length ?? 0) > 0;
  const toJudge =
    batch.isJudged === true ? repeated.flatMap(({compared}) => compared) : finder.scriptsToJudge(suspects);
  search.judgeDrafts(toJudge.filter((script) => !isFix(script)).map(draftOf));
  const runs = rounds.flatMap((round) => round.runs);
  return {
    actionCount: actionCountOf(rounds[0]?.scripts ?? []),
    comparedCount: actionCountOf(repeated[0]?.compared ?? []),
    executed: [...new Set([...runs.flatMap(namesIn), ...(hasChangedTool ? [batch.title] : [])])],
    changes: finder.causes.map((cause) => ({
      ...changeOf(cause, lineOf(cause, lastRuns.get(cause.script))),
      ...(endsFailure(cause.difference) && !isFix(cause.script) && {endsFailure: true}),
    })),
    fixed: [...fixes.values()].flat(),
    unexaminedCount: finder.unexaminedCount,
    obstacles: [...new Set(runs.flatMap(({obstacle}) => obstacle ?? []))],
  };
}

/** The task must have a baseline. `isAccepted`: such a finding does not fail the job. Throws InputError. */
export function runBatch(task: ExperimentsTask, seed: number, isAccepted: (finding: Finding) => boolean): BatchResult {
  const stage = stageOf(task);
  const {all, lacks} = stage.batches;
  const {index} = task;
  const search = new PartSearch({...labsOf(task), seed, isAccepted, places: new Map()});
  const batch = all[index];
  const nothing = {actionCount: 0, comparedCount: 0, executed: [], changes: [], unexaminedCount: 0, obstacles: []};
  const {fixed, ...result} = batch === undefined ? {...nothing, fixed: []} : compareBatch(stage, batch, search);
  const titles = all.map(({title}) => title);
  const beforeCostsCount = all.findLastIndex(({topic}) => topic === 'states') + 1;
  return {
    part: {index, titles, beforeCostsCount, lacks, ...result},
    search,
    fixed,
  };
}
