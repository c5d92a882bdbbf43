// library/case/judge-case.ts: the general checks at the end of a case, in both worlds.
import {checkRun} from '../../checkers/check-run.ts';
import type {JudgedRecord} from '../../checkers/run-evidence.ts';
import {evidenceOf} from '../../checkers/run-evidence.ts';
import type {Settled} from '../../checkers/watch/completeness.ts';
import {clientAddress} from '../../cluster/etcdctl/commands.ts';
import type {Exits} from '../../cluster/members/exits.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {Connection} from './connection.ts';
import type {Stage} from './time.ts';

/** How long the cluster may take to become idle before it is judged. */
const SETTLE_US_MAX = 20_000_000;
const END_US_MAX = 30_000_000;
/**
 * A watcher needs less to notice a dead connection and to continue elsewhere. In the simulation, where waiting costs nothing, that is the time of
 * all probes (see connection.ts): a machine that was without power for long answers none of them.
 */
const WATCHES_US_MAX = {real: 30_000_000, simulated: 170_000_000};
const LOOK_EVERY_US = 50_000;

/** The findings, and what they were made from, as a run record has it. */
export interface JudgedCase {
  readonly findings: readonly Finding[];
  readonly evidence: JudgedRecord;
}

/** Waits until open watches have received everything. What is missing then is for the checks to report. */
async function settleWatches({port, time}: Stage, connections: readonly Connection[]): Promise<Settled | undefined> {
  const serving = new Set(port.serving.map(clientAddress));
  for (const watch of port.watches) {
    // A client whose members are all down is cut off for ever.
    const endpoints = connections[watch.client]?.endpoints ?? [];
    if (!endpoints.some((endpoint) => serving.has(endpoint))) watch.closedUs ??= port.nowUs();
  }
  const pending = port.pendingWatches();
  if (pending === undefined) return undefined;
  const deadlineUs = port.nowUs() + WATCHES_US_MAX[port.world];
  while (pending.late().length > 0 && port.nowUs() < deadlineUs) await time.sleep(LOOK_EVERY_US);
  return {atUs: port.nowUs(), revision: pending.revision};
}

/**
 * Waits until the cluster is idle, then judges everything that happened. If the members started on data that no history contains, only their exits
 * count.
 */
export async function judgeCase(
  {port, time}: Stage,
  exits: Exits,
  connections: readonly Connection[],
  hasHistory = true,
): Promise<JudgedCase> {
  const {recorder, watches} = port;
  const isIdle = (): boolean => {
    const {serving} = port;
    const isQuiet = recorder.operations.every(({outcome}) => outcome.kind !== 'open');
    return isQuiet && serving.length > 0 && port.isCaughtUp(serving);
  };
  const isAtRest = port.serving.length > 0 && (await time.until(isIdle, SETTLE_US_MAX));
  const {operations, timeline, calls, leases} = recorder;
  if (!hasHistory) return {findings: exits.findings, evidence: {operations, timeline, watches, calls, leases}};
  const settled = isAtRest ? await settleWatches({port, time}, connections) : undefined;
  // Programs of the case may have sent requests while watches caught up.
  const end = port.endOfRun(isAtRest && (await time.until(isIdle, SETTLE_US_MAX)));
  await time.until(() => end.ready(), END_US_MAX);
  const evidence = {
    operations,
    timeline,
    watches,
    calls,
    leases,
    ...(settled === undefined ? {} : {settled}),
    ...(end.ready() ? end.take() : {}),
  };
  // What a history shows after a failure of the tester proves nothing.
  const errors = exits.findings.filter(({kind}) => kind === 'error');
  if (errors.length > 0) return {findings: errors, evidence};
  return {findings: [...checkRun(evidenceOf(evidence)), ...port.observed, ...exits.findings], evidence};
}
