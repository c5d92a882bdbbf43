// tools/bench/experiments.ts: experiments on a real binary per CPU second of this process, with all its threads, and the members.
import {must} from '../../base/assert.ts';
import {functionSpecOf} from '../../cluster/binary/etcd-functions.ts';
import {findBuilds} from '../../cluster/binary/find-builds.ts';
import type {Action} from '../../runs/baseline/experiments/actions/action.ts';
import {allRequests} from '../../runs/baseline/experiments/actions/catalog.ts';
import {type Draft, held, type Site} from '../../runs/baseline/experiments/draft.ts';
import {Lab} from '../../runs/baseline/experiments/lab.ts';
import {trace} from '../../runs/baseline/experiments/trace.ts';
import {nameOfLine, ownLinesOf} from '../../sim/linux/traps/stall-places.ts';
import {cpuSeconds} from './against-real.ts';
import type {Figure} from './figure.ts';

const HELD = {file: 'mvcc/kvstore_txn.go', function: 'mvcc.(*storeTxnWrite).put'} as const;
/** Until the code is compiled. */
const WARM_UP_COUNT = 120;

const CLUSTERS: readonly {readonly site: Site; readonly count: number; readonly goal: number}[] = [
  {site: {memberCount: 1, member: 'm1', setting: []}, count: 360, goal: 40},
  {site: {memberCount: 3, member: 'm2', setting: []}, count: 120, goal: 15},
];

function actionNamed(name: string): Action {
  const found = allRequests().find((action) => action.name === name);
  return must(found, 'no such action', {name});
}

function linesOfHeldFunction(path: string): string[] {
  const program = ownLinesOf(must(functionSpecOf(path), 'the binary has no table of functions'));
  const lines = program.filesEndingWith(HELD.file).flatMap((file) => [...program.linesIn(file)]);
  return lines.flatMap(([line, {name}]) => (name.endsWith(HELD.function) ? [nameOfLine({file: HELD.file, line})] : []));
}

/** A read while a put is held in the middle of that function. */
function draftAt(lab: Lab, site: Site, lines: readonly string[]): Draft {
  const first = actionNamed('a put');
  const reached = trace(lab, site, [first], lines)[0]?.lines.filter(({member}) => member === site.member) ?? [];
  const {line, member} = must(reached[reached.length >> 1], `a put does not reach ${HELD.function}`);
  return held({site, first, at: 0, second: actionNamed('a read')}, {line, member, hit: 1});
}

/** Returns the CPU seconds. */
function make(lab: Lab, draft: Draft, count: number): number {
  const drafts = Array.from({length: count}, () => ({...draft}));
  const before = cpuSeconds();
  const results = lab.run(drafts, {seed: 1});
  const seconds = cpuSeconds() - before;
  if (results.some((result) => result?.stack === undefined || result.problems.length > 0))
    throw new Error('an experiment of the benchmark has a finding, or has held nothing');
  return seconds;
}

/** `quick`: fewer experiments. */
export function experimentBenches(path: string, quick: boolean): Figure[] {
  const [found] = Object.entries(findBuilds([{path, place: `--binary ${path}`}]));
  const [release, build] = must(found, 'a binary has a release');
  const lab = new Lab({release, build}, {hasExemptions: true});
  const lines = linesOfHeldFunction(path);
  const share = quick ? 1 / 4 : 1;
  return CLUSTERS.map(({site, count, goal}) => {
    const draft = draftAt(lab, site, lines);
    make(lab, draft, (share * WARM_UP_COUNT) / site.memberCount);
    const name = `experiments on ${site.memberCount === 1 ? 'one member' : 'three members'}`;
    const value = (share * count) / make(lab, draft, share * count);
    return {name, value, unit: 'per CPU s', goal, better: 'higher'};
  });
}
