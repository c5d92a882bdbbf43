// library/run/errors.ts: errors that the code of a case may want to recognise. What etcd rejects is an EtcdError (etcd-error.ts).

import {InputError} from '../../base/input-error.ts';

/** A step that only a simulated cluster can do. */
export class NeedsSimulation extends Error {
  override readonly name = 'NeedsSimulation';
}

/** A member exited instead of serving clients. `message` ends with the last line of its log. */
export class MemberExited extends Error {
  override readonly name = 'MemberExited';
}

/** A member exited instead of serving clients. `exit` becomes a part of the finding if the case does not catch it. */
export class ExitedAtStart extends MemberExited {
  readonly exit: {readonly member: string; readonly release: string; readonly error: string};

  constructor(exit: ExitedAtStart['exit']) {
    super(`${exit.member} (${exit.release}) exited: ${exit.error}`);
    this.exit = exit;
  }
}

/** A real timer or real I/O called into a simulated cluster while virtual time was passing. `message` says how to do it. */
export class ForeignCall extends InputError {
  override readonly name = 'ForeignCall';
  constructor() {
    super(
      'called from a real timer or I/O callback while virtual time was passing, so this run could not be replayed. ' +
        'Use cluster.sleep() and cluster.eventually(), or wrap the I/O: await cluster.real(() => readFile(…))',
    );
  }
}
