// campaign/accepted-failures.ts: failures that a campaign does not report, because they are known already. The list has only hashes: it can be
// published before the problem is.
import {createHash} from 'node:crypto';
import {InputError} from '../base/input-error.ts';
import type {RunRecord} from '../history/run-record.ts';
import type {Finding} from '../history/verdict.ts';
import {minorOf} from '../server-core/release/release.ts';
import {signatureOf} from './explain/failure.ts';
import type {JobResult} from './job.ts';

/**
 * Problems of supported etcd releases that are confirmed on real servers, and are not public yet. `etcdsim known-bugs accept run.json` prints the lines. Remove
 * a line when its problem is in the catalogue of known bugs.
 */
const REPORTED: readonly string[] = [
  '01d0920abdb11882eae0b52e40da570462294b96014a357fb9261366258f6bd2',
  '040510c017d941035943156826e43ab27032646b344f34f7634cb92a1dd0bd07',
  '0fd3bc5f837b7003f39357a9922db37bf3cb61da35e4d7585c64c59a76ddad94',
  '46a626e97263be021cb8482e9bd0cf988646db789a2f00980662c5184e3a2231',
  '48c59d46a6e8fc9564a97e11220b582c1ee79696dd0b57dc829cda3a3318340e',
  '588b55838e286a97e9f310622571aa9c22d81b37e4f2d5865f6ad59ad0f795ad',
  '5ee781fccccd87e9c3bb0b64306f49b635196b3a9bbc605e8fa3d2adfc8db05c',
  '8536dbda31ecfb58fa551cbef197fddc2195aab79ef5ac624448b67075a453eb',
  '8e0def7f5d61d9d0cdf367fe8d3ced4687e28f3975a8cbf8df1055ce14257b4e',
  '99db7f0a8b45675447ca9fcaa617114fdb4790764a5ce5ed2101574cc3027fdf',
  '9c673b8ff9b424d8644b967f8a6ca0be3570fa9a9cab2fe88319087003902d0d',
  'a7e0e01f537993fd38f57986c21bb00d5833f5c59073b528b0487e51e0a3ac53',
  'b0fb489ff72719a3aaff04d4bafb84e6e9f0117a0c926d074f19d924ebd6f800',
  'b16889eebabea971f7120afa0741b267956d31f505e63ba10d839c42b842b2e0',
  'fe85f9f40bca947cb67d196ba8e9bada98a32b5e350f58089d3f2d3f212de6f0',
];

/** The same failure in another release is another one: a fix may be missing there. */
const hashOf = (finding: Finding, minor: string): string =>
  createHash('sha256')
    .update(`${minor} ${signatureOf(finding)}`)
    .digest('hex');

const violationsIn = ({findings}: Pick<RunRecord, 'findings'>): readonly Finding[] =>
  findings.filter(({kind}) => kind === 'violation');

/** The lines that accept the failure of a run, one for each finding and minor release. */
export function acceptedLines(record: Pick<RunRecord, 'findings' | 'releases'>): string[] {
  const minors = [...new Set(record.releases.map(minorOf))];
  return [...new Set(violationsIn(record).flatMap((finding) => minors.map((minor) => hashOf(finding, minor))))];
}

export class AcceptedFailures {
  private readonly hashes: ReadonlySet<string>;

  constructor(hashes: readonly string[] = []) {
    this.hashes = new Set([...REPORTED, ...hashes]);
  }

  /** Is each violation of the run listed? A deliberate defect is never accepted, because the run tests the checks. */
  has({
    verdict,
    findings,
    releases = [],
    plant,
  }: Pick<JobResult, 'verdict' | 'findings' | 'releases' | 'plant'>): boolean {
    if (verdict !== 'violation' || plant !== undefined) return false;
    const minors = releases.map(minorOf);
    return violationsIn({findings}).every((finding) => minors.some((minor) => this.hashes.has(hashOf(finding, minor))));
  }
}

/** Reads a list: one hash in each line, then any text. Empty lines and lines with # are skipped. Throws InputError. */
export function parseAccepted(text: string, path: string): string[] {
  const lines = text.split('\n').map((line, i) => ({words: line.trim().split(/\s+/), place: `${path}, line ${i + 1}`}));
  return lines
    .filter(({words: [first = '']}) => first !== '' && !first.startsWith('#'))
    .map(({words: [first = ''], place}) => {
      if (/^[0-9a-f]{64}$/.test(first)) return first;
      throw new InputError(
        `${place}: not a hash; \`etcdsim known-bugs accept run.json\` prints the lines of a failed run`,
      );
    });
}
