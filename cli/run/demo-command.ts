// cli/run/demo-command.ts: `npm start`: a real bug of etcd, found and explained, and the commands for the user's release.
import {assert} from '../../base/assert.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../exit-code.ts';
import {programName} from '../program-name.ts';
import {runCommand} from './run-command.ts';

/** The run of the README's picture, which meets etcd #14370. */
const RUN = {seed: '31', members: '1', release: '3.4.20'} as const;

/** Returns the exit code: 0 if the bug is found. */
export async function demoCommand({jobs = 'auto'}: {readonly jobs?: string} = {}): Promise<number> {
  console.log(`One member of etcd ${RUN.release}, on the model, loses power while clients write.\n`);
  const code = await runCommand(['power-loss'], {...RUN, jobs, set: []});
  assert(code !== EXIT_OK, 'the run of the demo fails');
  if (code !== EXIT_VIOLATION) return code;
  console.log('\nThat is a real bug of this release. Now try your release, or your upgrade:\n');
  console.log(`  ${programName()} run swarm --release 3.5 --seeds 1..100`);
  console.log(`  ${programName()} upgrade --from ${newestOf('3.5')} --to 3.6`);
  return EXIT_OK;
}
