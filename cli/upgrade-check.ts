// cli/upgrade-check.ts: `etcdsim upgrade --check`: its options, and a line for each upgrade on real servers.
import {InputError} from '../base/input-error.ts';
import {counted} from '../reports/format.ts';
import type {UpgradeAnswer} from '../upgrade/answer.ts';
import type {Binaries, RealRun} from '../upgrade/check-on-real.ts';
import {checkOnReal, releasesWithoutBinary} from '../upgrade/check-on-real.ts';
import type {Stage} from '../upgrade/route.ts';
import {conditionOf} from '../upgrade/words.ts';
import {parseBinary} from './values.ts';

/** Reads `--etcd RELEASE=PATH`, given several times. */
export const binariesOf = (texts: readonly string[]): Binaries =>
  Object.fromEntries(texts.map(parseBinary).map(({release, path}) => [release, path]));

const optionsFor = (releases: readonly string[]): string => releases.map((one) => `--etcd ${one}=PATH`).join(' ');

/** Throws InputError if a release of the route has no binary. */
export function requireBinaries(route: readonly Stage[], etcd: Binaries): void {
  const missing = releasesWithoutBinary(route, etcd);
  if (missing.length > 0) throw new InputError(`--check runs the upgrade on real servers: add ${optionsFor(missing)}`);
}

export async function checkLines(
  answer: UpgradeAnswer,
  etcd: Binaries,
): Promise<{readonly lines: string[]; readonly isAsSimulated: boolean}> {
  const runs = await checkOnReal(answer, etcd);
  const lines = runs.map((run) => `  ${subjectOf(run)}: ${resultOf(run)}`);
  return {lines: ['Real servers:', ...lines], isAsSimulated: !runs.some(({differs}) => differs)};
}

function subjectOf({upgrade, setting, problem}: RealRun): string {
  const path = upgrade.route.map(({release}) => release).join(' -> ');
  if (problem === undefined) return `${path}, ${counted(Number(setting.members), 'member')}`;
  if (problem.flags !== undefined) return `${path} with unchanged flags`;
  return conditionOf(problem.cause.ways[0], upgrade) ?? 'every cluster';
}

function resultOf({missing, failure, differs}: RealRun): string {
  if (missing.length > 0) return `not run, add ${optionsFor(missing)}`;
  if (failure?.isUndecided) return `no result, ${failure.message}`;
  return `${failure?.message ?? 'ok'}${differs ? '   <- the simulation says otherwise' : ''}`;
}
