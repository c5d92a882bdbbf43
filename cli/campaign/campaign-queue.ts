// cli/campaign/campaign-queue.ts: `etcdsim campaign --queue`: the database of the coordinator, and the command for its workers.
import type {FolderQueue} from '../../commands/campaign/queue/folder-queue.ts';
import type {Address} from '../../commands/campaign/queue/postgres-address.ts';
import {Database} from '../../commands/campaign/queue/postgres-database.ts';
import {PostgresPlanner} from '../../commands/campaign/queue/postgres-planner.ts';
import {shellWord} from '../../reports/reproduce.ts';
import type {PlannedQueue} from '../../runs/queue.ts';
import {type CampaignSpec, inTurnsOf} from '../../runs/spec.ts';
import type {Stopper} from '../../runs/stopper.ts';
import {programName} from '../program-name.ts';

export interface CampaignQueue {
  /** Once the stopper has ended the runs, a database that is down is not waited for. */
  readonly opener: (stopper: Stopper) => (folder: FolderQueue) => Promise<PlannedQueue>;
  readonly close: () => Promise<void>;
}

/** Throws InputError. */
export async function connectQueue(address: Address, warn: (line: string) => void): Promise<CampaignQueue> {
  let ending: Stopper | undefined;
  const database = await Database.open(address, {warn, isEnding: () => ending?.reason !== undefined});
  return {
    opener: (stopper) => {
      ending = stopper;
      return (folder) => PostgresPlanner.open(database, folder);
    },
    close: () => database.close(),
  };
}

/** Without workers, the campaign makes no run. */
export function workerLine({shown}: Address, {cases, binaries, targets, baseline}: CampaignSpec): string {
  // Each worker has the shipped cases.
  const shipped = inTurnsOf({targets});
  const code = cases
    .filter(({name, text}) => text === undefined && !shipped.includes(name))
    .map(({name}) => shellWord(name));
  const ofBuilds = baseline === undefined ? [] : ['--binary PATH --baseline PATH'];
  const etcd = [...binaries.map(({release}) => `--real-time ${release}=PATH`), ...ofBuilds];
  return `on each machine, run: ${[programName(), 'worker', ...code, '--queue', shellWord(shown), ...etcd].join(' ')}`;
}
