// commands/upgrade/check-on-copies.ts: the routes of an answer on real servers with copies of the user's data, to see whether they agree with the simulation.
import {workerNamed} from '../../base/host/pool.ts';
import {findEtcd} from '../../cluster/engines/binary/etcd-binary.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import {isReplacedOnCopies} from '../../deployment/rehearsal/copy-flags.ts';
import type {RehearsalFailure} from '../../deployment/rehearsal/job.ts';
import type {LoadResult} from '../../deployment/rehearsal/load.ts';
import {rehearse, rehearseLoad, requireIsolation} from '../../deployment/rehearsal/rehearse.ts';
import type {UserFlags} from '../../deployment/steps/flags.ts';
import type {Stage} from '../../deployment/steps/route.ts';
import {stepsOf} from '../../deployment/steps/steps.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import type {UpgradeAnswer} from './answer.ts';
import type {Binaries} from './check-on-real.ts';
import {releasesWithoutBinary} from './check-on-real.ts';

const WORKER = workerNamed('rehearsal-worker', import.meta.url);

export interface CopyRun {
  /** `requested`: the user's route, with the flags that each release needs. `unchanged-flags`: up to a release that rejects the user's. */
  readonly kind: 'requested' | 'unchanged-flags' | 'recommended';
  readonly releases: readonly string[];
  /** In the simulation. `open`: it has no verdict, or the problem needs a coincidence. */
  readonly simulated: 'passes' | 'fails' | 'open';
  /** Releases without a binary. If there is one, nothing was run. */
  readonly missing: readonly string[];
  readonly failure: RehearsalFailure | undefined;
  /** It has a result, and that is not the simulated one. */
  readonly differs: boolean;
}

/** Throws InputError for a wrong binary, and if the copies cannot be isolated. Call it before any expensive work. */
export async function requireRehearsal(data: readonly MemberData[], etcd: Binaries): Promise<void> {
  await pathsOf(etcd);
  await requireIsolation(data, WORKER);
}

async function pathsOf(etcd: Binaries): Promise<Binaries> {
  const paths: Record<string, string> = {};
  for (const [release, given] of Object.entries(etcd)) paths[release] = (await findEtcd(given, release)).path;
  return paths;
}

/** `onRun` is called before each run. */
export async function checkOnCopies(
  answer: UpgradeAnswer,
  data: readonly MemberData[],
  etcd: Binaries,
  onRun: (run: Pick<CopyRun, 'kind' | 'releases'>) => void,
): Promise<CopyRun[]> {
  const binaries = await pathsOf(etcd);
  const runs: CopyRun[] = [];
  const {data: _data, facts, ...asked} = answer.upgrade;
  for (const {kind, route, simulated, flags = asked.flags} of wantedRuns(answer)) {
    const releases = route.map(({release}) => release);
    const missing = releasesWithoutBinary(route, etcd);
    let failure: RehearsalFailure | undefined;
    if (missing.length === 0) {
      onRun({kind, releases});
      const upgrade = {...asked, route, flags, keepsFlags: kind === 'unchanged-flags'};
      failure = await rehearse({data, worker: WORKER, binaries, upgrade, hasAuth: facts?.hasAuth === true});
    }
    const hasResult = missing.length === 0 && failure?.isUndecided !== true;
    const differs = hasResult && simulated === (failure === undefined ? 'fails' : 'passes');
    runs.push({kind, releases, simulated, missing, failure, differs});
  }
  return runs;
}

export async function loadOnCopies(
  {data: _data, facts, ...upgrade}: Upgrade,
  data: readonly MemberData[],
  etcd: Binaries,
  requestCount: number,
): Promise<LoadResult> {
  const binaries = await pathsOf(etcd);
  return rehearseLoad({data, worker: WORKER, binaries, upgrade, hasAuth: facts?.hasAuth === true, requestCount});
}

/** What the copies had in place of the user's own, or did not get. */
export function replacedOnCopies({data = [], flags, facts}: Upgrade): string[] {
  const hasTls = (side: 'peerUrls' | 'clientUrls'): boolean =>
    data.some(({addresses}) => addresses[side].some((url) => url.startsWith('https:')));
  const dropped = new Set(
    Object.keys(flags)
      .map((key) => key.replace(/^.*:/, ''))
      .filter(isReplacedOnCopies),
  );
  return [
    ...(hasTls('peerUrls') ? ['your peer certificates (by a throw-away one)'] : []),
    `your client listeners${hasTls('clientUrls') ? ' (by one without TLS)' : ''}`,
    ...(facts?.hasAuth === true || flags['auth-token']?.startsWith('jwt') ? ['--auth-token'] : []),
    'the quota',
    ...[...dropped].map((name) => `--${name}`),
  ];
}

interface Wanted extends Pick<CopyRun, 'kind' | 'simulated'> {
  readonly route: readonly Stage[];
  readonly flags?: UserFlags;
}

function wantedRuns({upgrade, safety, problems, recommended, steps}: UpgradeAnswer): Wanted[] {
  const {route} = upgrade;
  const ofData = problems.filter(({flags}) => flags === undefined);
  const isCertain = ofData.some(({condition}) => condition === undefined);
  const simulated = isCertain ? 'fails' : ofData.length > 0 || safety === 'undecided' ? 'open' : 'passes';
  const sections = stepsOf(route, upgrade);
  const wanted: Wanted[] = [{kind: 'requested', route, simulated}];
  // Later releases are not reached with unchanged flags.
  const rejecting = problems.find(({flags}) => flags !== undefined)?.flags?.release;
  // On a route that the data stops, the run could fail for that reason.
  const open = recommended ?? (isCertain ? [] : route);
  const untilThere = open.slice(0, open.findIndex(({release}) => release === rejecting) + 1);
  if (untilThere.length > 0) {
    // Only a flag is rejected; a variable or a line of a file is ignored.
    const flags = upgrade.commandLine ?? upgrade.flags;
    wanted.push({kind: 'unchanged-flags', route: untilThere, flags, simulated: 'fails'});
  }
  if (recommended !== undefined && steps !== undefined && JSON.stringify(steps) !== JSON.stringify(sections))
    wanted.push({kind: 'recommended', route: recommended, simulated: 'passes'});
  return wanted;
}
