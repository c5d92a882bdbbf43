// library/run/client-routes.ts: where the calls of a case's clients go, and in which history they are recorded.
import {hostOf} from '../../base/address.ts';
import {Recorder} from '../../cluster/evidence/recorder.ts';
import type {ClusterHistory, ClusterPort} from '../../cluster/port.ts';
import type {CaseIntermediary} from './case-intermediary.ts';

export class ClientRoutes {
  /** Undefined: the clients reach the members directly. */
  intermediary: CaseIntermediary | undefined;
  private readonly port: ClusterPort;
  private readonly isProgram: (host: string) => boolean;
  /** No check reads it. */
  private readonly unchecked: ClusterHistory;

  /** `isProgram`: a Go program of the user runs on that machine. */
  constructor(port: ClusterPort, isProgram: (host: string) => boolean) {
    this.port = port;
    this.isProgram = isProgram;
    this.unchecked = {recorder: new Recorder(() => port.nowUs()), watches: []};
  }

  /** What a Go program of the user asks of the members is in the history, so the calls that it serves must not be there too. */
  historyAt(endpoint = ''): ClusterHistory {
    return this.isProgram(hostOf(endpoint)) ? this.unchecked : this.port.historyOf(endpoint);
  }

  /** The journal names the members, also if the clients reach them through an intermediary. */
  routed<T extends {readonly endpoints: readonly string[]}>(options: T): T {
    return {...options, endpoints: this.intermediary?.endpointsFor(options.endpoints) ?? options.endpoints};
  }
}
