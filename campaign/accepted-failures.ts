// campaign/accepted-failures.ts: failures that a campaign does not report, because they are known already. The list has only hashes: it can be
// published before the problem is.
import {createHash} from 'node:crypto';
import {InputError} from '../base/input-error.ts';
import {signatureOf} from '../explain/failure.ts';
import type {RunRecord} from '../history/run-record.ts';
import type {Finding} from '../history/verdict.ts';
import {minorOf} from '../server-core/release/release.ts';
import type {JobResult} from './job.ts';

/**
 * Problems of supported etcd releases that are confirmed on real servers, and are not public yet. `etcdsim known-bugs accept run.json` prints the lines. Remove
 * a line when its problem is in the catalogue of known bugs.
 */
const REPORTED: readonly string[] = [
  '01d0920abdb11882eae0b52e40da570462294b96014a357fb9261366258f6bd2',
  '0fd3bc5f837b7003f39357a9922db37bf3cb61da35e4d7585c64c59a76ddad94',
  '2330f3595889f4ae4a573874438db51f70b4b5637558c7b1526c384d7b512479',
  '2853ea99b7cfaf66a4ace69f998340a6e77e53bd10a7c610669414ec67ca0e12',
  '46a626e97263be021cb8482e9bd0cf988646db789a2f00980662c5184e3a2231',
  '48c59d46a6e8fc9564a97e11220b582c1ee79696dd0b57dc829cda3a3318340e',
  '5ee781fccccd87e9c3bb0b64306f49b635196b3a9bbc605e8fa3d2adfc8db05c',
  '8536dbda31ecfb58fa551cbef197fddc2195aab79ef5ac624448b67075a453eb',
  '966d2b354a9a32cfcb24ee7d9a381f8360aa86a2427bcfef0fc1d0c2d8d7e1f2',
  '99db7f0a8b45675447ca9fcaa617114fdb4790764a5ce5ed2101574cc3027fdf',
  'a7e0e01f537993fd38f57986c21bb00d5833f5c59073b528b0487e51e0a3ac53',
  'b917569890d3f70e9ed38d509fb426bff4b5ea61943a8ee66a92da49eff13f2a',
  'e9ddd40aa9cca68285f269d24250e8580e5bffbc64c87c2d1a76ac028347215b',
  'fe1f40c6f1708ffe5cc378cbeb962657b8400dbd7b63e5056d495e59bf0e9df3',
  'fe85f9f40bca947cb67d196ba8e9bada98a32b5e350f58089d3f2d3f212de6f0',
  'ff80afaa186b8fe570d8c878f03a3681b63fa3fb06095867facedd0cbf9fa068',
];

/** Without their numbers and their place in the file, all failed assertions of cases would be equal. */
const textOf = (finding: Finding): string => (finding.check === 'expectation' ? finding.message : signatureOf(finding));

/** The same failure in another release is another one: a fix may be missing there. */
function hashOf(findings: readonly Finding[], minor: string): string {
  const signatures = [...new Set(findings.map(textOf))].sort();
  return createHash('sha256')
    .update(`${minor} ${signatures.join('\n')}`)
    .digest('hex');
}

const violationsIn = ({findings}: Pick<RunRecord, 'findings'>): readonly Finding[] =>
  findings.filter(({kind}) => kind === 'violation');

/**
 * The lines that accept the failure of a run, one for each minor release. A line stands for all violations together: one of them alone, such as
 * a timeout, can have many other causes.
 */
export function acceptedLines(record: Pick<RunRecord, 'findings' | 'releases'>): string[] {
  const minors = [...new Set(record.releases.map(minorOf))];
  const violations = violationsIn(record);
  return violations.length === 0 ? [] : minors.map((minor) => hashOf(violations, minor));
}

export class AcceptedFailures {
  private readonly hashes: ReadonlySet<string>;

  constructor(hashes: readonly string[] = []) {
    this.hashes = new Set([...REPORTED, ...hashes]);
  }

  /** Are the violations of the run listed, together or each alone? A deliberate defect is never accepted, because the run tests the checks. */
  has({
    verdict,
    findings,
    releases = [],
    plant,
  }: Pick<JobResult, 'verdict' | 'findings' | 'releases' | 'plant'>): boolean {
    if (verdict !== 'violation' || plant !== undefined) return false;
    const isListed = (some: readonly Finding[]) =>
      releases.some((release) => this.hashes.has(hashOf(some, minorOf(release))));
    const violations = violationsIn({findings});
    return isListed(violations) || violations.every((finding) => isListed([finding]));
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
