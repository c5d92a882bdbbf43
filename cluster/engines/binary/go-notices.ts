// cluster/engines/binary/go-notices.ts: tells the user what the supervisor cannot patch or read in a Go binary, and what follows.
import {basename} from 'node:path';
import {consequencesOf} from '../../../history/left-out.ts';
import {goVersionOf} from '../../../sim/linux/executable/go-build.ts';
import {tableOf} from '../../../sim/linux/executable/go-table.ts';
import {unrecognisedParts} from '../../../sim/linux/go-runtime/go-support.ts';

/** One sentence for each consequence; none for a Go that etcdsim knows. `name`: what they call the file. */
export function goNoticesOf(path: string, name: string = basename(path)): string[] {
  const table = tableOf(path);
  const version = table && goVersionOf(table.file);
  const subject = version === undefined ? name : `${name} (${version})`;
  return consequencesOf(unrecognisedParts(table)).map(
    ([why, what]) => `In ${subject}, etcdsim does not recognise ${what.join(' or ')}: ${why}.`,
  );
}
