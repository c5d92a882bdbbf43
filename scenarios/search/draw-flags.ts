// scenarios/search/draw-flags.ts: which flags of etcd a run sets, apart from those that a plan has fields for. Drawn apart from the rest of the plan, and each on
// its own, so that a new one leaves what the seeds of all others draw as it was. coverage.test.ts lists the flags that no run sets.

import {DEFAULTS} from '../../base/defaults.ts';
import {Random} from '../../base/random.ts';
import {maySend} from '../../cluster/clients/traffic/workloads/known-defects.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {KEEP_PAGE_CACHE} from '../../cluster/control/faults/fault-scope.ts';
import {featureGatesOf, gateNamed} from '../../server-core/release/feature-gates.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {isSince, numbersOf} from '../../server-core/release/release.ts';
import {ERR_UNHEALTHY} from '../../server-core/rpctypes/errors.ts';
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import {qualifyFlags} from '../../server-core/server/qualify-flags.ts';
import {slowSettings} from '../plan/feasibility.ts';
import type {Plan} from '../plan/plan.ts';
import {releasesOf} from '../plan/plan.ts';

/** A third of the runs has only those that their plan needs. */
const DEFAULTS_ONE_IN = 3;
/** Of the others, one in this number sets a given flag. */
const SET_ONE_IN = 6;

interface FlagChoice {
  /** Each is a command line for all members, with the names of 3.6; `gate:CompactHashCheck` is a feature gate, or the flag before it. */
  readonly values: readonly Flags[];
  /** Plans in which a correct cluster works with it; absent: all. */
  readonly fits?: (plan: Plan, releases: readonly string[]) => boolean;
  /** Instead of SET_ONE_IN, for flags that few plans can use. */
  readonly oneIn?: number;
}

const GATE = 'gate:';

const flag = (name: string, ...values: readonly string[]): FlagChoice['values'] =>
  values.map((value) => ({[name]: value}));

/** Members of several releases that compare hashes may differ in what a compaction leaves, and raise an alarm. */
const hasOneRelease = (_: Plan, releases: readonly string[]): boolean => releases.length === 1;

/** Faults after which a disk without fsync has lost acknowledged data. */
export const losesPageCache = (fault: Fault): boolean =>
  'how' in fault ? fault.how === 'power-off' : !KEEP_PAGE_CACHE.includes(fault.kind);

const CHOICES: Readonly<Record<string, FlagChoice>> = {
  'pre-vote': {values: flag('pre-vote', 'true', 'false')},
  'strict-reconfig-check': {
    values: flag('strict-reconfig-check', 'false'),
    fits: ({steps}) =>
      steps.length > 0 && !steps.some((step) => 'refused' in step && step.refused === ERR_UNHEALTHY.message),
  },
  'max-txn-ops': {values: flag('max-txn-ops', '2', '1000')},
  'max-request-bytes': {
    values: flag('max-request-bytes', '50000', '3000000'),
    fits: ({traffic}) => traffic.valueSizeBytes <= 1_000,
  },
  'no quota': {
    values: flag('quota-backend-bytes', '-1'),
    oneIn: 12,
    fits: ({subset, traffic}) => subset !== undefined && traffic.workloads.quotaFillers === undefined,
  },
  'auto-compaction': {
    values: [
      {'auto-compaction-mode': 'periodic', 'auto-compaction-retention': '1s'},
      {'auto-compaction-mode': 'periodic', 'auto-compaction-retention': '5s'},
      {'auto-compaction-mode': 'revision', 'auto-compaction-retention': '100'},
    ],
    fits: ({exemptions}, releases) => maySend('compacted-deletions', releases, {hasExemptions: exemptions !== false}),
  },
  'corrupt-check-time': {values: flag('corrupt-check-time', '1s', '5s'), fits: hasOneRelease},
  'initial-corrupt-check': {values: flag(`${GATE}InitialCorruptCheck`, 'true'), fits: hasOneRelease},
  'compact-hash-check': {
    values: [{[`${GATE}CompactHashCheck`]: 'true', 'compact-hash-check-time': '1s'}],
    fits: hasOneRelease,
  },
  'watch-progress-notify-interval': {values: flag('watch-progress-notify-interval', '200ms', '2s')},
  'lease-checkpoints': {
    values: flag(`${GATE}LeaseCheckpoint`, 'true'),
    fits: ({subset}, releases) => subset !== undefined && releases.every((release) => isSince(release, '3.5.0')),
  },
  'backend-batch-interval': {values: flag('backend-batch-interval', '10ms', '1s')},
  'bootstrap-defrag': {
    values: flag('bootstrap-defrag-threshold-megabytes', '1'),
    fits: ({subset}) => subset !== undefined,
  },
  'downgrade-check-time': {
    values: flag('downgrade-check-time', '1s'),
    fits: ({steps}) => steps.some(({kind}) => kind === 'downgrade'),
  },
  'max-learners': {values: flag('max-learners', '2'), fits: ({steps}) => steps.some(({kind}) => kind === 'add')},
  'auth-token-ttl': {
    values: flag('auth-token-ttl', '1', '2'),
    oneIn: 2,
    fits: ({traffic}) => traffic.workloads.users !== undefined,
  },
  'unsafe-no-fsync': {values: flag('unsafe-no-fsync', 'true'), fits: ({faults}) => !faults.some(losesPageCache)},
  // With it, a health check leaves an entry on which 3.6 does not start: #20809.
  'enable-v2': {
    values: flag('enable-v2', 'true'),
    oneIn: 3,
    fits: (plan, releases) => plan.subset !== undefined && (plan.exemptions === false || releases.length === 1),
  },
  'v2-deprecation': {values: flag('v2-deprecation', 'write-only')},
};

/** Timers that the plan has fields for: longer election timeouts, and longer pauses between heartbeats. */
const TIMERS: readonly Pick<Plan['cluster'], 'tickMs' | 'electionTicks'>[] = [
  {tickMs: 50, electionTicks: 20},
  {tickMs: 100, electionTicks: 20},
  {tickMs: 200, electionTicks: 5},
];

/** Adds the flags that this seed draws. Those of the plan stay, and so does what the user has `fixed`: paths such as `cluster.flags`. */
export function withFlags(plan: Plan, seed: number, fixed: ReadonlySet<string>): Plan {
  const random = Random.fromSeed(seed).stream('flags');
  if (random.below(DEFAULTS_ONE_IN) === 0 || fixed.has('cluster')) return plan;
  const hasTimers = fixed.has('cluster.tickMs') || fixed.has('cluster.electionTicks');
  const timed = hasTimers ? plan : withTimers(plan, random.stream('timers'));
  return fixed.has('cluster.flags') ? timed : withDrawnFlags(timed, random);
}

function withDrawnFlags(plan: Plan, random: Random): Plan {
  const releases = releasesOf(plan);
  const drawn = Object.entries(CHOICES).flatMap(([name, {values, fits = () => true, oneIn = SET_ONE_IN}]) => {
    const own = random.stream(name);
    if (own.below(oneIn) > 0 || !fits(plan, releases)) return [];
    return [own.pick(values)];
  });
  const flags = {...forReleases(releases, drawn, plan.cluster.flags), ...plan.cluster.flags};
  return {...plan, cluster: {...plan.cluster, flags}};
}

/** Other timers than usual, if elections can succeed with them on the links and disks of the plan. */
function withTimers(plan: Plan, random: Random): Plan {
  const {tickMs, electionTicks} = DEFAULTS.cluster;
  const isUsual = plan.cluster.tickMs === tickMs && plan.cluster.electionTicks === electionTicks;
  if (random.below(SET_ONE_IN) > 0 || !isUsual) return plan;
  const changed = {...plan, cluster: {...plan.cluster, ...random.pick(TIMERS)}};
  return slowSettings(changed).elections === undefined ? changed : plan;
}

/**
 * The flags as each release names them, without those that it does not accept. Flags that not all releases take in the same way are limited to
 * their release.
 */
export function forReleases(releases: readonly string[], drawn: readonly Flags[], given: Flags): Flags {
  const lines = releases.map((release) => {
    let accepted: Flags = {};
    for (const one of drawn) {
      const more = together(accepted, namedBy(release, one));
      if (qualifyFlags(release, {...more, ...given}).kind === 'ok') accepted = more;
    }
    return accepted;
  });
  const [first = {}] = lines;
  const isCommon = (name: string) => lines.every((line) => line[name] === first[name]);
  return Object.fromEntries(
    lines.flatMap((line, index) =>
      Object.entries(line).map(([name, value]) => [
        isCommon(name) ? name : `${numbersOf(releases[index] ?? '')}:${name}`,
        value,
      ]),
    ),
  );
}

/** The flags by their names in that release. Those that it does not have keep the new name, and are not accepted. */
function namedBy(release: string, flags: Flags): Flags {
  let named: Flags = {};
  for (const [name, value] of Object.entries(flags)) {
    const old = `experimental-${name}`;
    const isOld = !hasFlagNamed(release, name) && hasFlagNamed(release, old);
    const gate = name.startsWith(GATE) ? gateFlag(release, name.slice(GATE.length), value) : undefined;
    named = together(named, gate ?? {[isOld ? old : name]: value});
  }
  return named;
}

function gateFlag(release: string, name: string, value: string): Flags {
  const {oldFlag = ''} = gateNamed(name) ?? {};
  return featureGatesOf(release).some((gate) => gate.name === name)
    ? {'feature-gates': `${name}=${value}`}
    : {[oldFlag]: value};
}

/** Both command lines; feature gates are one flag. */
function together(a: Flags, b: Flags): Flags {
  const gates = [a['feature-gates'], b['feature-gates']].filter((text) => text !== undefined);
  return {...a, ...b, ...(gates.length === 0 ? {} : {'feature-gates': gates.join(',')})};
}
