// commands/recover/recovery-worker.ts: the first process in the namespace of a rehearsal (rehearse.ts). When it ends, the kernel ends all members.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {json} from 'node:stream/consumers';
import {NotIsolated} from '../../cluster/engines/real/namespace.ts';
import {digestOf} from '../../deployment/examination/stored/contents.ts';
import {readDataFiles} from '../../deployment/files/data-dir-files.ts';
import {siteOf} from '../../deployment/rehearsal/copy-site.ts';
import {GIVEN_FOLDER, type RehearsalResult} from '../../deployment/rehearsal/job.ts';
import {inPlace} from '../../deployment/rehearsal/walk-on-copies.ts';
import {pathBelow} from '../../server-core/datadir/inspect.ts';
import type {Script} from './execute.ts';
import {fileOfInput, type RecoveryJob, type RecoveryResult} from './rehearse.ts';
import {runScript} from './trial.ts';

function scriptOf({folder, copies, binaries, steps, paths}: RecoveryJob): Script {
  const names = copies.slice(0, -1).map(({name}) => name);
  return {
    release: Object.keys(binaries)[0] ?? '',
    steps,
    names,
    database: (path, withChecksum) =>
      readFileSync(join(folder, GIVEN_FOLDER, fileOfInput(paths.indexOf(path), withChecksum))),
    files(member) {
      const {root, files} = readDataFiles(join(folder, `m${names.indexOf(member) + 1}`));
      return new Map([...files].map(([path, data]) => [pathBelow(path, root), data]));
    },
  };
}

async function resultOf(job: RecoveryJob): Promise<RecoveryResult & Pick<RehearsalResult, 'notIsolated'>> {
  try {
    const site = siteOf(job);
    if (job.copies.length === 0) return {};
    const trial = await runScript(scriptOf(job), {data: inPlace(job.copies), etcd: job.binaries, site});
    return 'failure' in trial ? trial : {digest: digestOf(trial.contents)};
  } catch (error) {
    if (error instanceof NotIsolated) return {notIsolated: error.message};
    throw error;
  }
}

void json(process.stdin).then(async (job) => {
  const result = await resultOf(job as RecoveryJob);
  process.stdout.write(JSON.stringify(result), () => process.exit());
});
