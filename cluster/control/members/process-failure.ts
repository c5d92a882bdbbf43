// cluster/control/members/process-failure.ts: what it means that a process ended on its own: a finding about etcd, or a failure of this project.

import {isSimulatedFailure} from '../../../base/env/program-panic.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {Evidence} from '../../../history/findings/rule.ts';
import type {FindingPlace} from '../../../history/verdict.ts';
import {membershipBehaviours} from '../../../server-core/membership/behaviours.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import type {ClusterPort, MemberEnd} from '../../port.ts';

/** The message of a member that does not find itself in its member list. */
export const REMOVED_DURING_STATUS = 'failed to find local ID';

/**
 * The last message of a joining member whose peers do not list it yet, or do not respond. Another start can succeed.
 * etcd: GetClusterFromRemotePeers, ValidateClusterAndAssignIDs.
 */
export const isFailedJoin = (message: string): boolean =>
  message.includes('error validating peerURLs') ||
  message.includes('cannot fetch cluster info from peer urls') ||
  // With ETCD_VERIFY, Etcd.Close examines the WAL that such a member has not made yet, and exits before the error is printed.
  /\[readWALNames\] .*: no such file or directory/.test(message);

/**
 * A member that learns of its removal before it is ready stops as any other does. But its listeners then return this error, and chance
 * decides whether the process exits with it. etcd: serveCtx.serve, and the last select of startEtcdOrProxyV2.
 */
export const isStopBeforeReady = ({message}: MemberEnd): boolean => message === 'server is stopping';

/**
 * Is this the panic of etcd #21966? In the second between its removal and its exit, a member since 3.4 panics at a
 * request for its status. The caller must check that the member was removed.
 */
export const isPanicOfRemovedMember = (release: string, {message = ''}: MemberEnd): boolean =>
  message.includes(REMOVED_DURING_STATUS) && membershipBehaviours(release).statusExitsWhenRemoved;

type Panic = Extract<ProcessEnd, {how: 'panic'}>;

/** What etcd itself said when a simulated process ended. */
export const lastWordsOf = ({error, message}: Panic): string => (error instanceof Error ? error.message : message);

/** The finding for a member that exited although no fault and no step of the plan explains it. */
export function memberFailure(member: string, release: string | undefined, end: Panic, place: FindingPlace): Finding {
  if (!isSimulatedFailure(end.error)) return {...testerFailure(member, end, place), member};
  return finding('member-exited', {member, release, error: lastWordsOf(end), said: end.message, ...place});
}

/** The finding for an error that can never come from etcd: a TypeError, a failed assertion, a client of ours that crashed. */
export function testerFailure(
  host: string,
  {message, error}: Pick<Panic, 'message' | 'error'>,
  place: Evidence,
): Finding {
  const stack = error instanceof Error ? error.stack : undefined;
  return finding('program-failed', {host, thrown: message, ...place, stack});
}

export interface TesterProgramsOptions {
  readonly port: Pick<ClusterPort, 'onProgramEnd' | 'place'>;
  /** Clients may end from now on. */
  readonly mayEnd: () => boolean;
}

/**
 * Watches the programs of the tester itself: clients, watchers, lease holders, the operator. A run in which one of them crashed or stopped
 * early has tested less than it says, so that is an error, not a pass.
 */
export class TesterPrograms {
  readonly findings: Finding[] = [];
  private readonly clients = new Set<string>();

  constructor({port, mayEnd}: TesterProgramsOptions) {
    port.onProgramEnd((host, failure) => {
      if (failure !== undefined) this.findings.push(failure);
      else if (this.clients.has(host) && !mayEnd())
        this.findings.push(finding('client-stopped-early', {host, ...port.place()}));
    });
  }

  /** The program on this host runs until clients may end. */
  expectToLast(host: string): void {
    this.clients.add(host);
  }
}
