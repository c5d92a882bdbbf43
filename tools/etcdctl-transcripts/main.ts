// tools/etcdctl-transcripts/main.ts: `npm run tool -- etcdctl-transcripts [--show] FOLDER RELEASE…`: does etcdctl print the same for a served cluster as for
// real members of FOLDER/RELEASE/etcd? --show prints equal output, too.
import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {parseArgs} from 'node:util';
import {InputError} from '../../base/input-error.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {runTool} from '../run-tool.ts';
import {ALL_CALLS} from './commands.ts';
import {compareTranscripts} from './transcript.ts';

await runTool('etcdctl-transcripts', async () => {
  const {values, positionals} = parseArgs({options: {show: {type: 'boolean'}}, allowPositionals: true});
  const [root = '', ...releases] = positionals;
  const missing = releases
    .flatMap((release) => ['etcd', 'etcdctl'].map((name) => join(root, release, name)))
    .find((path) => !existsSync(path));
  if (releases.length === 0) throw new InputError('write it as FOLDER RELEASE…, as in ~/.cache/real-etcd 3.5.16');
  if (missing !== undefined) throw new InputError(`${missing}: there is no such file`);
  let isEqual = true;
  for (const release of releases) {
    const folder = join(root, release);
    const {exchanges, printed, exitCode} = await compareTranscripts({
      release,
      folder,
      memberCount: 3,
      calls: ALL_CALLS,
    });
    const different = exchanges.filter(({real, served}) => real !== served);
    for (const {line, real, served} of values.show === true ? exchanges : different)
      console.log(`$ etcdctl ${line}\n${real === served ? real : `--- real\n${real}\n--- served\n${served}`}`);
    if (exitCode !== 0) console.log(printed);
    const equal = `${exchanges.length - different.length} of ${exchanges.length} commands are equal`;
    console.log(`${release}: ${equal}; the served run ${exitCode === 0 ? 'is ok' : `has the exit code ${exitCode}`}`);
    isEqual &&= different.length === 0 && exitCode === 0;
  }
  return isEqual ? EXIT_OK : EXIT_VIOLATION;
});
