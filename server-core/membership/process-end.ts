// server-core/membership/process-end.ts: where etcd ends its own process with a message: log.Fatal and log.Panic about its input
// (a cluster too new for it, a log that it cannot read).
import {ProgramPanic} from '../../base/env/program-panic.ts';

/** The server's process exits. `message` is the log message of the release, `details` are its fields. */
export class ServerEnded extends ProgramPanic {
  override readonly name = 'ServerEnded';
  readonly details: Readonly<Record<string, string>>;
  constructor(message: string, details: Readonly<Record<string, string>> = {}) {
    super(message);
    this.details = details;
  }
}
