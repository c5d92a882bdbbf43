// cluster/members/process-failure.ts: what it means that a process ended on its own: a finding about etcd, or a failure of this project.
import {isSimulatedFailure} from '../../env/program-panic.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {FindingPlace} from '../../history/verdict.ts';
import type {ProcessEnd} from '../../sim/process.ts';
import type {ClusterPort} from '../port.ts';

/** The panic of a member of 3.4 or 3.5 that gets a request for its status in the second between its removal and its exit. etcd #21966. */
export const REMOVED_DURING_STATUS = 'failed to find local ID';

type Panic = Extract<ProcessEnd, {how: 'panic'}>;

/** The finding for a member that exited although no fault and no step of the plan explains it. */
export function memberFailure(member: string, end: Panic, place: FindingPlace): Finding {
  if (!isSimulatedFailure(end.error)) return testerFailure(member, end, place);
  return {check: 'panic', kind: 'violation', message: `${member} exited unexpectedly: ${end.message}`, ...place};
}

/** The finding for an error that can never come from etcd: a TypeError, a failed assertion, a client of ours that crashed. */
export function testerFailure(program: string, {message, error}: Panic, place: FindingPlace): Finding {
  const stack = error instanceof Error ? error.stack : undefined;
  return {
    check: 'simulator',
    kind: 'error',
    message: `the program on ${program} failed: ${message}`,
    ...place,
    ...(stack === undefined ? {} : {stack}),
  };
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
      else if (this.clients.has(host) && !mayEnd()) {
        const message = `the client on ${host} stopped before the end of the run`;
        this.findings.push({check: 'simulator', kind: 'error', message, ...port.place()});
      }
    });
  }

  /** The program on this host runs until clients may end. */
  expectToLast(host: string): void {
    this.clients.add(host);
  }
}
