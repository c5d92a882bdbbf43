// campaign/accepted-failures.ts: failures that a campaign does not count, because the user lists them with --accept. The list has only hashes,
// so it can be in a public repository.

import {createHash} from 'node:crypto';
import {InputError} from '../base/input-error.ts';
import type {Finding} from '../history/findings/finding.ts';
import {assertionOf, signatureOf} from '../history/findings/same-failure.ts';
import {oldAcceptedText} from '../history/legacy/findings.ts';
import type {RunRecord} from '../history/run-record.ts';
import {minorOf} from '../server-core/release/release.ts';
import type {JobResult} from './job.ts';

/** Without their numbers and their place in the file, all failed assertions of cases would be equal. */
const textOf = (finding: Finding): string => assertionOf(finding) ?? signatureOf(finding);

/** The same failure in another release is another one: a fix may be missing there. */
function hashOf(findings: readonly Finding[], minor: string, text: typeof textOf): string {
  const signatures = [...new Set(findings.map(text))].sort();
  return createHash('sha256')
    .update(`${minor} ${signatures.join('\n')}`)
    .digest('hex');
}

const violationsIn = ({findings}: Pick<RunRecord, 'findings'>): readonly Finding[] =>
  findings.filter(({kind}) => kind === 'violation');

/**
 * The lines that accept the failure of a run, one for each minor release. A line stands for all violations together: one of them alone, such as
 * a timeout, can have many other causes. A record of format 1 or 2 lacks some fields of a signature, so it gives the lines of its time.
 */
export function acceptedLines(
  record: Pick<RunRecord, 'findings' | 'releases'> & Partial<Pick<RunRecord, 'formatVersion'>>,
): string[] {
  const minors = [...new Set(record.releases.map(minorOf))];
  const violations = violationsIn(record);
  const text = record.formatVersion !== undefined && record.formatVersion <= 2 ? oldAcceptedText : textOf;
  return violations.length === 0 ? [] : minors.map((minor) => hashOf(violations, minor, text));
}

export class AcceptedFailures {
  private readonly hashes: ReadonlySet<string>;

  constructor(hashes: readonly string[] = []) {
    this.hashes = new Set(hashes);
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
      releases.some((release) =>
        [textOf, oldAcceptedText].some((text) => this.hashes.has(hashOf(some, minorOf(release), text))),
      );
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
