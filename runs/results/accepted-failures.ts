// runs/results/accepted-failures.ts: failures that a campaign does not count, because the user lists them
// with --accept. There is no other list. A line is the name of a cause, or a hash. That of a vulnerability depends on
// the secret, so it shows nothing. A bug's number accepts only runs that an experiment has attributed to that bug.

import {createHash} from 'node:crypto';
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {failuresAmong} from '../../history/counted-findings.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependentViolation} from '../../history/findings/independent.ts';
import {assertionOf, exactSignatureOf, type Identity, signatureOf} from '../../history/findings/same-failure.ts';
import {isVulnerability} from '../../history/findings/severity.ts';
import {oldAcceptedText} from '../../history/legacy/findings.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {OWN_TESTS} from '../../reports/baseline/own-tests.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {
  isAmong,
  isNameOfCure,
  isNameOfFinding,
  isPrintedNameOfCure,
  nameOfFinding,
  nameOfReason,
  partsOf,
  printedNameOf,
  shortNameOf,
  UNTESTED_CHANGE,
} from '../causes/names.ts';
import type {JobResult} from '../jobs/job-result.ts';
import {Secret} from '../secrecy/secret.ts';

/** Without their numbers and their place in the file, all failed assertions of cases would be equal. */
const textOf = (finding: Finding): string => assertionOf(finding) ?? exactSignatureOf(finding);

/** Also what the hashes of earlier releases are made of: the signature without the detail, and the sentence. */
const TEXTS = [textOf, (finding: Finding): string => assertionOf(finding) ?? signatureOf(finding), oldAcceptedText];

/** The same failure in another release is another one: a fix may be missing there. */
function hashOf(findings: readonly Finding[], minor: string, text: typeof textOf): string {
  const signatures = [...new Set(findings.map(text))].sort();
  return createHash('sha256')
    .update(`${minor} ${signatures.join('\n')}`)
    .digest('hex');
}

/** The hash that a user is told to commit. Undefined: without a secret, it would give a vulnerability away. */
function publicHashOf(findings: readonly Finding[], hash: string, secret: Secret | undefined): string | undefined {
  return findings.some(isVulnerability) ? secret?.keyed(hash) : hash;
}

const NEEDS_SECRET =
  'this may be a vulnerability, and anyone could tell from a plain hash which one; set ETCDSIM_SECRET as in your CI, or accept it by its name in a private repository';

const violationsIn = ({findings}: Pick<RunRecord, 'findings'>): readonly Finding[] =>
  findings.filter(({kind}) => kind === 'violation');

const failuresIn = (run: Pick<RunRecord, 'findings'>): (readonly Finding[])[] => failuresAmong(violationsIn(run));

/**
 * The violations that name a run: the main finding of each failure, and those that differ from it only in their detail. Accepting
 * one must not hide another.
 */
export const namingFindings = (run: Pick<RunRecord, 'findings'>): Finding[] =>
  failuresIn(run).flatMap((findings) => {
    const main = mainFinding({findings});
    return findings.filter((one) => main !== undefined && signatureOf(one) === signatureOf(main));
  });

/**
 * The hashes that accept the failures of a run, one for each minor release. A line stands for all violations of one together:
 * one of them alone, such as a timeout, can have many other causes. A record of format 1 or 2 lacks some fields of a
 * signature, so it gives the lines of its time. Throws InputError.
 */
export function acceptedLines(
  record: Pick<RunRecord, 'findings' | 'releases'> & Partial<Pick<RunRecord, 'formatVersion'>>,
  secret: Secret | undefined = Secret.in(process.env),
): string[] {
  const minors = [...new Set(record.releases.map(minorOf))];
  const text = record.formatVersion !== undefined && record.formatVersion <= 2 ? oldAcceptedText : textOf;
  return failuresIn(record).flatMap((violations) =>
    minors.map((minor) => {
      const line = publicHashOf(violations, hashOf(violations, minor, text), secret);
      if (line === undefined) throw new InputError(NEEDS_SECRET);
      return line;
    }),
  );
}

const HASH = /^[0-9a-f]{64}$/;

export class AcceptedFailures {
  /** The causes that are listed by their names. */
  readonly names: readonly string[];
  /** The known bugs and changes in these names. */
  readonly fixes: readonly string[];
  private readonly hashes: ReadonlySet<string>;
  private readonly secret: Secret | undefined;

  /** By entry: the link in its comment. */
  readonly links: ReadonlyMap<string, string>;

  /** `lines`: see parseAccepted(). */
  constructor(lines: readonly string[] = [], links: ReadonlyMap<string, string> = new Map(), secret?: Secret) {
    this.links = links;
    this.secret = secret;
    this.hashes = new Set(lines.filter((line) => HASH.test(line)));
    this.names = [...new Set(lines.filter((line) => !HASH.test(line)))];
    this.fixes = [...new Set(this.names.filter(isNameOfCure).flatMap(partsOf))];
  }

  /** Is the cause listed, with or without its detail, or each of the bugs that it consists of, or its public bug? */
  hasCause(name: string, publicBug?: string): boolean {
    if (publicBug !== undefined && this.names.includes(publicBug)) return true;
    return isAmong(name, this.names) || partsOf(name).every((id) => this.names.includes(id));
  }

  /** The link that the user has written behind the name of the cause. */
  linkOf(name: string): string | undefined {
    return [...this.links].find(([entry]) => isAmong(name, [entry]))?.[1];
  }

  /** Is the finding listed by its own name, or by that of its reason? */
  hasFinding(finding: Identity, scenario: string): boolean {
    return [nameOfFinding(finding, scenario), nameOfReason(finding)].some(
      (name) => name !== undefined && this.hasCause(name),
    );
  }

  /**
   * Is the run accepted: by the names of its findings, by the hashes of its violations together or each alone, or by the
   * cause that an experiment has found? A deliberate defect is never accepted, because the run tests the checks.
   */
  has(
    run: Pick<JobResult, 'verdict' | 'findings' | 'releases' | 'plant' | 'cause'> &
      Partial<Pick<JobResult, 'scenario'>>,
  ): boolean {
    const {verdict, findings, releases = [], plant, scenario = '', cause} = run;
    const failures = failuresIn({findings});
    if (verdict !== 'violation' || plant !== undefined || failures.length === 0) return false;
    const isListed = (some: readonly Finding[]) => this.listedHashes(some, releases).length > 0;
    const main = mainFinding({findings});
    // In the hashes of etcdsim 0.7 and earlier, a warning or a difference that counts is one of the other violations.
    const together = violationsIn({findings}).filter((one) => !isIndependentViolation(one));
    return failures.every((violations) => {
      const naming = namingFindings({findings: violations});
      if (this.names.length > 0 && naming.every((one) => this.hasFinding(one, scenario))) return true;
      if (cause !== undefined && this.hasCause(cause) && violations.some((one) => one === main)) return true;
      if (violations.every((one) => together.includes(one)) && isListed(together)) return true;
      return isListed(violations) || violations.every((finding) => isListed([finding]));
    });
  }

  /** The lines that accept these violations whatever their details are, each with one that would accept only theirs. */
  broadLines(
    violations: readonly Finding[],
    releases: readonly string[],
    scenario: string,
  ): [broad: string, exact: string][] {
    const names = namingFindings({findings: violations}).map((one) => nameOfFinding(one, scenario));
    const sets = [...(violations.length > 1 ? [violations] : []), ...violations.map((one) => [one])].filter((set) =>
      set.some(({detail}) => detail !== undefined),
    );
    const pairs = [
      ...names
        .filter((name) => name !== shortNameOf(name))
        .flatMap((name) =>
          this.names
            .filter((line) => isAmong(shortNameOf(name), [line]))
            .map((line): [string, string] => [line, printedNameOf(name)]),
        ),
      ...sets.flatMap((set) =>
        this.listedHashes(set, releases).map(({hash, minor}): [string, string] => [
          hash,
          publicHashOf(set, hashOf(set, minor, textOf), this.secret) ?? hash,
        ]),
      ),
    ];
    return pairs.filter(([broad, exact]) => broad !== exact);
  }

  private listedHashes(
    findings: readonly Finding[],
    releases: readonly string[],
  ): {readonly hash: string; readonly minor: string}[] {
    if (this.hashes.size === 0) return [];
    return releases
      .map(minorOf)
      .flatMap((minor) => TEXTS.map((text) => ({hash: hashOf(findings, minor, text), minor})))
      .flatMap((plain) =>
        this.secret === undefined ? plain : [plain, {...plain, hash: this.secret.keyed(plain.hash)}],
      )
      .filter(({hash}) => this.hashes.has(hash));
  }
}

const isEntry = (word: string): boolean =>
  HASH.test(word) ||
  isNameOfCure(word) ||
  isPrintedNameOfCure(word) ||
  isNameOfFinding(word) ||
  [UNTESTED_CHANGE, OWN_TESTS].includes(word);

/** The line that a campaign prints is also one for a commit message. */
const wordsOf = (line: string): string[] =>
  line
    .trim()
    .replace(/^Etcdsim-Accept:\s*/i, '')
    .split(/\s+/);

/** A link ends before a bracket, a quote, or the punctuation of a sentence. */
const LINK = /https?:\/\/[\w\-.~:/?#@%&=+]*[\w/]/;

function linksIn(text: string): Map<string, string> {
  const pairs = text.split('\n').flatMap((line): [string, string][] => {
    const [first = '', ...rest] = wordsOf(line);
    const link = LINK.exec(rest.join(' '))?.[0];
    return link === undefined ? [] : [[first.replace(/[:,]$/, ''), link]];
  });
  return new Map(pairs);
}

/**
 * Reads a list: a name or a hash in each line, then any text. Empty lines and lines with # are skipped. `warn` gets a
 * line for each further word that looks like an entry. Throws InputError.
 */
export function parseAccepted(text: string, path: string, warn: (line: string) => void = console.error): string[] {
  const entries: string[] = [];
  const ignored: {readonly name: string; readonly message: string}[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const place = `${path}, line ${index + 1}`;
    const [first = '', ...rest] = wordsOf(line);
    const name = first.replace(/[:,]$/, '');
    if (first === '' || first.startsWith('#')) {
      // Reports write the number of a bug as #14370.
      const id = name.slice(1);
      const advice = `write ${id} without # to accept it, or put a space after # to keep it as a comment`;
      if (isNameOfCure(id)) ignored.push({name: id, message: `${place}: ${name} is a comment; ${advice}`});
      continue;
    }
    if (!isEntry(name))
      throw new InputError(
        `${place}: not the number of a known bug, the name of a cause, or a hash; \`etcdsim known-bugs accept run.json\` prints the line of a failed run`,
      );
    if (name === 'withheld')
      throw new InputError(
        `${place}: this would accept every vulnerability; set ETCDSIM_SECRET in the job, which gives each of them a name of its own`,
      );
    entries.push(name);
    const [beforeComment = ''] = rest.join(' ').split(/#(?!\d)/, 1);
    for (const word of beforeComment.split(/[\s,;#]+/).filter(isEntry))
      ignored.push({name: word, message: `${place}: ${word} is ignored; to accept it, give it a line of its own`});
  }
  for (const {name, message} of ignored) if (!entries.includes(name)) warn(`warning: ${message}`);
  return entries;
}

/** The value of --accept, and further entries. Throws InputError. */
export function readAccepted(path: string | undefined, others: readonly string[] = []): AcceptedFailures {
  const text = path === undefined ? '' : readText(path, 'acceptSize');
  return new AcceptedFailures([...parseAccepted(text, path ?? ''), ...others], linksIn(text), Secret.in(process.env));
}
