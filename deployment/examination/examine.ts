// deployment/examination/examine.ts: the one examination of a cluster, from whatever is given. `upgrade`, `recover` and `diagnose` all use it.
// testing/fields.ts lists all that etcd reports and stores, with the state that each field can show, or the reason why it shows none.
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {joinedFlags} from '../config/on-route.ts';
import {countingSettings} from '../config/rules.ts';
import {type ClusterFacts, mergeFacts} from '../data/cluster-facts.ts';
import {clusterSize} from '../data/cluster-size.ts';
import {factsOfInputs} from '../data/stored-facts.ts';
import {DEFAULT_RELEASES} from '../files/import-data.ts';
import type {UserFlags} from '../steps/flags.ts';
import type {Input} from './inputs/inputs.ts';
import type {Observed} from './live/look.ts';
import type {LogFacts} from './log-facts.ts';
import {memberReleases, minorIn, type ReleaseInputs} from './member-releases.ts';
import {endpointStates, uncomparedAt} from './states/of-endpoints.ts';
import {alarmStates, forcedStates, memberStates, quotaStates} from './states/of-facts.ts';
import {directoryStates, sideStates, uncomparedIn} from './states/of-files.ts';
import {releaseStates} from './states/of-releases.ts';
import {type ClusterState, divergedState, SEVERITIES} from './states/state.ts';
import {type StoredCluster, storedClusterOf} from './stored-cluster.ts';

export interface ExaminationGiven extends ReleaseInputs {
  /** Directories and backups. */
  readonly inputs?: readonly Input[] | undefined;
  /** What the files show, if their reader knows that already. */
  readonly storedFacts?: ClusterFacts | undefined;
  /** They replace the settings of the configurations. */
  readonly flags?: UserFlags | undefined;
  /** The numbers of voters that the user has named. */
  readonly sizes?: readonly number[] | undefined;
  /** The model that replays a log with that cluster version. Default: a usual release of that minor. */
  readonly releaseOf?: (clusterVersion: string) => string;
}

export interface Examination {
  /** Undefined: only configurations were given, or nothing. */
  readonly facts: ClusterFacts | undefined;
  /** Undefined: no input can be read. Keys that nothing can be compared with are not read until this is. */
  readonly stored: StoredCluster | undefined;
  /** The most serious first. */
  readonly states: readonly ClusterState[];
  /** Sentences about the members whose data could not be compared. */
  readonly uncompared: readonly string[];
}

const NO_FACTS: ClusterFacts = {sources: [], cannotShow: []};

const usualRelease = (version: string): string => DEFAULT_RELEASES[minorIn(version)] ?? newestOf();

const factsOfLogs = ({clusterVersion, alarms}: LogFacts): ClusterFacts => ({
  ...NO_FACTS,
  ...(clusterVersion === undefined ? {} : {clusterVersion}),
  alarms,
});

/** Directories come first, because they are what is tried. Throws InputError if the inputs belong to different clusters. */
function withLiveFacts(stored: ClusterFacts | undefined, live: ClusterFacts | undefined): ClusterFacts | undefined {
  if (stored === undefined || live === undefined) return stored ?? live;
  if (stored.clusterId !== undefined && stored.clusterId !== live.clusterId)
    throw new InputError(
      `--endpoints: they belong to cluster ${live.clusterId}, but your files to cluster ${stored.clusterId}; give inputs of one cluster`,
    );
  return stored.sources.includes('data-dir') ? mergeFacts(stored, live) : mergeFacts(live, stored);
}

function settingStates(facts: ClusterFacts, {configs = [], flags: own, sizes}: ExaminationGiven): ClusterState[] {
  const ofMembers = configs.map(({settings}): UserFlags => {
    const known = countingSettings(settings).filter(({isUnknown}) => isUnknown !== true);
    return Object.fromEntries(known.map(({name, value}) => [name, value]));
  });
  const flags = {...joinedFlags(ofMembers), ...own};
  const showsQuota = configs.length > 0 && configs.every(({unread}) => unread.length === 0);
  return [
    ...forcedStates(configs, flags, () => clusterSize({facts, chosen: sizes, configs, flags})?.counts),
    ...quotaStates(facts, flags, showsQuota),
  ];
}

function uncomparedOf(facts: ClusterFacts, compared: StoredCluster | undefined, live: Observed | undefined): string[] {
  if (live !== undefined) return uncomparedAt(live);
  const lacksMembers = facts.cannotShow.includes('other-members') && (facts.members?.length ?? 0) > 1;
  return [
    ...(compared === undefined ? [] : uncomparedIn(compared)),
    ...(lacksMembers ? ['Not compared: the data of the members whose directory is not here.'] : []),
  ];
}

/** Throws InputError. */
export function examine(given: ExaminationGiven): Examination {
  const {inputs = [], configs = [], live, logs, releaseOf = usualRelease} = given;
  // A single database can still differ from what its own WAL leads to.
  const canDiffer = inputs.length > 1 || inputs.some(({log}) => log?.firstIndex === 1 && !log.isRestored);
  let stored = canDiffer ? storedClusterOf(inputs, configs, releaseOf) : undefined;
  const history = (stored?.decision.kept ?? stored?.decision.counted[0])?.state.history ?? inputs;
  const ofFiles = given.storedFacts ?? factsOfInputs(history);
  const facts = withLiveFacts(ofFiles, live?.facts) ?? (logs && factsOfLogs(logs));
  // Files can be old, so running members decide what holds now.
  const present = live?.facts ?? facts ?? NO_FACTS;
  const states = [
    ...(stored === undefined ? [] : sideStates(stored)),
    ...(live === undefined ? [] : endpointStates(live)),
    ...(logs?.diverged ?? []).map(({member, sign}) => divergedState([member], `on ${member}, ${sign}`)),
    ...alarmStates(present),
    ...releaseStates(present, memberReleases(present, given)),
    ...memberStates(present),
    ...settingStates(present, given),
    ...history.flatMap((input) => directoryStates(input, ofFiles ?? NO_FACTS)),
  ];
  const hasDiverged = states.some(({kind}) => kind === 'diverged');
  return {
    facts,
    get stored() {
      stored ??= storedClusterOf(inputs, configs, releaseOf);
      return stored;
    },
    states: SEVERITIES.flatMap((severity) => states.filter((state) => state.severity === severity)),
    uncompared: hasDiverged ? [] : uncomparedOf(present, stored, live).map(printable),
  };
}
