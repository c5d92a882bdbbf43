// cli/options/driver-option.ts: gives the builds of `--binary` their drivers, for the commands whose runs can use one.

import {isCasePath} from '../../base/case-path.ts';
import {
  type DriverOptions,
  type FoundDriver,
  type GivenEtcd,
  withDriver,
} from '../../cluster/engines/binary/driver/find-driver.ts';
import {buildOverride, choiceOf, type PlanOverride} from '../../history/overrides.ts';
import {usesDriver} from '../../history/uses-driver.ts';
import {planOrRecord, readPlan} from '../../runs/jobs/plan-file.ts';
import {withShippedCases} from '../../runs/shipped-cases.ts';
import {SEARCH} from '../../runs/spec.ts';
import {announce} from './binary-option.ts';

interface RunsGiven {
  readonly plan?: string | undefined;
  readonly set?: readonly string[] | undefined;
  readonly command?: readonly string[] | undefined;
}

/** From now on, threads and child processes find the driver. Throws InputError. */
export async function useDriver<T extends GivenEtcd>(
  build: T,
  options: Omit<DriverOptions, 'say'> = {},
): Promise<T & FoundDriver> {
  const found = await withDriver(build, {...options, say: (line) => console.error(line)});
  if (found.driver !== undefined) announce([found.driver.file]);
  return found;
}

/** Throws InputError. */
export async function useDrivers(overrides: readonly PlanOverride[]): Promise<PlanOverride[]> {
  const all = [];
  for (const override of overrides) {
    const choice = choiceOf(override);
    all.push(choice.kind === 'build' ? buildOverride(choice.release, await useDriver(choice.build)) : override);
  }
  return all;
}

/** `names`: the scenarios as they were typed. */
export const namesSearch = (names: readonly string[]): boolean =>
  names.flatMap((name) => name.split(',')).some((name) => name === SEARCH || name === 'all');

function mayFileUseDriver(path: string): boolean {
  const document = planOrRecord(path);
  // A case tells only when it runs.
  if (document === undefined) return true;
  return usesDriver(document.kind === 'record' ? document.record.plan : readPlan(path, true).override.value);
}

/** Can one of the runs that these arguments describe go through the driver? Throws InputError. */
export function mayUseDriver(names: readonly string[], {plan, set = []}: RunsGiven): boolean {
  const files = [...names.filter(isCasePath), ...(plan === undefined ? [] : [plan])];
  return namesSearch(names) || set.some((one) => /^(?:through|tls)[.=]/.test(one)) || files.some(mayFileUseDriver);
}

/** Without names, a plan or a program, a campaign runs `all`. Throws InputError. */
export const mayCampaignUseDriver = (names: readonly string[], given: RunsGiven): boolean =>
  (names.length === 0 && given.plan === undefined && given.command === undefined) ||
  mayUseDriver(withShippedCases(names), given);
