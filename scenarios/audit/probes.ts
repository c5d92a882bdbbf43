// scenarios/audit/probes.ts: what /health, /livez and /readyz must answer in a state of the cluster. Kubernetes restarts a member for the wrong
// answer of one, and load balancers follow the others. etcd documentation: "Monitoring etcd", "Health Check".

import {after, type Fiber} from '../../base/env/fiber.ts';
import {CLIENT_PORT} from '../../cluster/control/members/member-program.ts';
import {curl} from '../../cluster/protocol/etcdctl/commands.ts';
import {requestTimeoutUsOf} from '../../cluster/setup/steps/audit-settings.ts';
import {finding} from '../../history/findings/finding.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {HTTP_CHANGES} from '../../server-core/release/ledger/http.ts';
import {isSince} from '../../server-core/release/release.ts';
import {LISTENER_PORTS} from '../../server-core/server/listeners.ts';
import {type Auditor, RETRY_US} from './auditor.ts';
import type {AuditorAfterRun} from './auditor-after-run.ts';
import {expectEqual} from './expect.ts';
import {jsonOf, NOT_FOUND, pageOf} from './http-response.ts';

export type AlarmName = 'NOSPACE' | 'CORRUPT';

/** What is wrong with a member. */
export interface Trouble {
  /** One for each member that has raised it. */
  readonly alarms?: readonly AlarmName[];
  readonly lacksLeader?: boolean;
}

/** A healthy member has each page, and says so soon. That holds after any history, which the exact answers of auditProbes() do not. */
export function* auditPages(auditor: Auditor): Fiber<void> {
  const member = auditor.memberFor('member');
  const {specOf, waits} = auditor.cluster;
  // The handler of the v2 API takes the place of the one that has the probes. etcd 3.5: serveClients in embed/etcd.go.
  const hasProbes = switchesOf(HTTP_CHANGES, specOf(member).release).hasProbes && !auditor.flagsOf(member).enableV2;
  const late = after(auditor.env.clock, waits.patienceUs);
  for (const path of ['/health', '/version', ...(hasProbes ? ['/livez', '/readyz'] : [])]) {
    for (; ; yield* auditor.sleep(RETRY_US)) {
      const {status} = yield* auditor.awaitPage(member, path);
      if (status === 200) break;
      if (status === NOT_FOUND || late.ready()) return auditor.report(finding('route-fails', {member, path, status}));
    }
  }
}

/** etcd documentation, "gRPC proxy", "Metrics and Health". Their status depends on what the proxy may read. */
const PROXY_PAGES = ['/health', '/metrics', '/proxy/health', '/proxy/metrics'];
const FIRST_WITH_PROXY_PAGES = '3.5.0';

export function* auditProxyPages(auditor: AuditorAfterRun): Fiber<void> {
  const {intermediary, waits} = auditor.site;
  if (intermediary?.name !== 'grpc-proxy' || !isSince(intermediary.release, FIRST_WITH_PROXY_PAGES)) return;
  const {name: program} = intermediary;
  for (const path of PROXY_PAGES) {
    const answer = yield* curl(auditor.env, `${program}:${CLIENT_PORT}`, path, {timeoutUs: waits.patienceUs});
    if (answer?.status === NOT_FOUND) return auditor.report(finding('route-fails', {program, path, status: NOT_FOUND}));
  }
}

/** On the port for clients or that for metrics. Throws WrongResult. */
export function* auditProbes(auditor: Auditor, member: string, trouble: Trouble = {}): Fiber<void> {
  const {release, settings} = auditor.cluster;
  const isOwnPort = settings.hasMetricsPort && auditor.oneIn(2);
  const address = isOwnPort ? `${member}:${LISTENER_PORTS.metrics}` : member;
  const switches = switchesOf(HTTP_CHANGES, release);
  const {alarms = [], lacksLeader = false} = trouble;
  const ofLeader = lacksLeader ? ['RAFT NO LEADER'] : [];
  const reasons = (left: readonly AlarmName[], others: string[]) => [...left.map((one) => `ALARM ${one}`), ...others];
  yield* expectHealth(auditor, address, '', reasons(alarms, ofLeader));
  if (settings.servesV2 && !isOwnPort) return;
  if (switches.healthSerializable) {
    yield* expectHealth(auditor, address, '?serializable=true', reasons(alarms, []));
    yield* expectHealth(auditor, address, '?serializable=false', reasons(alarms, ofLeader));
  }
  if (switches.healthExcludesAlarms && !(switches.healthExcludesOneMember && alarms.length > 1)) {
    for (const excluded of [['NOSPACE'], ['CORRUPT'], ['CORRUPT', 'NOSPACE']]) {
      const left = alarms.filter((one) => !excluded.includes(one));
      yield* expectHealth(auditor, address, `?exclude=${excluded.join('&exclude=')}`, reasons(left, ofLeader));
    }
  }
  if (!switches.hasProbes) return;
  const failing = [
    ...(alarms.includes('CORRUPT') ? ['data_corruption'] : []),
    ...(lacksLeader ? ['linearizable_read'] : []),
  ];
  const ofReadiness = ['data_corruption', 'linearizable_read', 'serializable_read'];
  const ready = switches.readyzChecksLearner ? [...ofReadiness, 'non_learner'] : ofReadiness;
  const working = ready.filter((name) => !failing.includes(name));
  const skipped = failing.length > 0 ? failing : [auditor.random.pick(ready)];
  yield* expectChecks(auditor, address, '/livez?verbose', ['serializable_read'], []);
  yield* expectChecks(auditor, address, '/readyz?verbose', working, failing);
  const others = ready.filter((name) => !skipped.includes(name));
  yield* expectChecks(auditor, address, `/readyz?verbose&exclude=${skipped.join('&exclude=')}`, others, []);
  const single = auditor.random.pick(working);
  yield* expectChecks(auditor, address, `/readyz/${single}?verbose`, [single], []);
}

/** `reasons`: it must name one of them; none: the member is healthy. */
function* expectHealth(auditor: Auditor, address: string, query: string, reasons: readonly string[]): Fiber<void> {
  const answer = yield* pageOf(auditor, address, {target: `/health${query}`});
  const {health, reason} = jsonOf(answer);
  const {healthHasReason} = switchesOf(HTTP_CHANGES, auditor.cluster.release);
  const right = reasons.find((one) => one === reason) ?? reasons[0] ?? '';
  expectEqual(
    'health-page',
    `the answer of ${address} to /health${query}`,
    {status: answer.status, health, reason: healthHasReason ? reason : right},
    {status: right === '' ? 200 : 503, health: String(right === ''), reason: right},
  );
}

function* expectChecks(
  auditor: Auditor,
  address: string,
  target: string,
  passed: readonly string[],
  failed: readonly string[],
): Fiber<void> {
  // A read without a quorum waits for its timeout, after the one before it has done so.
  const us = failed.length === 0 ? 0 : 2 * requestTimeoutUsOf(auditor.cluster.settings);
  const {status, body} = yield* pageOf(auditor, address, {target, us});
  const marked = (sign: string) =>
    body.split('\n').flatMap((line) => (line.startsWith(`[${sign}]`) ? [line.slice(3).split(' ')[0]] : []));
  expectEqual(
    'probe-page',
    `the answer of ${address} to ${target}`,
    {status, passed: marked('+').sort(), failed: marked('-').sort()},
    {status: failed.length === 0 ? 200 : 503, passed: passed.toSorted(), failed: failed.toSorted()},
  );
}
