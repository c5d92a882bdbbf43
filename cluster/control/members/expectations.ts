// cluster/control/members/expectations.ts: the checks of an operator between two steps, as in the upgrade guides: first the
// health of each endpoint, then versions and the cluster version, then whether all members return the same member list.
// All requests use the network, not internal state. Each check returns the first failure; undefined if
// there is none.

import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {sleepUs} from '../../../base/env/fiber.ts';
import type {StepFailure} from '../../../history/findings/step-failure.ts';
import type {MemberMessage} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import {compareReleases, releaseOf} from '../../../server-core/release/release.ts';
import {curl} from '../../protocol/etcdctl/commands.ts';
import type {Member} from './members.ts';

/** The downgrade job that the operator has requested: the target's minor, `3.5`; undefined: none. */
export type Job = string | undefined;

/** The response of /version. `storage` is absent before 3.6. */
export interface Versions {
  readonly server: string;
  readonly cluster: string;
  readonly storage: string | undefined;
}

/** The member list as returned by these members. */
export type MemberLister = (env: Env, members: readonly string[]) => Fiber<readonly MemberMessage[] | StepFailure>;

/** Members that should run. */
type Running = readonly Pick<Member, 'name'>[];

/** How often the operator looks again. */
export const LOOK_EVERY_US = 200_000;

/** Each look costs requests to all members. After a long wait, a look that is a little late does no harm. */
const WAITED_PARTS = 10;

/** How long to wait before the next look, after this time without success: `everyUs` at first, later longer. */
export const nextLookUs = (waitedUs: number, everyUs: number): number =>
  Math.max(everyUs, Math.min(Math.floor(waitedUs / WAITED_PARTS), LOOK_EVERY_US));

/** Looks again until nothing is missing; returns what is still missing at the time limit. */
export function* untilMet<Missing>(
  env: Env,
  look: () => Fiber<Missing | undefined>,
  limitUs: number,
  everyUs = LOOK_EVERY_US,
): Fiber<{readonly kind: 'late'; readonly limitUs: number; readonly cause: Missing} | undefined> {
  const startUs = env.clock.monotonicUs();
  for (;;) {
    const missing = yield* look();
    if (missing === undefined) return undefined;
    const waitedUs = env.clock.monotonicUs() - startUs;
    if (waitedUs >= limitUs) return {kind: 'late', limitUs, cause: missing};
    yield* sleepUs(env.clock, nextLookUs(waitedUs, everyUs));
  }
}

const FIRST_WITH_VERSION = releaseOf('2.1.0');

/** The lowest minor among the members, as the cluster's version is written; with a job, its target. Undefined with a member of 0.4 or 2.0, which have no such version. */
export function clusterVersionWanted(cluster: readonly Pick<Member, 'release'>[], job?: Job): string | undefined {
  if (job !== undefined) return `${job}.0`;
  const releases = cluster.map(({release}) => releaseOf(release)).sort(compareReleases);
  const lowest = releases[0];
  if (lowest !== undefined && compareReleases(lowest, FIRST_WITH_VERSION) < 0) return undefined;
  return lowest === undefined ? '' : `${lowest.major}.${lowest.minor}.0`;
}

/** GET /version of one member. 2.0 answers with its release only. */
export function* versionsOf(env: Env, member: string): Fiber<Versions | undefined> {
  const answer = yield* curl(env, member, '/version');
  if (answer?.status !== 200) return undefined;
  const [, server] = /^etcd (\S+)/.exec(answer.body) ?? [];
  if (server !== undefined) return {server, cluster: '', storage: undefined};
  const json = JSON.parse(answer.body) as {etcdserver?: string; etcdcluster?: string; storage?: string};
  return {server: json.etcdserver ?? '', cluster: json.etcdcluster ?? '', storage: json.storage};
}

/** etcdctl endpoint health, for voters: a learner does not serve linearizable reads. */
export function* missingHealth(env: Env, voters: Running): Fiber<StepFailure | undefined> {
  for (const {name} of voters) {
    const health = yield* curl(env, name, '/health');
    if (health === undefined) return {kind: 'path-unanswered', member: name, path: '/health'};
    if (health.status === 404) {
      // 0.4 has no such path. A member that is well has a leader.
      if ((yield* curl(env, name, '/v2/leader'))?.status !== 200) return {kind: 'member-without-leader', member: name};
      continue;
    }
    if (health.status !== 200 || !/"health": ?"true"/.test(health.body)) {
      return {kind: 'member-unhealthy', member: name, status: health.status, error: health.body.trim()};
    }
  }
  return undefined;
}

/** Does every member have the expected binary? */
export function* missingReleases(
  env: Env,
  running: readonly Pick<Member, 'name' | 'version'>[],
): Fiber<StepFailure | undefined> {
  for (const {name, version} of running) {
    const versions = yield* versionsOf(env, name);
    if (versions === undefined) return {kind: 'path-unanswered', member: name, path: '/version'};
    if (versions.server !== version)
      return {kind: 'other-release', member: name, seen: versions.server, wanted: version};
  }
  return undefined;
}

/** Is the cluster version the same on all members, and correct for their releases? */
export function* missingClusterVersion(env: Env, running: Running, wanted: string): Fiber<StepFailure | undefined> {
  for (const {name} of running) {
    const versions = yield* versionsOf(env, name);
    if (versions?.cluster !== wanted) {
      return {kind: 'other-cluster-version', member: name, seen: versions?.cluster, wanted};
    }
  }
  return undefined;
}

/** Has every member converted its store to this version, so that the older binary can be started on it? */
export function* missingStorageVersion(env: Env, running: Running, wanted: string): Fiber<StepFailure | undefined> {
  for (const {name} of running) {
    const versions = yield* versionsOf(env, name);
    if (versions === undefined) return {kind: 'path-unanswered', member: name, path: '/version'};
    // An older binary reports none: it was already replaced.
    if (versions.storage !== undefined && versions.storage !== wanted) {
      return {kind: 'other-storage-version', member: name, seen: versions.storage, wanted};
    }
  }
  return undefined;
}

/** Do these members list the same members, and the expected ones? `expected`: as describeMember() has them, or only their number. */
export function* missingMembers(
  env: Env,
  voters: Running,
  expected: readonly string[] | number,
  list: MemberLister,
): Fiber<StepFailure | undefined> {
  let first: {readonly name: string; readonly text: string} | undefined;
  for (const {name} of voters) {
    const listed = yield* list(env, [name]);
    if ('kind' in listed) return {kind: 'no-member-list', member: name, cause: listed};
    const seen = listed.map(describeMember).sort();
    const isExpected = typeof expected === 'number' ? seen.length === expected : seen.join() === expected.join();
    if (!isExpected) return {kind: 'other-members', member: name, seen, wanted: expected};
    const text = listed
      .map((one) => `${one.id} ${describeMember(one)}`)
      .sort()
      .join();
    if (first !== undefined && first.text !== text) return {kind: 'lists-differ', member: name, other: first.name};
    first ??= {name, text};
  }
  return undefined;
}

/** An entry of a member list as text, without its id. */
export const describeMember = ({name, peerUrls, isLearner}: Omit<MemberMessage, 'id' | 'clientUrls'>): string =>
  `${name} ${peerUrls.join(' ')} ${isLearner ? 'learner' : 'voter'}`;
