// What the simulator can do to a cluster, campaigns do: some scenario draws every kind of fault, every failpoint with every action, and every
// workload; clients and operators call every RPC, and members start with every flag. Only plans are drawn here, nothing runs.

import {readdirSync, readFileSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {describe, expect, test} from 'vitest';
import {WORKLOAD_NAMES} from '../cluster/clients/traffic/traffic-schema.ts';
import type {Fault} from '../cluster/control/faults/fault-schema.ts';
import {faultSchema} from '../cluster/control/faults/fault-schema.ts';
import {FAILPOINT_ACTIONS} from '../cluster/control/faults/fault-settings.ts';
import {STEP_KINDS} from '../cluster/setup/steps/steps.ts';
import {KEY_FILES} from '../cluster/setup/token-key.ts';
import {onBuilds, overridesFor} from '../history/engine.ts';
import {buildOverride} from '../history/overrides.ts';
import {RPCS} from '../server-core/etcdserverpb/rpc.ts';
import {FAILPOINT_NAMES, FAILPOINTS_WITH_ERROR} from '../server-core/release/failpoints.ts';
import {type FlagKind, flagNamed, flagsOf} from '../server-core/release/flags.ts';
import {qualifyFlags} from '../server-core/server/qualify-flags.ts';
import {BINARY_SCENARIOS, PROGRAM_SCENARIOS, SCENARIOS} from './catalog.ts';
import type {Plan} from './plan/plan.ts';
import {planSchema, releasesOf} from './plan/plan.ts';
import {planOf} from './run-scenario.ts';

const ROOT = resolve(import.meta.dirname, '..');
const SEEDS = Array.from({length: 600}, (_, index) => index + 1);

/** What no scenario draws, with the reason. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  'fault unknown-host': 'it is for cases and for plans that users write',
  randomCallers: 'it is for stored plans; drawn ones list their requests',
  'failpoint beforeRangeStreamChunk': 'only audits call RangeStream, and they have no faults',
};

/** etcd sorts ranges with Go's sort.Sort: server-core/mvcc/pdq-sort.ts. */
const SORTED_BY_INSERTION_MAX = 12;

const onBinary = [buildOverride('3.7.5', {file: 'etcd', sha256: '0', version: '3.7.5'})];
const plans = [...SCENARIOS, ...BINARY_SCENARIOS, ...PROGRAM_SCENARIOS].flatMap((scenario) => {
  const {name} = scenario;
  const overrides = BINARY_SCENARIOS.includes(scenario) ? onBinary : [];
  return SEEDS.slice(0, name === 'failpoints' ? SEEDS.length : 40).map((seed) => planOf(name, {seed, overrides}));
});
const faults: readonly Fault[] = plans.flatMap((plan) => plan.faults);

/** Those that are not in `drawn` and have no exception, and exceptions without need. */
const wrong = (supported: readonly string[], drawn: ReadonlySet<string>): string[] =>
  supported.filter((name) => drawn.has(name) === Object.keys(EXCEPTIONS).some((excepted) => name.startsWith(excepted)));

describe('some scenario draws', () => {
  test('every kind of fault', () => {
    const supported = faultSchema.options.map(({shape}) => `fault ${shape.kind.value}`);
    // Some faults are only aimed at etcd's Go client and its proxies.
    const driver = {file: 'driver', sha256: '0', features: []};
    const overrides = overridesFor(onBuilds({'3.7.5': {file: 'etcd', sha256: '0', version: '3.7.5', driver}}));
    const withDriver = SEEDS.slice(0, 40).flatMap((seed) => planOf('search', {seed, overrides}).faults);
    expect(wrong(supported, new Set([...faults, ...withDriver].map(({kind}) => `fault ${kind}`)))).toEqual([]);
  });

  test('every failpoint with every action', () => {
    const supported = FAILPOINT_NAMES.flatMap((name) =>
      FAILPOINT_ACTIONS.filter((how) => how !== 'error' || FAILPOINTS_WITH_ERROR.includes(name)).map(
        (how) => `failpoint ${name} ${how}`,
      ),
    );
    const drawn = faults.flatMap((fault) =>
      fault.kind === 'failpoint' ? [`failpoint ${fault.name} ${fault.how}`] : [],
    );
    expect(wrong(supported, new Set(drawn))).toEqual([]);
  });

  test('every workload', () => {
    const drawn = new Set(plans.flatMap(({traffic}) => Object.keys(traffic.workloads)));
    expect(wrong(WORKLOAD_NAMES, drawn)).toEqual([]);
  });

  test('every kind of step', () => {
    expect(wrong(STEP_KINDS, new Set(plans.flatMap(({steps}) => steps.map(({kind}) => kind))))).toEqual([]);
  });

  test('every way to find the other initial members, and every key that signs tokens', () => {
    const {bootstrap} = planSchema.shape.cluster.shape;
    expect(new Set(plans.map(({cluster}) => cluster.bootstrap))).toEqual(new Set(bootstrap.unwrap().options));
    const flagsOf = (name: string) => JSON.stringify(SEEDS.map((seed) => planOf(name, {seed}).cluster.flags));
    const ofSwarm = flagsOf('swarm');
    expect(['./hs256.key', './rsa.key', './ec.key'].filter((path) => !ofSwarm.includes(path))).toEqual([]);
    const options = flagsOf('audit-users');
    expect([...KEY_FILES.keys()].filter((path) => !options.includes(path))).toEqual([]);
  });

  test('so many keys that Go sorts them in another way than a few', () => {
    const isSorted = ({traffic}: Plan) => (traffic.workloads.kvOptionUsers ?? 0) > 0;
    expect(plans.some((plan) => isSorted(plan) && plan.traffic.keyCount > 3 * SORTED_BY_INSERTION_MAX)).toBe(true);
  });
});

/** One release of each minor that campaigns run. */
const RELEASES = ['3.4.45', '3.5.33', '3.6.14', '3.7.1'];

/** Values that every flag of that kind takes. */
const SAMPLES: Readonly<Record<FlagKind, readonly string[]>> = {
  bool: ['true', 'false'],
  int: ['1'],
  uint: ['1'],
  duration: ['1s'],
  string: ['x'],
  list: ['x'],
  gates: [''],
};

/** Would the flag change something in a simulated member? */
const isSimulated = (release: string, name: string): boolean =>
  (SAMPLES[flagNamed(name)?.kind ?? 'string'] ?? []).every((value) => {
    try {
      qualifyFlags(release, {[name]: value});
      return true;
    } catch (error) {
      return !(error as Error).message.endsWith('the model does not simulate it');
    }
  });

/** Simulated flags that no scenario sets, with the reason. */
const FLAGS_NOT_SET: Readonly<Record<string, string>> = {
  'advertise-client-urls': 'every member has its own',
  'listen-peer-urls': 'every member has its own',
  'bcrypt-cost': 'members have the lowest one, so that runs do not take longer',
  'force-new-cluster': 'the step of that name sets it',
  'next-cluster-version-compatible': 'only for a way back from 3.5 to 3.4: etcdsim upgrade sets it there',
  proxy: 'the process would be no member',
  'proxy-dial-timeout': 'for a proxy',
  'proxy-failure-wait': 'for a proxy',
  'proxy-refresh-interval': 'for a proxy',
  'discovery-fallback': 'for a member that finds no place, and a plan has a place for each',
  debug: 'only what a member logs',
  'enable-log-rotation': 'only what a member logs',
  'log-format': 'only what a member logs',
  'log-level': 'only what a member logs',
  'log-output': 'only what a member logs',
  'log-outputs': 'only what a member logs',
  'log-package-levels': 'only what a member logs',
  'log-rotation-config-json': 'only what a member logs',
  logger: 'only what a member logs',
  'warning-apply-duration': 'only what a member logs',
  'warning-unary-request-duration': 'only what a member logs',
  'experimental-warning-apply-duration': 'only what a member logs',
  'experimental-warning-unary-request-duration': 'only what a member logs',
  'enable-grpc-gateway': 'audit-http needs the gateway, which members have by default',
  metrics: 'only what /metrics has',
  'max-snapshots': 'only which old files stay',
};

/** Flags that a plan has fields for. */
const FIELDS: Readonly<Record<string, (cluster: Plan['cluster']) => number>> = {
  'heartbeat-interval': ({tickMs}) => tickMs,
  'election-timeout': ({tickMs, electionTicks}) => tickMs * electionTicks,
  'snapshot-count': ({snapshotCount}) => snapshotCount,
  'snapshot-catchup-entries': ({snapshotCatchUpEntries}) => snapshotCatchUpEntries,
  'experimental-snapshot-catchup-entries': ({snapshotCatchUpEntries}) => snapshotCatchUpEntries,
  'backend-batch-limit': ({backendBatchLimit}) => backendBatchLimit,
};

describe('flags of etcd', () => {
  const ofReleases = RELEASES.flatMap((value) =>
    ['swarm', 'long-leases', 'failpoints', 'search'].flatMap((name) =>
      SEEDS.slice(0, name === 'search' ? 30 : 100).map((seed) =>
        planOf(name, {seed, overrides: [{path: 'cluster.release', value}]}),
      ),
    ),
  );
  const all = [...plans, ...ofReleases];

  test('that a simulated member has are set by some scenario', () => {
    const set = new Set(all.flatMap(({cluster}) => Object.keys(cluster.flags).map((key) => key.replace(/^.*:/, ''))));
    for (const [name, read] of Object.entries(FIELDS)) {
      if (new Set(all.map(({cluster}) => read(cluster))).size > 1) set.add(name);
    }
    const names = new Set(RELEASES.flatMap((release) => flagsOf(release).filter((name) => isSimulated(release, name))));
    expect([...names].filter((name) => !set.has(name)).sort()).toEqual(Object.keys(FLAGS_NOT_SET).sort());
  });

  test('are accepted by every release that gets them', () => {
    const refused = all.flatMap((plan) =>
      releasesOf(plan).flatMap((release) => {
        const outcome = qualifyFlags(release, plan.cluster.flags);
        return outcome.kind === 'ok' ? [] : [`${release}: ${outcome.message}`];
      }),
    );
    expect(refused).toEqual([]);
  });
});

/** Users and roles are changed by verb: cluster/clients/traffic/workloads/user-admin.ts. */
const callsByVerb = (method: string, text: string): boolean =>
  method.startsWith('/etcdserverpb.Auth/') && text.includes(`'${method.slice('/etcdserverpb.Auth/'.length)}',`);

/** Audits name service and method only. */
const isAudited = (method: string, text: string): boolean => text.includes(`('${method.split('.').at(-1)}', `);

test('clients or operators call every RPC', () => {
  const folders = [
    'cluster/clients/traffic',
    'cluster/operator',
    'scenarios/audit',
    'cluster/protocol/etcdctl',
    'server-core/client',
  ];
  const text = folders
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), {recursive: true, encoding: 'utf8'}).map((path) => join(ROOT, folder, path)),
    )
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts'))
    .map((path) => readFileSync(path, 'utf8'))
    .join('\n');
  const missing = Object.keys(RPCS).filter(
    (method) => !text.includes(`'${method}'`) && !callsByVerb(method, text) && !isAudited(method, text),
  );
  // Their answers are constant, so no fault can change them; commands/fidelity/conformance/wire-details.test.ts has them.
  expect(missing).toEqual(['/grpc.health.v1.Health/List', '/grpc.health.v1.Health/Watch']);
});
