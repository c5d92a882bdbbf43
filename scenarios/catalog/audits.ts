// One client tests one part of the API on a healthy cluster, where each request has one right result. With --path, it does so after each upgrade.

import * as fc from 'fast-check';
import {DEFAULTS} from '../../base/defaults.ts';
import {InputError} from '../../base/input-error.ts';
import type {AuditPart} from '../../cluster/setup/steps/audit-settings.ts';
import {AUDIT_PARTS, firstAuditedOf} from '../../cluster/setup/steps/audit-settings.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {JWT_FLAG, JWT_FLAGS, JWT_PAIR_FLAGS} from '../../cluster/setup/token-key.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {TOKEN_CHANGES} from '../../server-core/release/ledger/tokens.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {newestFrom} from '../../server-core/release/released.ts';
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import {lifeArbitrary} from '../operations/draw-life.ts';
import {checkUpgradePath, rollingSteps} from '../operations/paths.ts';
import {checkpointFlags} from '../plan/lease-checkpoints.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {releasesOf} from '../plan/plan-schema.ts';
import type {Scenario} from '../scenario.ts';
import {scenario} from '../scenario.ts';
import {forReleases} from '../search/draw-flags.ts';
import {inTurn} from '../turns.ts';

const RELEASES = newestFrom('3.3');
const OLD_RELEASES = ['3.0.17', '3.1.20', '3.2.32'];
/** Each is 15 s. */
const TTLS = ['0.25m', '15s', '14s1000ms'];
const ROUNDS = 3;
const OWN_PORTS = {'listen-client-http-urls': 'http://127.0.0.1:2382', 'listen-metrics-urls': 'http://127.0.0.1:2381'};

const HASH_CHECKS = {
  'corrupt-check-time': '1s',
  'compact-hash-check-time': '1s',
  'gate:CompactHashCheck': 'true',
  'gate:InitialCorruptCheck': 'true',
};

/** Members of several releases may differ in what a compaction leaves, and raise an alarm. */
const comparesHashes = (releases: readonly string[]): boolean =>
  releases.length === 1 && releases.every((release) => isSince(release, '3.6.0'));

interface Audited {
  /** What the client does, and what must hold. */
  readonly summary: string;
  readonly promise: string;
  /** Command lines of which a plan has one, as far as its releases accept it. */
  readonly flags: (releases: readonly string[]) => readonly Flags[];
  readonly rounds?: number;
  readonly memberCounts?: number[];
}

/** For audits that draw little, and need a follower to stop. */
const SHORT = {rounds: 2, memberCounts: [3]};

function tokenFlags(releases: readonly string[]): Flags[] {
  const switches = releases.map((release) => switchesOf(TOKEN_CHANGES, release));
  const {rsa, ec, ed} = JWT_PAIR_FLAGS;
  const simple = (length: number) => Array.from({length}, () => ({'auth-token-ttl': '15'}));
  if (!switches.every(({hasJwtTtl}) => hasJwtTtl))
    return [...simple(2), ...(releases.length === 1 ? [{'auth-token': rsa}] : [])];
  const pairs = [rsa, ec, ...(switches.every(({signsWithEdDsa}) => signsWithEdDsa) ? [ed, ed] : [])];
  const signed = [JWT_FLAG, ...JWT_FLAGS, ...[...pairs, ...pairs].map((flag) => `${flag},ttl=5m`)];
  return [
    ...signed.map((flag, at) => ({'auth-token': flag.replace('ttl=5m', `ttl=${TTLS[at % TTLS.length]}`)})),
    ...simple(4),
  ];
}

const AUDITED: Readonly<Record<AuditPart, Audited>> = {
  keys: {
    summary: 'sends right and wrong transactions, sorts, compacts and hashes',
    promise: 'a request is rejected if it is wrong, and only then',
    flags: () => [{}, {'max-txn-ops': '6'}],
  },
  watches: {
    summary: 'creates and cancels watches with all options, hundreds on one stream',
    promise: 'each event, fragment and progress notification arrives soon, and nothing else',
    flags: () => [{'watch-progress-notify-interval': '300ms', 'max-request-bytes': '100000'}],
  },
  leases: {
    summary: 'grants, renews and revokes leases, or lets them expire',
    promise: 'a lease has its keys and its remaining time, and is revoked within half a second of its end',
    flags: ([release = '']) => [{}, {}, checkpointFlags(release)],
  },
  users: {
    summary: 'changes users and roles, and tries right, old and forged tokens',
    promise: 'a request succeeds if its token is valid and its user has permission, and only then',
    flags: tokenFlags,
  },
  members: {
    summary: 'adds, changes and removes members that never start',
    promise: 'all members list the result, and reject changes that endanger the quorum',
    memberCounts: [3, 3, 3, 1, 2, 4, 5],
    flags: () => [{}, {'max-learners': '2', ...OWN_PORTS}],
  },
  http: {
    ...SHORT,
    summary: 'uses the JSON gateway, and reads /health, /livez, /readyz, /version and /metrics',
    promise: 'the gateway answers as gRPC does, and each page shows the state of its member',
    flags: () => [{'listen-metrics-urls': OWN_PORTS['listen-metrics-urls']}, OWN_PORTS],
  },
  locks: {
    ...SHORT,
    summary: 'waits for locks and elections in several sessions, some of which give up',
    promise:
      'sessions acquire a lock in the order in which they asked, and a session that gives up receives an error and leaves no key',
    flags: () => [{}],
  },
  maintenance: {
    ...SHORT,
    summary: 'reads statuses and snapshots, raises alarms, fills the database and makes room again',
    promise: 'each member reports its state, and an alarm rejects what it must until it is disarmed',
    flags: (releases) => [{'quota-backend-bytes': '1000000', ...(comparesHashes(releases) ? HASH_CHECKS : {})}],
  },
  clients: {
    ...SHORT,
    summary: 'keeps watches and sessions of clientv3 open',
    promise: 'a watch gets each event once and a lease stays alive, or else the program is told why not',
    flags: () => [{'max-request-bytes': '100000'}],
  },
};

function checkPath(name: string, path: readonly string[], first: string): void {
  if (path.length > 1) checkUpgradePath(name, path);
  if (!path.every((release) => isSince(release, first)))
    throw new InputError(`${name} takes releases from ${minorOf(first)} on`);
}

/** Good links and disks, and one more client, which pauses during the audit. */
function healthy(plan: Plan, part: AuditPart, turn: number | undefined): fc.Arbitrary<Plan> {
  const releases = releasesOf(plan);
  // Most runs of these releases would end with #13172, which has a case of its own.
  const losesTokens = part === 'users' && releases.some((one) => switchesOf(TOKEN_CHANGES, one).snapshotStopsTokens);
  const lines = AUDITED[part].flags(releases);
  const drawn = {
    line: turn === undefined ? fc.constantFrom(...lines) : fc.constant(inTurn(turn, lines)),
    snapshotCount: fc.constantFrom(10_000, ...(losesTokens ? [] : [10, 60])),
  };
  return fc.noBias(fc.record(drawn)).map(({line, snapshotCount}) => {
    const single = Object.entries(line).map(([name, value]) => ({[name]: value}));
    return {
      ...plan,
      cluster: {...plan.cluster, snapshotCount, flags: forReleases(releases, single, {})},
      world: {...DEFAULTS.world, starvedOneIn: 0},
      traffic: {...DEFAULTS.traffic, clientCount: 1, operationsPerSecond: 20},
    };
  });
}

function auditOf(part: AuditPart): Scenario {
  const name = `audit-${part}`;
  const usual = RELEASES.filter((release) => isSince(release, firstAuditedOf(part)));
  const releases = part === 'keys' ? [...usual, ...usual, ...OLD_RELEASES] : usual;
  const {rounds = ROUNDS, memberCounts = [3, 3, 1]} = AUDITED[part];
  const audit: Step[] = [{kind: 'audit', part, rounds}, {kind: 'wait-healthy'}];
  const parts: Parameters<typeof lifeArbitrary>[0] = {
    scenario: name,
    paths: fc.noBias(fc.constantFrom(...releases.map((release) => [release]))),
    takesOneRelease: true,
    checkPath: (scenario, path) => checkPath(scenario, path, firstAuditedOf(part)),
    memberCounts,
    isCalm: () => true,
    steps: ({path, rolling}) => [...audit, ...path.slice(1).flatMap((to) => [...rollingSteps(to, rolling), ...audit])],
  };
  return scenario({
    name,
    summary: `the only client of a healthy cluster ${AUDITED[part].summary}; members restart in between`,
    promise: AUDITED[part].promise,
    hasPlainTraffic: true,
    plansFor: (choice) => lifeArbitrary(parts, choice).chain((plan) => healthy(plan, part, choice.turn)),
  });
}

export const audits: readonly Scenario[] = AUDIT_PARTS.map(auditOf);
