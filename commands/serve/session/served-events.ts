// commands/serve/session/served-events.ts: reports to the user's code what happens to a served cluster, between the events of the simulation.
import {SECOND_US} from '../../../base/time-units.ts';
import type {ClusterPort} from '../../../cluster/port.ts';
import type {JournalWriter} from '../../../library/journal/journal-file.ts';
import type {ServedEvent} from '../api.ts';
import type {KeptInputs} from './kept-inputs.ts';
import type {PacedTime} from './paced-time.ts';

/** The first warning about a slow machine; each later one comes after ten times as much. */
const SLIP_US_FIRST = 5 * SECOND_US;

export class ServedEvents {
  private readonly port: ClusterPort;
  private readonly time: PacedTime;
  private readonly journal: JournalWriter;
  private readonly kept: KeptInputs;
  private readonly listeners = new Set<(event: ServedEvent) => void>();
  private readonly serving = new Set<string>();
  private leader: string | undefined;
  private slipUsNext = SLIP_US_FIRST;
  private isJournalLost = false;
  private isAboveLimit = false;

  constructor(port: ClusterPort, time: PacedTime, journal: JournalWriter, kept: KeptInputs) {
    this.kept = kept;
    this.port = port;
    this.time = time;
    this.journal = journal;
    port.onMemberEnd((member, {how, message}) => {
      this.serving.delete(member);
      const state = port.stateOf(member);
      this.tell({
        kind: 'exit',
        atUs: port.nowUs(),
        member,
        how,
        message: state.kind === 'exited' ? state.message : message,
      });
    });
  }

  on(listener: (event: ServedEvent) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Listeners hear nothing after this. */
  close(): void {
    this.listeners.clear();
  }

  /** A listener may call the cluster, so it must not run inside an event. */
  tell(event: ServedEvent): void {
    for (const listener of this.listeners) void Promise.resolve(event).then(listener);
  }

  /** Reports what has changed since the last call. */
  look(): void {
    const {port, serving, journal} = this;
    const atUs = port.nowUs();
    for (const member of port.serving) {
      if (serving.has(member)) continue;
      serving.add(member);
      this.tell({kind: 'serving', atUs, member, release: port.recorder.releaseOf(member) ?? ''});
    }
    const leader = port.leader();
    if (leader !== this.leader && leader !== undefined) this.tell({kind: 'leader', atUs, member: leader});
    this.leader = leader;
    const {slippedUs} = this.time;
    if (slippedUs >= this.slipUsNext) {
      this.slipUsNext = slippedUs * 10;
      const message = `this machine is too slow, so the cluster's time has slipped by ${Math.round(slippedUs / SECOND_US)} s; its leases and timeouts take that much longer`;
      this.tell({kind: 'warning', atUs, message});
    }
    const {excess} = this.kept;
    if (excess !== undefined && !this.isAboveLimit && !journal.isClosed) {
      this.isAboveLimit = true;
      const message = `the rest of this run will not be checked, so it cannot pass: ${excess}. --no-check only serves`;
      this.tell({kind: 'warning', atUs, message});
    }
    if (journal.problem === undefined || this.isJournalLost) return;
    this.isJournalLost = true;
    this.tell({
      kind: 'warning',
      atUs,
      message: `${journal.path}: cannot write it: ${journal.problem}; the rest of this run is not recorded`,
    });
  }
}
