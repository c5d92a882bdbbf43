// commands/recover/outage.ts: what all inputs together show about a broken cluster, and what etcd does on each directory.
import {InputError} from '../../base/input-error.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {type DamagedStart, startOn} from '../../deployment/files/damaged-dir.ts';
import {DEFAULT_RELEASES} from '../../deployment/files/import-data.ts';
import {onBuilds} from '../../history/engine.ts';
import type {Build} from '../../history/overrides.ts';
import {listed as inWords} from '../../reports/format.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {type Acknowledged, acknowledgedIn} from './acknowledged.ts';
import {ClusterLog} from './cluster-log.ts';
import {historiesOf} from './histories.ts';
import {filesForStart, type Input} from './inputs.ts';
import {
  isSameMember,
  type ListedMember,
  listedIn,
  type Machine,
  machinesOf,
  membersOf,
  newestOf,
  stateIn,
} from './members.ts';

export interface OutageGiven {
  readonly inputs: readonly Input[];
  readonly configs: readonly MemberConfig[];
  /** What the user has named: it is used whatever the data says. */
  readonly release?: string | undefined;
  /** What logs and images show, the most trusted first. */
  readonly seenReleases: readonly string[];
  readonly build?: Build | undefined;
}

export interface Outage extends Pick<OutageGiven, 'inputs' | 'configs' | 'build'> {
  readonly release: string;
  readonly isReleaseAssumed: boolean;
  /** The inputs that are used, and those of other histories. */
  readonly history: readonly Input[];
  readonly foreign: readonly Input[];
  readonly log: ClusterLog;
  readonly listed: readonly ListedMember[];
  readonly machines: readonly Machine[];
  readonly acknowledged: Acknowledged;
  readonly v2KeyCount: number;
  readonly starts: ReadonlyMap<Input, DamagedStart>;
}

/** A member that was wiped or restored by mistake is still on one of the machines. Anything else is a mistake in the paths. */
function requireOneSite([main = [], ...others]: readonly (readonly Input[])[]): void {
  const membersIn = (history: readonly Input[]): ListedMember[] =>
    history.flatMap((one) => listedIn(stateIn(one, history)));
  const own = others.length === 0 ? [] : membersIn(main);
  const isElsewhere = (members: readonly ListedMember[]): boolean =>
    members.length > 0 && own.length > 0 && !members.some((one) => own.some((other) => isSameMember(one, other)));
  const apart = others.find((history) => isElsewhere(membersIn(history)));
  const pathsOf = (history: readonly Input[]): string => inWords(history.map(({path}) => path));
  if (apart !== undefined)
    throw new InputError(`${pathsOf(apart)}: no member in common with ${pathsOf(main)}; give the files of one cluster`);
}

function releaseOf({release, seenReleases}: OutageGiven, history: readonly Input[], version: string | undefined) {
  const stored = version ?? history.map(({survey}) => survey.db?.content.clusterVersion).find(Boolean) ?? '';
  const minor = stored.split('.').slice(0, 2).join('.');
  const known = release ?? seenReleases.find((one) => minorOf(one) === minor || minor === '');
  const usual = known ?? DEFAULT_RELEASES[minor];
  if (usual === undefined)
    throw new InputError(`the cluster version of the data is ${stored || 'unknown'}; give the release with --release`);
  return {release: usual, isReleaseAssumed: known === undefined};
}

/** Undefined: no input can be read. Throws InputError. */
export function outageOf(given: OutageGiven): Outage | undefined {
  const {inputs, configs, build} = given;
  const histories = historiesOf(inputs, (input) => listedIn(stateIn(input)).map(({id}) => id));
  requireOneSite(histories);
  const [found, ...others] = histories;
  if (found === undefined) return undefined;
  const [history, foreign] = [inputs.filter((input) => found.includes(input)), others.flat()];
  const log = new ClusterLog(history);
  const newest = newestOf(history);
  const state = stateIn(newest, history);
  const listed = membersOf(history, state);
  const committed = log.committedIndex < log.lastIndex ? [listedIn(stateIn(newest, history, log.committedIndex))] : [];
  // A database alone can have the configuration of the cluster from which it was restored.
  const logged = newest.log === undefined ? history.filter((input) => input.log !== undefined) : [];
  const lists = [listed, ...committed, ...logged.map((input) => listedIn(stateIn(input, history)))];
  const chosen = releaseOf(given, history, state.clusterVersion);
  const {release} = chosen;
  const engine = build && onBuilds({[release]: build});
  const starts = inputs
    .filter((input) => input.kind === 'directory' && input.survey.wal !== undefined)
    .map(
      (input) => [input, startOn({root: '', files: new Map(filesForStart(input, release))}, release, engine)] as const,
    );
  return {
    ...{inputs, configs, build, ...chosen, history, foreign, log, listed},
    machines: machinesOf(listed, history, foreign, configs),
    acknowledged: acknowledgedIn(history, log, lists),
    v2KeyCount: state.log?.v2KeyCount ?? 0,
    starts: new Map(starts),
  };
}
