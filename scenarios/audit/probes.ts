// scenarios/audit/probes.ts: what /health, /livez and /readyz must answer in a state of the cluster. Kubernetes restarts a member for the wrong
// answer of one, and load balancers follow the others. etcd documentation: "Monitoring etcd", "Health Check".

import type {Fiber} from '../../base/env/fiber.ts';
import {requestTimeoutUsOf} from '../../cluster/setup/steps/audit-settings.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {HTTP_CHANGES} from '../../server-core/release/ledger/http.ts';
import {LISTENER_PORTS} from '../../server-core/server/listeners.ts';
import type {Auditor} from './auditor.ts';
import {expectEqual} from './expect.ts';
import {jsonOf, pageOf} from './http-response.ts';

export type AlarmName = 'NOSPACE' | 'CORRUPT';

/** What is wrong with a member. */
export interface Trouble {
  /** One for each member that has raised it. */
  readonly alarms?: readonly AlarmName[];
  readonly lacksLeader?: boolean;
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
