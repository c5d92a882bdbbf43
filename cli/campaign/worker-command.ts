// cli/campaign/worker-command.ts: `etcdsim worker`: makes runs for the campaigns in a database. Their coordinator judges and
// reports them.

import {printable} from '../../base/printable.ts';
import {findEtcd} from '../../cluster/engines/binary/etcd-binary.ts';
import type {Address} from '../../commands/campaign/queue/postgres-address.ts';
import {Database} from '../../commands/campaign/queue/postgres-database.ts';
import {serveCampaigns} from '../../commands/campaign/queue/postgres-serving.ts';
import type {OwnFiles} from '../../commands/campaign/queue/worker-files.ts';
import {codeName} from '../../explain/repeat/code-commit.ts';
import {buildsIn} from '../../history/overrides.ts';
import {counted, grouped} from '../../reports/format.ts';
import {hashOfFile} from '../../runs/local-files.ts';
import {shippedCaseFiles, withShippedCases} from '../../runs/shipped-cases.ts';
import type {CampaignSpec} from '../../runs/spec.ts';
import {Stopper} from '../../runs/stopper.ts';
import {EXIT_OK} from '../exit-code.ts';
import {buildsAt, useBinaries} from '../options/binary-option.ts';
import {useDriver, useDrivers} from '../options/driver-option.ts';
import {parseJobs} from '../options/jobs.ts';
import {parseBinary, parseTimeLimitMs} from '../options/values.ts';
import {pauseBusy} from '../output/busy.ts';

/** The options as commander returns them. */
export interface WorkerArguments {
  readonly queue: Address;
  readonly realTime: readonly string[];
  readonly binary?: readonly string[];
  readonly baseline?: string;
  readonly jobs: string;
  readonly wait: string;
}

const PROGRESS_MS = 300_000;

export async function workerCommand(cases: readonly string[], given: WorkerArguments): Promise<number> {
  const simulated = parseJobs(given.jobs);
  const real = parseJobs(given.jobs, 1);
  const threadCountFor = ({binaries}: CampaignSpec): number => (binaries.length === 0 ? simulated : real);
  const waitMs = parseTimeLimitMs(given.wait, '--wait');
  const own = await ownFiles(cases, given);
  let runCount = 0;
  let failedCount = 0;
  const done = (): string => `${counted(runCount, 'run')}, ${grouped(failedCount)} not ok`;
  const resume = pauseBusy();
  const stopper = new Stopper();
  const timer = setInterval(() => console.log(done()), PROGRESS_MS);
  let database: Database | undefined;
  try {
    database = await Database.open(given.queue, {
      warn: (line) => console.error(line),
      isEnding: () => stopper.abandon.aborted,
    });
    console.log(`worker of ${given.queue.shown} · etcdsim ${codeName()}`);
    const end = await serveCampaigns(database, {
      own,
      threadCountFor,
      waitMs,
      stopper,
      onCampaign: (spec) => console.log(`campaign ${printable(spec.id)} · ${counted(threadCountFor(spec), 'thread')}`),
      onWaiting: () => console.log(`no campaign is running; waiting at most ${given.wait}`),
      onResult: ({line}) => {
        runCount++;
        if (line.verdict !== 'ok') failedCount++;
      },
    });
    const why = {
      finished: 'the campaign has finished',
      idle: `no campaign for ${given.wait}`,
      stopped: `stopped by ${stopper.reason}`,
    };
    console.log(`${why[end]}. This worker made ${done()}.`);
    return EXIT_OK;
  } finally {
    clearInterval(timer);
    await database?.close();
    stopper.close();
    resume();
  }
}

async function ownFiles(
  cases: readonly string[],
  {realTime, binary = [], baseline}: WorkerArguments,
): Promise<OwnFiles> {
  const [before] = baseline === undefined ? [] : await buildsAt([baseline], '--baseline');
  const builds = Object.values(buildsIn(await useDrivers(await useBinaries(binary))) ?? {});
  const binaries = await Promise.all(realTime.map(parseBinary).map(({release, path}) => findEtcd(path, release)));
  const byHash = (paths: readonly string[]) => new Map(paths.map((path) => [hashOfFile(path), path]));
  return {
    baseline: before && (await useDriver(before[1], {isBaseline: true})),
    builds,
    cases: byHash([...shippedCaseFiles(), ...withShippedCases(cases).map((name) => name.replace(/#\d+$/, ''))]),
    binaries: byHash([...binaries.map(({path}) => path), ...builds.map(({file}) => file)]),
  };
}
