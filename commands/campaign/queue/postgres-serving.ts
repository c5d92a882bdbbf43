// commands/campaign/queue/postgres-serving.ts: what a worker does: makes the runs of the campaigns in a database, the
// oldest campaign first.
import {mkdtempDisposableSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {InputError} from '../../../base/input-error.ts';
import {printable} from '../../../base/printable.ts';
import type {RunResult} from '../../../runs/queue.ts';
import type {CampaignSpec} from '../../../runs/spec.ts';
import type {Stopper} from '../../../runs/stopper.ts';
import {type Database, DatabaseProblem} from './postgres-database.ts';
import {PostgresQueue} from './postgres-queue.ts';
import {HAS_COORDINATOR, SCHEMA} from './postgres-schema.ts';
import {work} from './work.ts';
import {acceptCampaign, type OwnFiles} from './worker-files.ts';

export interface ServingOptions {
  readonly own: OwnFiles;
  readonly threadCountFor: (spec: CampaignSpec) => number;
  /** How long it waits for a campaign. */
  readonly waitMs: number;
  readonly stopper: Pick<Stopper, 'reason' | 'abandon'>;
  readonly onCampaign: (spec: CampaignSpec) => void;
  readonly onWaiting: () => void;
  readonly onResult: (result: RunResult) => void;
}

interface Offered {
  readonly key: string;
  readonly id: string;
  readonly code: string;
  readonly spec: unknown;
}

const RUNNING = `select key, id, code, spec from ${SCHEMA}.campaigns where state = 'running' and ${HAS_COORDINATOR} order by created_at`;
const FINISHED = `select from ${SCHEMA}.campaigns where key = $1 and state = 'finished'`;
const POLL_MS = 500;

/**
 * Returns why it ends. `finished`: its last campaign is, and no other one is running. `idle`: there was none in time.
 * Throws InputError, also if it can take part in none of the running campaigns.
 */
export async function serveCampaigns(
  database: Database,
  options: ServingOptions,
): Promise<'finished' | 'idle' | 'stopped'> {
  const rejected = new Map<string, string>();
  let isWaiting = false;
  let idleSinceMs = performance.now();
  let lastKey: string | undefined;
  while (options.stopper.reason === undefined) {
    const running = await database.rows<Offered>(RUNNING);
    const offered = running.find(({key}) => !rejected.has(key));
    const reasons = running.flatMap(({key}) => rejected.get(key) ?? []);
    if (offered !== undefined) {
      isWaiting = false;
      try {
        await serveCampaign(database, offered, options);
        lastKey = offered.key;
        idleSinceMs = performance.now();
      } catch (error) {
        if (!(error instanceof InputError) || error instanceof DatabaseProblem) throw error;
        const reason = printable(`campaign ${offered.id}: ${error.message}`);
        rejected.set(offered.key, reason);
        await database.rows(`update ${SCHEMA}.campaigns set rejection = $2 where key = $1`, [
          offered.key,
          printable(error.message),
        ]);
        if (running.length > 1) database.warn(`warning: skipping ${reason}`);
      }
    } else if ((await database.rows(FINISHED, [lastKey])).length > 0) return 'finished';
    else if (reasons[0] !== undefined) throw new InputError(reasons[0]);
    else if (performance.now() - idleSinceMs >= options.waitMs) return 'idle';
    else {
      if (!isWaiting) options.onWaiting();
      isWaiting = true;
      await sleep(POLL_MS);
    }
  }
  return 'stopped';
}

async function serveCampaign(database: Database, offered: Offered, options: ServingOptions): Promise<void> {
  const {stopper, onResult} = options;
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-worker-'));
  const folder = temporary.path;
  const {spec, local} = acceptCampaign(offered, options.own, folder);
  const queue = new PostgresQueue(database, offered.key, spec);
  try {
    options.onCampaign(spec);
    await work(queue, {
      threadCount: options.threadCountFor(spec),
      local,
      stop: () => stopper.reason !== undefined,
      abandon: AbortSignal.any([stopper.abandon, queue.ended]),
      onResult,
    });
  } finally {
    await queue.close();
  }
}
