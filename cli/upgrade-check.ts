// cli/upgrade-check.ts: `etcdsim upgrade --check`: the same upgrade on real servers.
import {InputError} from '../base/input-error.ts';
import {counted} from '../reports/format.ts';
import type {UpgradeAnswer} from '../upgrade/answer.ts';
import type {Upgrade} from '../upgrade/runs.ts';
import {unchanged} from '../upgrade/runs.ts';
import type {Setting} from '../upgrade/setting.ts';
import {usualIn} from '../upgrade/setting.ts';
import type {Stage} from '../upgrade/walk.ts';
import {failureOf} from '../upgrade/walk.ts';
import {conditionOf} from '../upgrade/words.ts';
import {parseBinary} from './values.ts';

/** Real binaries by release. */
export type Binaries = Readonly<Record<string, string>>;

/** Reads `--etcd RELEASE=PATH`, given several times. */
export const binariesOf = (texts: readonly string[]): Binaries =>
  Object.fromEntries(texts.map(parseBinary).map(({release, path}) => [release, path]));

/** Throws InputError if a release of the route has no binary. */
export function requireBinaries(route: readonly Stage[], etcd: Binaries): void {
  const missing = binariesMissingFor(route, etcd);
  if (missing !== '') throw new InputError(`--check runs the upgrade on real servers: add ${missing}`);
}

/** The options that are missing, as they are typed; '' if there is a binary for each release. */
const binariesMissingFor = (route: readonly Stage[], etcd: Binaries): string =>
  route
    .filter(({release}) => etcd[release] === undefined)
    .map(({release}) => `--etcd ${release}=PATH`)
    .join(' ');

/** Runs the recommended route, and the original route in each problem, on real servers. Returns one line for each run. */
export async function checkLines(
  answer: UpgradeAnswer,
  etcd: Binaries,
): Promise<{readonly lines: string[]; readonly isAsSimulated: boolean}> {
  const {upgrade, problems, allowed, recommended} = answer;
  const lines: string[] = [];
  let isAsSimulated = true;
  const run = async (tried: Upgrade, setting: Setting, what: string, fails: boolean): Promise<void> => {
    const missing = binariesMissingFor(tried.route, etcd);
    if (missing !== '') {
      lines.push(`  ${what}: not run, add ${missing}`);
      return;
    }
    const failure = await failureOf({...tried, setting}, {etcd});
    if (failure?.isUndecided) {
      lines.push(`  ${what}: no result, ${failure.message}`);
      return;
    }
    const result = failure === undefined ? 'ok' : failure.message;
    const isEqual = (failure !== undefined) === fails;
    isAsSimulated &&= isEqual;
    lines.push(`  ${what}: ${result}${isEqual ? '' : '   <- the simulation says otherwise'}`);
  };
  const usual = usualIn(allowed);
  // Without a recommended route, a problem remains on each: there is nothing that must pass.
  if (recommended !== undefined) {
    const path = recommended.map(({release}) => release).join(' -> ');
    await run({...upgrade, route: recommended}, usual, `${path}, ${counted(Number(usual.members), 'member')}`, false);
  }
  for (const {cause, flags} of problems) {
    const [way] = cause.ways;
    if (flags !== undefined)
      await run(unchanged(upgrade, flags), way.setting, `${flags.from} -> ${flags.release} with unchanged flags`, true);
    else await run(upgrade, way.setting, conditionOf(way, upgrade) ?? 'every cluster', true);
  }
  return {lines: ['Real servers:', ...lines], isAsSimulated};
}
