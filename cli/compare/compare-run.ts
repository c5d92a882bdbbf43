// cli/compare/compare-run.ts: `etcdsim run SCENARIO --real-time RELEASE=PATH --compare`: the same steps on real and on simulated members, in one table.

import type {SeenStep} from '../../cluster/operator/look.ts';
import type {WorldComparison} from '../../commands/fidelity/compare-worlds.ts';
import {compareWorlds} from '../../commands/fidelity/compare-worlds.ts';
import {conclude} from '../../history/conclusion.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {verdictOfAll} from '../../history/verdict.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {tellExitCode} from '../exit-code.ts';
import {tableLines} from '../output/table.ts';

const OUTCOME_SHOWN = 60;

/** Compares, prints, and returns the exit code: 1 if the worlds differ or one of them violates a guarantee. */
export async function compareRunCommand(
  plan: Plan,
  etcd: Readonly<Record<string, string>>,
  {seed, json}: {readonly seed: number; readonly json: boolean},
): Promise<number> {
  const comparison = await compareWorlds(plan, etcd, seed);
  if (json) console.log(JSON.stringify(comparison));
  else for (const line of comparisonLines(plan, seed, comparison)) console.log(line);
  return exitCodeOfComparison(comparison);
}

function exitCodeOfComparison({real, simulated, steps, differences}: WorldComparison): number {
  const found = differences.length > 0 ? 'violation' : verdictOfAll([real.verdict, simulated.verdict]);
  const ofSteps = {count: steps.length, lack: 'no step was compared', advice: 'use a scenario with steps'};
  return tellExitCode(conclude(found, ofSteps));
}

/** The report as text. */
function comparisonLines(
  {scenario}: Plan,
  seed: number,
  {real, simulated, steps, differences}: WorldComparison,
): string[] {
  const head = ['step', 'servers', 'cluster', 'storage', 'healthy', 'outcome', 'both worlds'];
  const rows = steps.map((seen, index) => [
    `${index}. ${seen.text}`,
    ...cellsOf(seen),
    differences.some(({step}) => step === index) ? 'DIFFERENT' : 'equal',
  ]);
  const lines = [`${scenario} seed ${seed}, etcd ${real.releases.join(', ')}`, '', ...tableLines(head, rows), ''];
  for (const {step, text, member, field, real: left, simulated: right} of differences) {
    lines.push(`step ${step} (${text}): ${member === '' ? '' : `${member} `}${field}`);
    lines.push(`  real:      ${left}`, `  simulated: ${right}`);
  }
  lines.push(...judgedLines('real', real), ...judgedLines('simulated', simulated));
  const count = `${steps.length} steps`;
  lines.push(differences.length === 0 ? `equal: ${count}` : `different: ${differences.length} fields in ${count}`);
  return lines;
}

/** What all members report, once where they agree. */
function cellsOf({members, outcome}: SeenStep): string[] {
  const running = members.filter(({state}) => state === 'running');
  const agreed = (values: readonly string[]): string => [...new Set(values)].join(' / ');
  const isShort = outcome.length <= OUTCOME_SHOWN;
  return [
    agreed(members.map(({state, server}) => (state === 'running' ? server : state.slice(0, 6)))),
    agreed(running.map(({cluster}) => cluster)),
    agreed(running.map(({storage}) => storage)),
    members.length === 0 ? '' : `${running.filter(({health}) => health.startsWith('200 ')).length}/${running.length}`,
    isShort ? outcome : `${outcome.slice(0, OUTCOME_SHOWN)}…`,
  ];
}

function judgedLines(world: string, {verdict, findings, statistics}: RunRecord): string[] {
  const {operationCount, operationOkCount, simulatedUs} = statistics;
  const seconds = (simulatedUs / 1e6).toFixed(1);
  return [
    `${world}: ${verdict}, ${operationCount} operations (${operationOkCount} successful) in ${seconds} s`,
    ...findings.map(({check, message}) => `  ${check}: ${message}`),
  ];
}
