// tools/bench/count-work.ts: Node imports this before a campaign, and it counts what the threads report about their runs.
// No file of a campaign has these sums, and this way also works with other versions of etcdsim.
import {writeFileSync} from 'node:fs';
import {isMainThread, type Worker} from 'node:worker_threads';
import {cpuTicksOf, TICKS_PER_SECOND} from '../../base/host/process-usage.ts';
import type {JobResult} from '../../runs/jobs/job-result.ts';
import {type CountedWork, faultsThatActed, WORK_FILE} from './counted-work.ts';

const work: CountedWork = {runs: 0, requests: 0, faults: 0, cpuSeconds: 0, peakBytes: 0};

function count(result: JobResult | undefined): void {
  // The self-check has a planted defect, and runs on the model.
  if (result?.operationCount === undefined || result.plant !== undefined) return;
  work.runs++;
  work.requests += result.operationCount;
  work.faults += faultsThatActed(result);
}

function listenTo(worker: Worker): void {
  // A first listener would keep the process alive for a thread that is meant to end with it.
  if (worker.listenerCount('message') > 0) worker.on('message', (answer) => count(answer.result));
}

function save(): void {
  work.cpuSeconds = (cpuTicksOf('self', 'own') + cpuTicksOf('self', 'children')) / TICKS_PER_SECOND;
  work.peakBytes = process.resourceUsage().maxRSS * 1_024;
  writeFileSync(WORK_FILE, JSON.stringify(work));
}

// The processes that a campaign forks inherit this import.
if (isMainThread && process.send === undefined) process.on('worker', listenTo).on('exit', save);
