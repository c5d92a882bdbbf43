// commands/recover/recoveries.ts: tries the recoveries of an outage, and ranks them by what they lose.
import {printable} from '../../base/printable.ts';
import {sizeOf} from '../../deployment/examination/stored/changes.ts';
import {beforeExpiry, type Contents} from '../../deployment/examination/stored/contents.ts';
import {revisionBumpOf} from '../../deployment/steps/steps.ts';
import type {Method, TriedRecovery} from '../../reports/recover/recovery-answer.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {type Candidate, Candidates} from './candidates.ts';
import {type Losses, lossesOf, sizeOfLoss} from './losses.ts';
import {misfitOf} from './managed.ts';
import type {Outage} from './outage.ts';
import type {Reference} from './reference.ts';
import {forcedIn, type RecoveryStep} from './steps.ts';
import {type Trial, tryRecovery} from './trial.ts';

export interface Recovery {
  readonly shown: TriedRecovery;
  readonly steps: readonly RecoveryStep[];
  readonly contents: Contents;
  /** After the defragmentation, if it has one. */
  readonly databaseBytes?: number | undefined;
}

export interface RecoveriesOptions {
  /** The name of one that must be tried. */
  readonly wanted?: string | undefined;
  /** Only for data that takes long. */
  readonly onProgress: (text: string) => void;
}

/** Of those that lose the same, the one that changes least comes first. */
const METHODS: readonly Method[] = ['start', 'replace', 'replay', 'force', 'restore'];
const RESULTS: readonly TriedRecovery['result'][] = ['works', 'not-tried', 'fails'];
/** Of all inputs together. Above it, recoveries are tried only until the best is known. */
const LARGE_BYTES = 30_000_000;

type Ranked = Losses & Pick<TriedRecovery, 'method' | 'keepsServing' | 'database'>;

/** The first criterion on which two recoveries differ decides, and less is better. Whose data they keep is decided before. */
const CRITERIA: Readonly<Record<string, (one: Ranked) => number>> = {
  lostThings: ({loss}) => sizeOfLoss(loss),
  lostRevisions: ({loss}) => loss?.revisionCount ?? 0,
  possibleLoss: ({possibleLoss: loss}) => (loss === undefined ? 0 : sizeOf(loss) + loss.revisionCount),
  doubts: ({doubts}) => doubts.length,
  downtime: ({keepsServing}) => Number(!keepsServing),
  // Where revisions would repeat, only a new cluster can tell caches.
  staleCaches: ({revisions}) => Number(revisions === 'repeat'),
  extentOfChange: ({method}) => METHODS.indexOf(method),
  replacedDatabase: ({method, database}) => Number(method === 'force' && database !== undefined),
};

const byLoss = (a: Ranked, b: Ranked): number =>
  Object.values(CRITERIA)
    .map((measure) => measure(a) - measure(b))
    .find(Boolean) ?? 0;

/** The database that the steps give a member in place of its own. */
function otherDatabaseIn(steps: readonly RecoveryStep[]): string | undefined {
  const repair = forcedIn(steps)?.repair ?? steps.find((step) => step.kind === 'repair')?.repair;
  if (repair?.database !== undefined) return printable(`the database of ${repair.database}`);
  return repair?.aside.includes('db') === true ? 'a database that is rebuilt from the WAL' : undefined;
}

const isLarge = ({history}: Outage): boolean =>
  history.reduce((sum, {survey}) => sum + (survey.db?.sizeBytes ?? 0), 0) > LARGE_BYTES;

/** The trials take long enough for the user to want news. */
export const isSlow = (outage: Outage): boolean => isLarge(outage) || outage.build !== undefined;

const withBinary = ({wrongBinary, release}: Outage, title: string): string =>
  wrongBinary === undefined ? title : `install etcd ${minorOf(release)} in place of ${wrongBinary.release}; ${title}`;

/** What each recovery should lose, before any is tried. The best first. */
export function expectedOf(outage: Outage, reference: Reference): (Ranked & {readonly candidate: Candidate})[] {
  return new Candidates(outage, reference)
    .all()
    .map((candidate) => ({
      candidate,
      method: candidate.method,
      database: otherDatabaseIn(candidate.steps(0)),
      keepsServing: candidate.keepsServing,
      ...lossesOf(outage, reference, candidate, candidate.contents),
    }))
    .sort(byLoss);
}

/** The best first. */
export async function recoveriesOf(
  outage: Outage,
  reference: Reference,
  options: RecoveriesOptions,
): Promise<Recovery[]> {
  const {wanted} = options;
  const onProgress = isSlow(outage) ? options.onProgress : () => undefined;
  const hasAuth = outage.history.some(({survey}) => survey.db?.content.auth.enabled === true);
  const recoveries: Recovery[] = [];
  for (const one of expectedOf(outage, reference)) {
    const {candidate} = one;
    const {name, method, keptIndex, keepsServing} = candidate;
    const title = withBinary(outage, candidate.title);
    // Another database under the same logs is of interest only if the first does not fit.
    const isReplayed = recoveries.some(
      ({shown}) => shown.method === 'replay' && shown.result !== 'fails' && byLoss(shown, one) <= 0,
    );
    if (method === 'replay' && isReplayed && name !== wanted) continue;
    const steps = candidate.steps(one.revisions === 'raised' ? revisionBumpOf(outage.release) : 0);
    const misfit = misfitOf(outage, steps);
    const isBeaten = recoveries.some(({shown}) => shown.result === 'works' && byLoss(shown, one) <= 0);
    let trial: Trial | undefined = misfit === undefined ? undefined : {failure: misfit};
    if (trial === undefined && (!isLarge(outage) || !isBeaten || name === wanted)) {
      onProgress(`trying to ${printable(title)}`);
      const onStep = isLarge(outage)
        ? ({kind}: RecoveryStep) => onProgress(`  step: ${kind.replaceAll('-', ' ')}`)
        : undefined;
      trial = await tryRecovery(outage, steps, hasAuth || candidate.contents.hasAuth, onStep);
    }
    const recovered = trial !== undefined && 'contents' in trial ? trial : undefined;
    const contents =
      recovered === undefined ? candidate.contents : beforeExpiry(recovered.contents, candidate.contents);
    const shown: TriedRecovery = {
      name: printable(name),
      method,
      title: printable(title),
      database: one.database,
      keptIndex,
      revision: contents.revision,
      keepsServing,
      result: trial === undefined ? 'not-tried' : recovered === undefined ? 'fails' : 'works',
      failure: trial !== undefined && 'failure' in trial ? printable(trial.failure.replace(/ \{".*/s, '')) : undefined,
      ...lossesOf(outage, reference, candidate, contents),
    };
    recoveries.push({shown, steps, contents, databaseBytes: recovered?.databaseBytes});
  }
  return recoveries.sort(
    ({shown: a}, {shown: b}) => RESULTS.indexOf(a.result) - RESULTS.indexOf(b.result) || byLoss(a, b),
  );
}
