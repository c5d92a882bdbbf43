// commands/serve/session/process-ends.ts: tells when the processes of the user's command end. A process without a
// connection may have ended, or may have given up etcd for good, and only the second is a mistake.
import {processExists} from '../../../base/host/process-exists.ts';

const LOOK_EVERY_MS = 200;

export class ProcessEnds {
  private readonly tell: (process: number, hasEnded: boolean) => void;
  private readonly running = new Set<number>();
  private readonly timer = setInterval(() => this.look(), LOOK_EVERY_MS).unref();

  constructor(tell: ProcessEnds['tell']) {
    this.tell = tell;
  }

  follow(pid: number): void {
    if (!this.running.has(pid)) this.tell(pid, false);
    this.running.add(pid);
  }

  close(): void {
    clearInterval(this.timer);
  }

  private look(): void {
    for (const pid of this.running) {
      if (processExists(pid)) continue;
      this.running.delete(pid);
      this.tell(pid, true);
    }
  }
}
