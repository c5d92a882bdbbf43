// tools/docs/formats.ts: examples of what etcdsim writes, and the limits of input, for docs/formats.md.
import {mkdtempDisposableSync, readFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {LIMITS, type LimitName, limitText} from '../../base/limits.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {nameOfFinding} from '../../runs/causes/names.ts';
import type {JobResult} from '../../runs/jobs/job-result.ts';
import {ResultStore} from '../../runs/output/result-store.ts';
import {acceptedLines} from '../../runs/results/accepted-failures.ts';
import {type Sections, tableOf} from './markdown.ts';

/** Examples. The code that writes the real files writes their lines, so these have today's fields. */
const PASSED: JobResult = {
  scenario: 'swarm',
  seed: 1,
  verdict: 'ok',
  findings: [],
  releases: ['3.5.33'],
  digest: '0123456789abcdef',
  seconds: 0.25,
  simulatedUs: 0,
  eventCount: 0,
  operationCount: 0,
  marks: {},
};
const FAILED: JobResult = {
  ...PASSED,
  seed: 2,
  verdict: 'violation',
  findings: [{check: 'linearizability', rule: 'stale-read', kind: 'violation', message: '…'}],
  record: '{}',
};

/** The sections of the page. */
export function formatSections(): Sections {
  return {
    limits: tableOf(
      ['what', 'limit'],
      (Object.keys(LIMITS) as LimitName[]).map((name) => [LIMITS[name].what, limitText(name)]),
    ),
    'result-lines': ['```json', resultLines(), '```'],
    'accept-file': [
      '```',
      '# a comment',
      '14370  # a known bug, by its number',
      `${nameOfFinding(FAILED.findings[0] as Finding, FAILED.scenario)}  # a cause, by its name`,
      ...acceptedLines({...FAILED, releases: ['3.5.33']}).map((hash) => `${hash} any text`),
      '```',
    ],
  };
}

function resultLines(): string {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-docs-'));
  const out = temporary.path;
  const store = new ResultStore({
    out,
    program: 'etcdsim',
    reproduce: ({scenario, seed}) => `etcdsim run ${scenario} --seed ${seed}`,
    warn: console.error,
  });
  store.save(PASSED);
  store.save(FAILED);
  store.save({...FAILED, seed: 3}, {isAccepted: true});
  return readFileSync(store.results, 'utf8').trim();
}
