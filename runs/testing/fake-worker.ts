// runs/testing/fake-worker.ts: in place of worker.ts in tests: the name of the scenario says what happens
// instead of a simulation.
import {parentPort, workerData} from 'node:worker_threads';
import {must} from '../../base/assert.ts';
import {showEvent, showEventsIn} from '../../base/current-event.ts';
import type {WorkerAnswer} from '../../base/host/pool-worker.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {Job} from '../jobs/job.ts';
import type {JobResult, RunJobResult} from '../jobs/job-result.ts';

/** A record of the usual size, so that a test sees whether memory grows with the number of failures. */
const RECORD_LENGTH = 1_000_000;

const port = must(parentPort, 'fake-worker.ts runs as a worker thread only');

showEventsIn(workerData as Int32Array);
port.on('message', (job: Job) => port.postMessage(answer(job)));

function answer(job: Job): WorkerAnswer<JobResult> {
  switch (job.scenario) {
    case 'ok':
    case 'search':
    case 'self-check':
      return {kind: 'result', result: resultOf(job, [])};
    case 'violation': {
      const findings: Finding[] = [
        {check: 'durability', rule: 'write-lost-at-end', kind: 'violation', message: `write ${job.seed} was lost`},
      ];
      const record = String(job.seed).padEnd(RECORD_LENGTH, '.');
      return {kind: 'result', result: {...resultOf(job, findings), record, page: '<!doctype html>'}};
    }
    case 'invalid':
      return {kind: 'invalid', message: `invalid seed ${job.seed}: no such fault`};
    case 'throws':
      throw new TypeError('not a function');
    case 'exits':
      process.exit(7);
      break;
    case 'endless-event':
      showEvent(2);
      break;
    case 'needs-memory': {
      const lists: number[][] = [];
      for (;;) lists.push(new Array<number>(500_000).fill(0.5));
    }
  }
  // 'hangs' and 'endless-event': until the thread is terminated.
  for (;;);
}

function resultOf({scenario, seed, plant}: Job, findings: readonly Finding[]): RunJobResult {
  const verdict = findings.length === 0 ? 'ok' : 'violation';
  const statistics = {seconds: 0.25, simulatedUs: 1_000_000, eventCount: 10, operationCount: 1, marks: {mark: 1}};
  return {
    scenario,
    seed,
    plant,
    verdict,
    findings,
    digest: '00000000000000ff',
    counts: {},
    notes: [],
    ...statistics,
  };
}
