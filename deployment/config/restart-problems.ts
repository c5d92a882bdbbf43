// deployment/config/restart-problems.ts: what must be repaired before any member restarts, whatever the
// releases are. That needs no simulation.
import {isIP} from 'node:net';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {START_CHANGES} from '../../server-core/release/ledger/start.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import type {UserFlags} from '../steps/flags.ts';
import {type ConfigSetting, type MemberConfig, placeOf} from './member-config.ts';
import {countingSettings, isOn} from './rules.ts';

export interface RestartProblem {
  /** For --accept. Absent: it must be repaired. */
  readonly name?: string;
  /** Undefined: for every cluster. */
  readonly condition: string | undefined;
  /** Sentences without a period. */
  readonly what: string;
  readonly advice: string;
  /** The steps do not repair it, and would do harm without that. */
  readonly needsOtherFile?: true;
}

export const DATA_MUST_SURVIVE = 'the data must survive the upgrade';

const onNoVolume = (name: string, folder: string): RestartProblem => ({
  name,
  condition: DATA_MUST_SURVIVE,
  what: `${folder} is on no volume that outlasts the container`,
  advice: `Move ${folder} to a volume first, or each new container begins without data`,
  needsOtherFile: true,
});

export const DATA_ON_NO_VOLUME = onNoVolume('data-on-no-volume', 'the data directory');

function losesLog({settings, environment}: MemberConfig): boolean {
  const dir = countingSettings(settings).findLast(({name}) => name === 'wal-dir')?.value ?? '';
  return dir.startsWith('/') && environment.isKept?.(dir) === false;
}

export function restartProblemsOf(configs: readonly MemberConfig[]): RestartProblem[] {
  return [
    ...(configs.some(({losesData}) => losesData) ? [DATA_ON_NO_VOLUME] : []),
    ...(configs.some(losesLog) ? [onNoVolume('wal-on-no-volume', 'the folder of --wal-dir')] : []),
  ];
}

/** Runs have their own addresses, so they cannot show this. etcd: checkBindURLs, checkHostURLs. */
export function problemsOfUrls(configs: readonly MemberConfig[], releases: readonly string[]): RestartProblem[] {
  const faultOf = ({name, value}: ConfigSetting, release: string): string | undefined => {
    const hosts = value.split(',').flatMap((url) => /^\s*https?:\/\/(.*):\d+\s*$/.exec(url)?.[1] ?? []);
    const {rejectsHostInListenUrl, rejectsUrlWithoutHost} = switchesOf(START_CHANGES, release);
    const isAddress = (host: string): boolean => host === 'localhost' || isIP(host.replace(/^\[|\]$/g, '')) !== 0;
    if (name.startsWith('listen-'))
      return rejectsHostInListenUrl && !hosts.every(isAddress) ? 'an IP address' : undefined;
    return name.includes('advertise-') && rejectsUrlWithoutHost && hosts.includes('') ? 'a host' : undefined;
  };
  const known = configs.flatMap(({settings}) => countingSettings(settings)).filter(({isUnknown}) => isUnknown !== true);
  return known.flatMap((setting): RestartProblem[] => {
    const release = releases.find((one) => faultOf(setting, one) !== undefined);
    if (release === undefined) return [];
    const what = `${release} does not start unless each URL of ${setting.written} has ${faultOf(setting, release)}`;
    return [{condition: undefined, what, advice: `Correct ${placeOf(setting)} first: ${what}`, needsOtherFile: true}];
  });
}

/** `harmed`: settings that a diff would change although they should stay. */
export function problemsOfDiffs(harmed: readonly ConfigSetting[]): RestartProblem[] {
  if (harmed.length === 0) return [];
  const names = [...new Set(harmed.map(({written}) => written))].join(' ');
  const what = `the necessary changes would also change ${names}`;
  return [
    {
      condition: undefined,
      what,
      advice: `Write the values of ${names} out first, and ask again: ${what}`,
      needsOtherFile: true,
    },
  ];
}

/** Settings that show a use of something, with the first release that lacks it. */
const USES: readonly {readonly flag: string; readonly endsIn: string; readonly problem: RestartProblem}[] = [
  {
    flag: 'enable-v2',
    endsIn: '3.6.0',
    problem: {
      name: 'v2-api-in-3.6',
      condition: 'the v2 API has keys or clients, as enable-v2 suggests',
      what: '3.6 has no v2 API, and does not start on its keys',
      advice:
        'Move all keys and clients of the v2 API to the v3 API first, because 3.6 does not start on such keys. With --data-dir, the steps remove the keys',
    },
  },
  {
    flag: 'experimental-enable-v2v3',
    endsIn: '3.6.0',
    problem: {
      name: 'v2v3-in-3.6',
      condition: 'clients use the v2 API, as experimental-enable-v2v3 suggests',
      what: '3.6 has no v2 API',
      advice: 'Move all clients of the v2 API to the v3 API first',
    },
  },
];

/** `releases`: those of the route, from the present one on. `hasData`: the runs have had the keys, if there are any. */
export function problemsOfUses(flags: UserFlags, releases: readonly string[], hasData: boolean): RestartProblem[] {
  const isLeft = (endsIn: string): boolean =>
    !isSince(releases[0] ?? '', endsIn) && releases.some((release) => isSince(release, endsIn));
  return USES.filter(
    ({flag, endsIn}) => isOn(flags[flag] ?? '') && isLeft(endsIn) && !(hasData && flag === 'enable-v2'),
  ).map(({problem}) => problem);
}

/**
 * kubeadm adds flags by its own version: up to 1.33 those of 3.5, from 1.36 on those of 3.6, and between them those that fit
 * the tag. Kubernetes: getEtcdCommand in cmd/kubeadm/app/phases/etcd/local.go.
 */
export function problemsOfKubeadm({environment: {kubeadm = ''}}: MemberConfig, release: string): RestartProblem[] {
  const minor = Number(/^v?1\.(\d+)/.exec(kubeadm)?.[1]);
  const flag =
    minor >= 36 ? 'feature-gates' : minor >= 25 && minor <= 33 ? 'experimental-initial-corrupt-check' : undefined;
  if (flag === undefined || hasFlagNamed(release, flag)) return [];
  const what = `etcd ${release} does not start with --${flag}, which kubeadm 1.${minor} adds`;
  const remedy =
    minor >= 36 ? 'Upgrade etcd to 3.6 before Kubernetes 1.36' : 'Upgrade Kubernetes to 1.34 before etcd 3.7';
  return [{condition: undefined, what, advice: `${remedy}, because ${what}`, needsOtherFile: true}];
}

/** Talos passes flags that no file of the user shows. It replaced those that 3.7 has removed in siderolabs/talos#13404. */
export function problemsOfTalos(configs: readonly MemberConfig[], releases: readonly string[]): RestartProblem[] {
  const [now = '', ...next] = releases;
  if (!configs.some(({form}) => form === 'talos')) return [];
  const problemOf = (release: string | undefined, flags: string, remedy: string): RestartProblem[] => {
    const what = `${release} does not start with the flags that Talos adds`;
    const condition = `your Talos passes ${flags}`;
    const advice = `${remedy} (siderolabs/talos#13404), or ${what}`;
    return release === undefined ? [] : [{name: `talos-flags-in-${minorOf(release)}`, condition, what, advice}];
  };
  const older = next.find((one) => isSince(now, '3.6.0') && !isSince(one, '3.6.0'));
  const newer = next.find((one) => !isSince(now, '3.7.0') && isSince(one, '3.7.0'));
  return [
    ...problemOf(older, '--feature-gates, as recent versions do', 'First go back to a Talos that supports etcd 3.5'),
    ...problemOf(
      newer,
      '--experimental-* flags, as older versions do',
      'First upgrade to a Talos that supports etcd 3.7',
    ),
  ];
}
