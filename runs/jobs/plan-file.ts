// runs/jobs/plan-file.ts: files that `etcdsim run` takes and that are no cases: plans, and run records.
import {basename, extname} from 'node:path';
import {readText} from '../../base/host/files.ts';
import {parseJson} from '../../base/parse-json.ts';
import {parseYaml} from '../../base/parse-yaml.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {planFileOverride} from '../../history/overrides.ts';
import {parseRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {withBinaryFlags} from '../../scenarios/plan/binary-flags.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';

const DATA = /\.(json|ya?ml)$/i;

/** What a file given to `etcdsim run` is; undefined: a case, or nothing that can be read. */
export function planOrRecord(
  file: string,
): {readonly kind: 'plan'} | {readonly kind: 'record'; readonly record: RunRecord} | undefined {
  if (!DATA.test(file)) return undefined;
  const text = readText(file);
  // Most case files need not be parsed for this.
  if (!/planVersion|etcdsim-run/.test(text)) return undefined;
  const document = parseText(file, text);
  if (typeof document !== 'object' || document === null) return undefined;
  if ('planVersion' in document) return {kind: 'plan'};
  if ('format' in document) return {kind: 'record', record: parseRunRecord(document, file)};
  // `etcdsim scenarios NAME --json` prints the plan as a field.
  return 'plan' in document ? {kind: 'plan'} : undefined;
}

const parseText = (file: string, text: string): unknown =>
  (extname(file).toLowerCase() === '.json' ? parseJson : parseYaml)(text, file);

/**
 * The plan in a file, alone or as `plan` of a larger document, as an override that replaces the whole plan. Throws
 * InputError. With `isForBinaries`, it can have flags that the model does not know.
 */
export function readPlan(
  file: string,
  isForBinaries: boolean,
): {readonly scenario: string; readonly override: PlanOverride} {
  const json = parseText(file, readText(file));
  const wrapped = typeof json === 'object' && json !== null && 'plan' in json ? json.plan : undefined;
  const given = named(wrapped ?? json, file);
  const plan = parsePlan(isForBinaries ? withBinaryFlags(given) : given, file);
  return {scenario: plan.scenario, override: planFileOverride(file, plan)};
}

/** A plan without a name has that of its file. */
function named(json: unknown, file: string): unknown {
  const name = basename(file, extname(file))
    .replaceAll(/[^\w.-]+/g, '-')
    .replace(/^\W+/, '')
    .slice(0, 64);
  const hasName = typeof json !== 'object' || json === null || Array.isArray(json) || 'scenario' in json;
  return hasName || name === '' ? json : {...json, scenario: name};
}
