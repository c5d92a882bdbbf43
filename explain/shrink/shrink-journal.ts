// explain/shrink/shrink-journal.ts: removes inputs of a recorded case as long as the general checks still report the same failure.
// Guarantee: the result fails in the same way. It is the smallest journal that was tried, not the smallest possible one.

import {assert} from '../../base/assert.ts';
import {partsByHalves} from '../../base/halves.ts';
import {InputError} from '../../base/input-error.ts';
import type {OutsideInput} from '../../cluster/clients/outside/inputs.ts';
import type {SimulatedOptions} from '../../cluster/engines/model/simulated-options.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import type {Input, JournalEntry} from '../../library/journal/inputs.ts';
import type {JudgedJournal, KeptEntry} from '../../library/journal/judge-journal.ts';
import {ANY_EVENT, RecordedAnswers} from '../../library/journal/judge-journal.ts';
import type {Budget} from '../repeat/budget.ts';
import {runJournal} from '../repeat/experiments.ts';

/** What inputs number, each kind from 0. */
type Counted = 'client' | 'watch' | 'stream' | 'keepAlive' | 'traffic' | 'snapshot' | 'copy' | 'fault';

/** Inputs that make something with a number. */
const MAKERS: Partial<Record<Input['do'], Counted>> = {
  'open-client': 'client',
  watch: 'watch',
  'open-stream': 'stream',
  'keep-alive': 'keepAlive',
  'start-traffic': 'traffic',
  'save-snapshot': 'snapshot',
  'load-snapshot': 'snapshot',
  'copy-data': 'copy',
  backup: 'copy',
  'begin-fault': 'fault',
};

/** What ends something. It stays as long as that does, because the case ends all of it. */
export const ENDINGS: readonly Input['do'][] = [
  'end-fault',
  'set-traffic',
  'cancel-watch',
  'cancel-stream',
  'cancel-keep-alive',
  'probe',
];

/** The fields that name such a number, by input. */
const USES: Partial<Record<Input['do'], readonly (readonly [field: string, of: Counted])[]>> = {
  'signal-client': [['client', 'client']],
  call: [['client', 'client']],
  watch: [['client', 'client']],
  'request-progress': [['client', 'client']],
  'watch-stream': [['client', 'client']],
  'keep-alive': [['client', 'client']],
  'keep-alive-once': [['client', 'client']],
  'set-endpoints': [['client', 'client']],
  'open-stream': [['client', 'client']],
  'send-on-stream': [['id', 'stream']],
  'cancel-stream': [['id', 'stream']],
  recipe: [['client', 'client']],
  'cancel-watch': [['id', 'watch']],
  'cancel-keep-alive': [['id', 'keepAlive']],
  'set-traffic': [['id', 'traffic']],
  restore: [['snapshot', 'snapshot']],
  'put-data': [['copy', 'copy']],
  'end-fault': [['id', 'fault']],
};

/** The entries at these places. Inputs that use something whose maker was removed are removed too, and the rest gets new numbers. */
export function keepEntries(entries: readonly JournalEntry[], places: ReadonlySet<number>): KeptEntry[] {
  const numbers: Record<Counted, Map<number, number>> = {
    client: new Map(),
    watch: new Map(),
    stream: new Map(),
    keepAlive: new Map(),
    traffic: new Map(),
    snapshot: new Map(),
    copy: new Map(),
    fault: new Map(),
  };
  const counts: Record<Counted, number> = {
    client: 0,
    watch: 0,
    stream: 0,
    keepAlive: 0,
    traffic: 0,
    snapshot: 0,
    copy: 0,
    fault: 0,
  };
  const kept: KeptEntry[] = [];
  const begun = new Set<string>();
  for (const [place, {event, atUs, input}] of entries.entries()) {
    const made = MAKERS[input.do];
    const old = made === undefined ? 0 : counts[made]++;
    if (!places.has(place) || (input.do === 'outside' && !hasBeginning(input.input, begun))) continue;
    const renamed: Record<string, unknown> = {...input};
    const isWhole = (USES[input.do] ?? []).every(([field, of]) => {
      renamed[field] = numbers[of].get(Number(renamed[field]));
      return renamed[field] !== undefined;
    });
    if (!isWhole) continue;
    if (made !== undefined) numbers[made].set(old, numbers[made].size);
    const isExact = kept.length === place;
    kept.push({event: isExact ? event : ANY_EVENT, atUs, input: renamed as Input, place});
  }
  return kept;
}

/** Inputs of a real client that others continue. */
const BEGINNINGS: readonly OutsideInput['t'][] = ['connect', 'call', 'open', 'http'];

/** Are the connection and the call of this input among those that have `begun`? Adds what it begins. */
function hasBeginning(input: OutsideInput, begun: Set<string>): boolean {
  const name = 'id' in input ? `${input.c} ${input.id}` : `${input.c}`;
  if (!BEGINNINGS.includes(input.t)) return begun.has(name);
  if (input.t !== 'connect' && !begun.has(`${input.c}`)) return false;
  begun.add(name);
  return true;
}

export interface CaseShrinkLimits {
  readonly triesMax: number;
  readonly budget: Budget;
  /** The known bugs that are the cause: a smaller journal must not fail without them. */
  readonly causes?: readonly string[];
  /** Called before each try. */
  readonly onTry?: (tries: number) => void;
}

export interface ShrunkJournal {
  readonly entries: readonly KeptEntry[];
  /** The failure that stayed. */
  readonly finding: Finding;
  /** The run of these entries. */
  readonly judged: JudgedJournal;
  /** What the recorded run got. */
  readonly answers: RecordedAnswers;
  readonly tries: number;
  /** A limit ended the search. */
  readonly isEarly: boolean;
}

/** Removes as much as possible. Throws InputError if the general checks find nothing in the whole journal. */
export async function shrinkJournal(
  options: SimulatedOptions,
  {entries, endUs}: {readonly entries: readonly JournalEntry[]; readonly endUs: number},
  {triesMax, budget, causes = [], onTry}: CaseShrinkLimits,
): Promise<ShrunkJournal> {
  let best: readonly KeptEntry[] = keepEntries(entries, new Set(entries.keys()));
  const answers = new RecordedAnswers();
  let judged = await runJournal(options, {entries: best, endUs}, answers);
  const finding = judged.findings.find(({kind}) => kind === 'violation');
  if (finding === undefined) {
    throw new InputError(
      'the general checks find nothing in this run, so it failed because of an expectation in the code of its case; ' +
        'a record does not have that code: shrink the case by hand, or let `explain` run it with fewer steps',
    );
  }
  const wanted = signatureOf(finding);
  let tries = 1;
  let isEarly = false;
  const failedRun = async (
    candidate: readonly KeptEntry[],
    fixes: readonly string[],
  ): Promise<JudgedJournal | undefined> => {
    if (tries >= triesMax || budget.isSpent) isEarly = true;
    if (isEarly) return undefined;
    tries++;
    onTry?.(tries);
    try {
      const again = await runJournal({...options, fixes}, {entries: candidate, endUs}, new RecordedAnswers(answers));
      const failure = again.findings.find(({kind}) => kind === 'error');
      assert(failure === undefined, 'the simulator failed in a smaller run', failure);
      return again.findings.some((one) => signatureOf(one) === wanted) ? again : undefined;
    } catch (error) {
      // An input without what it needs, such as a second start of a running process.
      if (error instanceof InputError) return undefined;
      throw error;
    }
  };
  const isSmaller = async (candidate: readonly KeptEntry[]): Promise<boolean> => {
    const again = candidate.length < best.length ? await failedRun(candidate, []) : undefined;
    if (again === undefined || (causes.length > 0 && (await failedRun(candidate, causes)) !== undefined)) return false;
    // The limit can have prevented the run without the cause.
    if (isEarly) return false;
    [best, judged] = [candidate, again];
    return true;
  };
  // Faults and steps first: a reader needs more time for them than for one more write.
  for (const isRemovable of [isStep, () => true]) {
    const left = () => best.filter((entry) => isRemovable(entry.input) && !isNeeded(entry));
    const remove = (part: readonly KeptEntry[]) => {
      const removed = new Set(part);
      return isSmaller(
        keepEntries(entries, new Set(best.filter((entry) => !removed.has(entry)).map(({place}) => place))),
      );
    };
    for (const {start, end} of partsByHalves(() => left().length, {isOver: () => isEarly}))
      await remove(left().slice(start, end));
  }
  const last = judged.findings.find((one) => signatureOf(one) === wanted) ?? finding;
  return {entries: best, judged, finding: last, answers, tries, isEarly};
}

/** Ends and initial members: a cluster of which one member never starts is no simpler. */
const isNeeded = ({atUs, input}: JournalEntry): boolean =>
  ENDINGS.includes(input.do) ||
  (input.do === 'start' && atUs === 0) ||
  // The URLs of a served member decide its id.
  (input.do === 'add-machine' && input.addresses !== undefined) ||
  input.do === 'open-gate' ||
  input.do === 'start-intermediary' ||
  // Without one of its programs, another one would fail for a new reason.
  input.do === 'start-program' ||
  (input.do === 'signal-program' && input.signal === 'SIGCONT') ||
  (input.do === 'outside' && !BEGINNINGS.includes(input.input.t) && input.input.t !== 'message');

/** Anything but reads and writes of clients. */
function isStep(input: Input): boolean {
  if (input.do === 'outside') return input.input.t === 'connect';
  return input.do !== 'call' || !input.method.startsWith('/etcdserverpb.KV/');
}
