// commands/campaign/results/accepted-failures.ts: failures that a campaign does not count, because the user lists them with --accept. There is no other list.
// A line is the name of a cause, or a hash, which shows nothing. A bug's number accepts only runs that an experiment has attributed to that bug.

import {createHash} from 'node:crypto';
import {readText} from '../../../base/host/files.ts';
import {InputError} from '../../../base/input-error.ts';
import {mainFinding} from '../../../explain/cause/failure.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {assertionOf, signatureOf} from '../../../history/findings/same-failure.ts';
import {oldAcceptedText} from '../../../history/legacy/findings.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import {isNameOfCure, isNameOfFinding, nameOfFinding, partsOf} from '../causes/names.ts';
import type {JobResult} from '../runs/job.ts';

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
 * The hashes that accept the failure of a run, one for each minor release. A line stands for all violations together: one of them alone, such as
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

const HASH = /^[0-9a-f]{64}$/;

export class AcceptedFailures {
  /** The causes that are listed by their names. */
  readonly names: readonly string[];
  /** The known bugs and changes in these names. */
  readonly fixes: readonly string[];
  private readonly hashes: ReadonlySet<string>;

  /** `lines`: see parseAccepted(). */
  constructor(lines: readonly string[] = []) {
    this.hashes = new Set(lines.filter((line) => HASH.test(line)));
    this.names = [...new Set(lines.filter((line) => !HASH.test(line)))];
    this.fixes = [...new Set(this.names.filter(isNameOfCure).flatMap(partsOf))];
  }

  /** Is the cause listed, or each of the bugs that it consists of? */
  hasCause(name: string): boolean {
    return this.names.includes(name) || partsOf(name).every((id) => this.names.includes(id));
  }

  /**
   * Is the run accepted: by the name of its finding, by the hashes of its violations together or each alone, or by the cause that an experiment has found? A
   * deliberate defect is never accepted, because the run tests the checks.
   */
  has(
    run: Pick<JobResult, 'verdict' | 'findings' | 'releases' | 'plant' | 'cause'> &
      Partial<Pick<JobResult, 'scenario'>>,
  ): boolean {
    const {verdict, findings, releases = [], plant, scenario = '', cause} = run;
    const main = mainFinding(run);
    if (verdict !== 'violation' || plant !== undefined || main === undefined) return false;
    if (this.names.length > 0 && this.names.includes(nameOfFinding(main, scenario))) return true;
    if (cause !== undefined && this.hasCause(cause)) return true;
    if (this.hashes.size === 0) return false;
    const isListed = (some: readonly Finding[]) =>
      releases.some((release) =>
        [textOf, oldAcceptedText].some((text) => this.hashes.has(hashOf(some, minorOf(release), text))),
      );
    const violations = violationsIn({findings});
    return isListed(violations) || violations.every((finding) => isListed([finding]));
  }
}

/** Reads a list: a name or a hash in each line, then any text. Empty lines and lines with # are skipped. Throws InputError. */
export function parseAccepted(text: string, path: string): string[] {
  const lines = text.split('\n').map((line, i) => ({words: line.trim().split(/\s+/), place: `${path}, line ${i + 1}`}));
  return lines
    .filter(({words: [first = '']}) => first !== '' && !first.startsWith('#'))
    .map(({words: [first = ''], place}) => {
      const name = first.replace(/[:,]$/, '');
      if (HASH.test(name) || isNameOfCure(name) || isNameOfFinding(name)) return name;
      throw new InputError(
        `${place}: not the number of a known bug, the name of a cause, or a hash; \`etcdsim known-bugs accept run.json\` prints the line of a failed run`,
      );
    });
}

/** The value of --accept. Throws InputError. */
export const readAccepted = (path: string | undefined): AcceptedFailures =>
  new AcceptedFailures(path === undefined ? [] : parseAccepted(readText(path), path));
