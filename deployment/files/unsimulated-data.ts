// deployment/files/unsimulated-data.ts: a user's data has broken an assumption of the model. Bugs of etcd can write what no run of ours has seen.
import type {Finding} from '../../history/findings/finding.ts';

const NAME = 'UnsimulatedData';

/** Only for a failure inside the model of etcd, while it works on the user's files. Any other assertion is a defect of etcdsim. */
export class UnsimulatedData extends Error {
  override readonly name = NAME;

  /** A report needs the stack of the original failure. */
  constructor({message, stack}: {readonly message: string; readonly stack?: string | undefined}) {
    super(message);
    if (stack !== undefined) this.stack = stack;
  }
}

/** The error of another thread keeps its name, but not its class. */
export const isUnsimulatedData = (error: unknown): error is Error => error instanceof Error && error.name === NAME;

/** False for a failure of the simulator, of our clients, or of the code that executes steps. */
export const isFailureInMember = ({rule, member}: Finding): boolean =>
  rule === 'program-failed' && member !== undefined;
