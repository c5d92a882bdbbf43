// runs/jobs/plan-settings.ts: the flags, feature gates and variables that a plan sets. Each has one name for all releases:
// `--max-learners`, `gate LeaseCheckpoint`, `ETCD_VERIFY`, `mvcc.chanBufLen`.
import {DEFAULTS} from '../../base/defaults.ts';
import {ALWAYS_GIVEN, readEnvironment, splitEnvironment} from '../../cluster/setup/environment.ts';
import {joinFlags} from '../../cluster/setup/unsimulated-flags.ts';
import {engineOf} from '../../history/engine.ts';
import {notesAbout} from '../../history/notes.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {type Plan, planSchema} from '../../scenarios/plan/plan.ts';
import {EXPERIMENTAL, featureGatesOf, gateNamed, gateOfOldFlag} from '../../server-core/release/feature-gates.ts';
import {flagNamed, flagsOf, hasFlagNamed, IGNORED_FLAGS} from '../../server-core/release/flags.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {FLAG_CHANGES} from '../../server-core/release/ledger/flags.ts';
import {flagsInScope, isSimulatedFlag} from '../../server-core/server/qualify-flags.ts';

const GATES = 'feature-gates';
/** No plan chooses these as a setting of its members. */
const NO_SETTINGS = [...ALWAYS_GIVEN, GATES, 'force-new-cluster', 'version'];

/** The flags for which a plan has fields. */
const FIELDS: Readonly<Record<string, (cluster: Pick<Plan['cluster'], keyof typeof DEFAULTS.cluster>) => number>> = {
  '--heartbeat-interval': ({tickMs}) => tickMs,
  '--election-timeout': ({tickMs, electionTicks}) => tickMs * electionTicks,
  '--snapshot-count': ({snapshotCount}) => snapshotCount,
  '--snapshot-catchup-entries': ({snapshotCatchUpEntries}) => snapshotCatchUpEntries,
  '--backend-batch-limit': ({backendBatchLimit}) => backendBatchLimit,
};

const nameOfGate = (gate: string): string => `gate ${gate}`;

function nameOfFlag(flag: string): string {
  const gate = gateOfOldFlag(flag);
  const short = flag.replace(EXPERIMENTAL, '');
  return gate === undefined ? `--${flagNamed(short) === undefined ? flag : short}` : nameOfGate(gate.name);
}

/** Plans name a default only for switches, whose default can depend on the release. */
function isDefault(release: string, name: string, text: string): boolean {
  const {enablesPreVote, enablesStrictReconfig} = switchesOf(FLAG_CHANGES, release);
  if (name === 'pre-vote') return text === `${enablesPreVote}`;
  if (name === 'strict-reconfig-check') return text === `${enablesStrictReconfig}`;
  const gate = gateNamed(name) ?? gateOfOldFlag(name);
  return gate !== undefined && text === `${gate.isOnByDefault}`;
}

function flagsFor(release: string, given: Plan['cluster']['flags']): string[] {
  const {commandLine} = splitEnvironment(readEnvironment(release, given).flags);
  const flags = [...flagsInScope(release, commandLine)].flatMap(([name, {text}]) => {
    if (name !== GATES) return isDefault(release, name, text) ? [] : [nameOfFlag(name)];
    const gates = text.split(',').map((part) => part.split('='));
    return gates.flatMap(([gate = '', value = '']) =>
      gate === '' || isDefault(release, gate, value) ? [] : [nameOfGate(gate)],
    );
  });
  const setsFlag = (variable: string): boolean =>
    hasFlagNamed(release, variable.replace('ETCD_', '').toLowerCase().replaceAll('_', '-'));
  return [...flags, ...Object.keys(splitEnvironment(given).variables).filter((variable) => !setsFlag(variable))];
}

/** Those that differ from the default. A case has no plan, and so none. */
export function settingsOf(run: Pick<RunRecord, 'plan' | 'releases' | 'timeline' | 'overrides'>): string[] {
  const {data: cluster} = planSchema.shape.cluster.safeParse(run.plan['cluster']);
  if (cluster === undefined) return [];
  const isModel = engineOf(run).program === 'model';
  const flags = isModel ? cluster.flags : joinFlags(cluster.flags, cluster.binaryFlags);
  return [
    ...Object.entries(FIELDS).flatMap(([name, read]) => (read(cluster) === read(DEFAULTS.cluster) ? [] : [name])),
    ...run.releases.flatMap((release) => flagsFor(release, flags)),
    ...(isModel && cluster.walSegmentBytes !== DEFAULTS.cluster.walSegmentBytes ? ['wal.SegmentSizeBytes'] : []),
    ...notesAbout(run.timeline, 'go-variables').flatMap(({about}) => about.set),
  ];
}

/** The flags and gates of the releases. Nothing lists their variables. */
export const possibleSettings = (releases: readonly string[], isModel: boolean): string[] =>
  releases.flatMap((release) => [
    ...flagsOf(release)
      .filter((flag) => !NO_SETTINGS.includes(flag) && !IGNORED_FLAGS.test(flag))
      .filter((flag) => !isModel || isSimulatedFlag(release, flag, '0'))
      .map(nameOfFlag),
    ...featureGatesOf(release).map(({name}) => nameOfGate(name)),
  ]);
