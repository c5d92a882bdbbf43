// tools/log-signatures/main.ts: `npm run tool -- log-signatures` writes the signatures of `etcdsim diagnose`. It provokes each
// ordinary cause on the binaries of .ci/install-etcd, and runs the case of each known bug. That takes some minutes.
// What the runs have printed is kept in etcdsim-out/log-signatures/; delete a file there to repeat its run.
import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {readText, writeText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {EXIT_OK} from '../../cli/exit-code.ts';
import {provoke} from '../../commands/diagnose/provoke.ts';
import {phrasesOf, SIGNATURES_FILE} from '../../commands/diagnose/signatures.ts';
import type {Provocation} from '../../commands/diagnose/trouble.ts';
import {canRunOn, HEALTHY_RUNS, TROUBLES} from '../../commands/diagnose/troubles.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {runTool} from '../run-tool.ts';
import {ROOT} from '../source-files.ts';
import {signaturesOf} from './derive.ts';
import {type Complaint, complaintsIn} from './phrases.ts';
import {type BugRun, runOfBug} from './runs.ts';

async function kept<T>(name: string, run: () => Promise<T>): Promise<T> {
  const path = join(ROOT, 'etcdsim-out', 'log-signatures', `${name}.json`);
  if (!existsSync(path)) {
    console.log(name);
    writeText(path, JSON.stringify(await run()));
  }
  return JSON.parse(readText(path)) as T;
}

await runTool('log-signatures', async () => {
  const binaries = new Map([...findRealBinaries(), ...findCurrentBinaries()]);
  if (binaries.size === 0) throw new InputError('there is no real etcd; run .ci/install-etcd');
  const logsOf = async (
    name: string,
    provocations: readonly Provocation[],
  ): Promise<[member: string, log: string][]> => {
    const logs: [string, string][] = [];
    for (const [i, provocation] of provocations.entries())
      for (const release of [...binaries.keys()].filter((one) => canRunOn(provocation, one)))
        logs.push(
          ...(await kept(`${name}-${i + 1}-${release}`, async () => [
            ...(await provoke(provocation, release, binaries)),
          ])),
        );
    return logs;
  };
  const healthy = (await logsOf('healthy', HEALTHY_RUNS)).map(([, log]) => log);
  const troubles = new Map<string, Complaint[]>();
  for (const [id, {provocations}] of TROUBLES)
    if (provocations !== undefined)
      troubles.set(
        id,
        (await logsOf(id, provocations)).flatMap(([member, log]) => complaintsIn(log, member)),
      );
  const bugs = new Map<string, BugRun>();
  for (const [id, bug] of KNOWN_BUGS)
    if (bug.case !== undefined) bugs.set(id, await kept(`bug-${id}`, () => runOfBug(id)));
  const signatures = signaturesOf({healthy, troubles, bugs});
  writeText(SIGNATURES_FILE, `${JSON.stringify(signatures, undefined, 2)}\n`);
  const silent = Object.entries(signatures.troubles).find(([, signature]) => phrasesOf(signature).length === 0);
  if (silent !== undefined) throw new Error(`${silent[0]} has printed nothing of its own`);
  return EXIT_OK;
});
