// cli/data-dir/unsimulated-data.ts: the answer if a user's data breaks an assumption of etcdsim.
import {ProgramPanic} from '../../base/env/program-panic.ts';
import {printable} from '../../base/printable.ts';
import {WireError} from '../../base/wire.ts';
import {isUnsimulatedData} from '../../deployment/files/unsimulated-data.ts';
import {EXIT_UNKNOWN} from '../exit-code.ts';
import {failureLines} from '../failure.ts';

/** The exit code of `act`, which reads the data. `verdict`: the fields with which the command's JSON says that it has no answer. */
export async function orUndecided(
  act: () => Promise<number>,
  {json}: {readonly json?: boolean},
  verdict: object,
): Promise<number> {
  try {
    return await act();
  } catch (error) {
    // The last two are no assertions: etcd would panic at this data, or could not decode it.
    if (!(isUnsimulatedData(error) || error instanceof ProgramPanic || error instanceof WireError)) throw error;
    const what = printable(error.message.replace(/\n.*/s, ''));
    const text = `etcdsim cannot simulate this data (${what}). That says nothing about what etcd does with it; try real members on copies, away from your network.`;
    console.log(json === true ? JSON.stringify({...verdict, undecided: [text]}, undefined, 2) : `UNDECIDED. ${text}`);
    // The command line can have a password.
    for (const line of failureLines(error, []).slice(1)) console.error(line);
    return EXIT_UNKNOWN;
  }
}
