// cli/upgrade/upgrade-check.ts: `etcdsim upgrade --rehearse`: its options, and a line for each upgrade on real servers.
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import type {CopyRun} from '../../commands/upgrade/check-on-copies.ts';
import {checkOnCopies, replacedOnCopies, requireRehearsal} from '../../commands/upgrade/check-on-copies.ts';
import type {Binaries, RealRun} from '../../commands/upgrade/check-on-real.ts';
import {checkOnReal, releasesWithoutBinary} from '../../commands/upgrade/check-on-real.ts';
import {conditionOf} from '../../commands/upgrade/words.ts';
import {uncheckedFlags} from '../../deployment/steps/flags.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {counted, listed} from '../../reports/format.ts';
import {parseBinary} from '../options/values.ts';

/** Reads `--real-time RELEASE=PATH`, given several times. */
export const binariesOf = (texts: readonly string[]): Binaries =>
  Object.fromEntries(texts.map(parseBinary).map(({release, path}) => [release, path]));

const optionsFor = (releases: readonly string[]): string => releases.map((one) => `--real-time ${one}=PATH`).join(' ');

/** Throws InputError if a release of the route has no binary, or if copies of the data cannot be isolated. */
export async function requireCheck({route, data, facts, by}: Upgrade, etcd: Binaries): Promise<void> {
  if (by === 'restoring') throw new InputError('--rehearse cannot restore; use --binary with the etcd of the target');
  if (data !== undefined && facts?.sources.includes('data-dir') !== true)
    throw new InputError(
      '--rehearse: a snapshot has no log, which decides whether a real member starts; use --data-dir',
    );
  const missing = releasesWithoutBinary(route, etcd);
  if (missing.length > 0)
    throw new InputError(`--rehearse runs the upgrade on real servers: add ${optionsFor(missing)}`);
  if (data !== undefined) await requireRehearsal(data, etcd);
}

export interface RealCheck {
  readonly lines: string[];
  /** No run has another result than in the simulation. */
  readonly isAsSimulated: boolean;
  /** The runs that have a result. */
  readonly decidedCount: number;
  /** With the user's data. */
  readonly runs?: readonly CopyRun[];
}

export async function checkLines(answer: UpgradeAnswer, etcd: Binaries): Promise<RealCheck> {
  const {data} = answer.upgrade;
  if (data !== undefined)
    return copyCheck(
      await checkOnCopies(answer, data, etcd, (run) => console.error(`real servers: ${routeOf(run)} …`)),
      replacedOnCopies(answer.upgrade),
    );
  const runs = await checkOnReal(answer, etcd);
  const lines = runs.map((run) => `  ${subjectOf(run)}: ${resultOf(run)}`);
  const {route, now = route[0]?.release ?? '', flags} = answer.upgrade;
  const unchecked = uncheckedFlags(now, flags);
  if (unchecked.length > 0) lines.push(`Left out, and so not tested: ${listed(unchecked)}.`);
  return {lines: ['Real servers:', ...lines], ...totalsOf(runs)};
}

const isDecided = ({missing, failure}: RealRun | CopyRun): boolean =>
  missing.length === 0 && failure?.isUndecided !== true;

const totalsOf = (runs: readonly (RealRun | CopyRun)[]): Pick<RealCheck, 'isAsSimulated' | 'decidedCount'> => ({
  isAsSimulated: !runs.some(({differs}) => differs),
  decidedCount: runs.filter(isDecided).length,
});

function copyCheck(runs: readonly CopyRun[], replaced: readonly string[]): RealCheck {
  const lines = runs.map((run) => printable(`  ${routeOf(run)}: ${resultOf(run)}`));
  const title = 'Real servers, on copies of your data in a network namespace without a way out:';
  return {
    lines: [title, ...lines, agreementOf(runs), `Replaced or left out, and so not tested: ${listed(replaced)}.`],
    ...totalsOf(runs),
    runs,
  };
}

const KIND_TEXT = {requested: 'as requested', 'unchanged-flags': 'with unchanged flags', recommended: 'as recommended'};

const routeOf = ({kind, releases}: Pick<CopyRun, 'kind' | 'releases'>): string =>
  `${releases.join(' -> ')}, ${KIND_TEXT[kind]}`;

function agreementOf(runs: readonly CopyRun[]): string {
  if (runs.some(({differs}) => differs))
    return 'Real servers do NOT agree with the simulation. Trust the real servers.';
  const decided = runs.filter(isDecided);
  if (decided.length === 0) return 'Real servers have no result, so they do not confirm the answer.';
  if (decided.length < runs.length)
    return 'Real servers confirm only a part of the answer: not every route has a result.';
  return runs.some(({simulated}) => simulated === 'open')
    ? 'Real servers do not contradict the simulation, which has no certain result for the requested route.'
    : 'Real servers agree with the simulation.';
}

function subjectOf({upgrade, setting, problem}: RealRun): string {
  const path = upgrade.route.map(({release}) => release).join(' -> ');
  if (problem === undefined) return `${path}, ${counted(Number(setting.members), 'member')}`;
  if (problem.flags !== undefined) return `${path} with unchanged flags`;
  return conditionOf(problem.cause.ways[0], upgrade) ?? 'every cluster';
}

function resultOf({missing, failure, differs}: RealRun | CopyRun): string {
  if (missing.length > 0) return `not run, add ${optionsFor(missing)}`;
  if (failure?.isUndecided) return `no result, ${failure.message}`;
  return `${failure?.message ?? 'ok'}${differs ? '   <- the simulation says otherwise' : ''}`;
}
