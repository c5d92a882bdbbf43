// library/journal/judge-journal.ts: runs the inputs of a recorded case again and judges what happens, without the user's code. Up to the first
// removed input the run is the recorded one, event by event; after it, inputs come at their times.

import {InputError} from '../../base/input-error.ts';
import type {Judgement} from '../../cluster/control/end/judge.ts';
import {Exits} from '../../cluster/control/members/exits.ts';
import type {SimulatedOptions} from '../../cluster/engines/model/simulated-options.ts';
import type {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import {CaseEnd} from '../run/judge-case.ts';
import {mapStrings} from '../run/text.ts';
import {Turns} from '../run/turns.ts';
import type {Input, JournalEntry} from './inputs.ts';
import {ignoreRejections, JournalPlayer} from './replay.ts';

/** In place of the number of events before an input: an earlier input was removed, so only its time is known. */
export const ANY_EVENT = -1;

/** Without the removed inputs, the cluster may be ready a little later. */
const SLACK_US = 30_000;
/** A member may exit a little later than in the recorded run. */
const END_SLACK_US = 2_000_000;
const STOP_US_MAX = 15_000_000;
const CHANGE_US_MAX = 15_000_000;
const EVENTS_AT_ONCE = 20;

/** An input of the record, and its place there. */
export interface KeptEntry extends JournalEntry {
  readonly place: number;
}

export interface RecordedInputs {
  readonly entries: readonly KeptEntry[];
  /** When the case ended: a member may have exited after the last input. */
  readonly endUs: number;
  /** The next input waits for an answer that has an id. With another seed, the cluster may be ready much later. */
  readonly awaitsIds?: boolean;
}

/** What happened when the inputs were run again. */
export interface JudgedJournal extends Judgement {
  readonly port: SimulatedCluster;
  /** The inputs at the moments at which they came this time: enough to replay this run. */
  readonly journal: readonly JournalEntry[];
}

/** Runs the inputs and judges what happens. Throws InputError for an input that makes no sense without the removed ones. */
export async function judgeJournal(
  options: SimulatedOptions,
  {entries, endUs, awaitsIds = false}: RecordedInputs,
  record: RecordedAnswers,
): Promise<JudgedJournal> {
  const player = new JournalPlayer(options);
  const {port, driver} = player;
  const exits = new Exits(port);
  const {kernel} = port.sim;
  const inputs = entries.filter(({input}) => input.do !== 'probe');
  const end = new CaseEnd(driver, exits, {
    hasHistory: options.isObserved !== false,
    calm: () => {
      for (const id of driver.faults.ids) driver.perform({do: 'end-fault', id});
    },
    ...(inputs.length < entries.length ? {} : {endsBroken: 'the recorded run did not demand progress'}),
  });
  for (const entry of inputs) {
    const {event, atUs} = entry;
    player.reach(event === ANY_EVENT ? afterEventsAt(atUs > 0 ? atUs + SLACK_US : atUs) : entry);
    const input = await record.inThisRun(entry);
    if (event === ANY_EVENT && input.do === 'start') awaitEnd(port, input.member);
    checkFits(port, input);
    const result: unknown = driver.perform(input);
    record.learn(entry, result);
    ignoreRejections(result);
    const isAwaited = input.do === 'change-member' || (awaitsIds && ownerOf(entry) !== undefined);
    if (event === ANY_EVENT && isAwaited) await untilSettled(port, result as Promise<void>);
  }
  const lastUs = Math.max(endUs, kernel.nowUs) + END_SLACK_US;
  while ((kernel.nextTimeUs() ?? Number.POSITIVE_INFINITY) <= lastUs) kernel.step();
  const judged = await end.judge(new SteppedTime(port));
  return {...judged, port, journal: driver.journal};
}

const afterEventsAt = (atUs: number): Omit<JournalEntry, 'input'> => ({event: Number.POSITIVE_INFINITY, atUs});

/** Inputs that start a process on the machine of a member, or replace its files. */
const NEED_IDLE_MACHINE: readonly Input['do'][] = ['start', 'restore', 'migrate', 'put-data', 'damage-value'];

function checkFits(port: SimulatedCluster, input: Input): void {
  if (NEED_IDLE_MACHINE.includes(input.do) && 'member' in input && isUp(port, input.member))
    throw new InputError(`${input.do}: ${input.member} is running`);
}

const isUp = (port: SimulatedCluster, member: string): boolean =>
  ['starting', 'serving'].includes(port.stateOf(member).kind);

/** A change of the member list is repeated until the cluster is ready for it, and the next input of the case came after it. */
async function untilSettled({sim: {kernel}}: SimulatedCluster, change: Promise<void>): Promise<void> {
  const endUs = kernel.nowUs + CHANGE_US_MAX;
  let isSettled = false;
  const settle = (): void => {
    isSettled = true;
  };
  change.then(settle, settle);
  for (let goesOn = true; goesOn && !isSettled && kernel.nowUs < endUs;) {
    for (let i = 0; i < EVENTS_AT_ONCE; i++) goesOn = kernel.step();
    await answersArrive();
  }
}

/** Lets the promises of answers settle. */
const answersArrive = (): Promise<void> => new Promise((done) => setImmediate(done));

/**
 * The ids that the cluster chose in the recorded run. They depend on the moment, so a request that names one must name its successor.
 * etcd: membership.computeMemberId, LeaseGrant.
 */
export class RecordedAnswers {
  /** Of the recorded run: the answer that has each id. */
  private readonly recorded: ReadonlyMap<string, string>;
  private readonly drawn = new Map<string, string>();

  constructor(whole?: Pick<RecordedAnswers, 'owners'>) {
    this.recorded = whole?.owners ?? new Map();
  }

  /** The answer that has each id of this run, such as `lease12.id` for input 12. */
  get owners(): ReadonlyMap<string, string> {
    return new Map([...this.drawn].map(([owner, id]) => [id, owner]));
  }

  learn(entry: KeptEntry, result: unknown): void {
    const owner = ownerOf(entry);
    if (owner === undefined || !(result instanceof Promise)) return;
    result.then(
      (answer: AnswerWithId) => {
        this.drawn.set(owner, idIn(answer));
      },
      () => undefined, // no id
    );
  }

  async inThisRun({input}: KeptEntry): Promise<Input> {
    if (input.do !== 'call' || this.recorded.size === 0) return input;
    // The answers so far reach learn() first.
    await answersArrive();
    const request = mapStrings(input.request, (text) => {
      const owner = this.recorded.get(text);
      return owner === undefined ? text : (this.drawn.get(owner) ?? text);
    });
    return {...input, request};
  }
}

/** The answer that has each id of a recorded run, from its calls. A call is logged shortly after its input. */
export function ownersIn(entries: readonly KeptEntry[], calls: readonly LoggedCall[]): ReadonlyMap<string, string> {
  const owners = new Map<string, string>();
  const left = new Set(calls);
  for (const entry of entries) {
    const {input, atUs} = entry;
    const owner = ownerOf(entry);
    if (owner === undefined || input.do !== 'call') continue;
    const call = [...left].find(({method, callUs}) => input.method.endsWith(`.${method}`) && callUs >= atUs);
    if (call === undefined) continue;
    left.delete(call);
    if (call.outcome.kind === 'ok') owners.set(idIn(call.outcome.response), owner);
  }
  return owners;
}

interface AnswerWithId {
  readonly id?: string;
  readonly member?: {readonly id: string};
}

const idIn = (answer: AnswerWithId): string => answer.member?.id ?? answer.id ?? '';

/** The part of the answer to this call that is an id of the cluster's choice; undefined: none. */
function ownerOf({input, place}: KeptEntry): string | undefined {
  if (input.do !== 'call') return undefined;
  if (input.method === '/etcdserverpb.Lease/LeaseGrant') return `lease${place}.id`;
  return input.method === '/etcdserverpb.Cluster/MemberAdd' ? `member${place}.member.id` : undefined;
}

/** The case had waited until the process before this one had stopped, which may take another time now. */
function awaitEnd(port: SimulatedCluster, member: string): void {
  const {kernel} = port.sim;
  const endUs = kernel.nowUs + STOP_US_MAX;
  while (isUp(port, member) && kernel.nowUs < endUs) if (!kernel.step()) return;
}

/** The time of the judge: it runs the simulation itself while it waits. */
export class SteppedTime extends Turns {
  private readonly port: SimulatedCluster;

  constructor(port: SimulatedCluster) {
    super(port.sim.kernel, Number.POSITIVE_INFINITY, true);
    this.port = port;
  }

  override async until(holds: () => boolean, us: number): Promise<boolean> {
    const {kernel} = this.port.sim;
    const endUs = kernel.nowUs + us;
    while (!holds()) {
      if ((kernel.nextTimeUs() ?? endUs) < endUs && kernel.step()) continue;
      kernel.advanceTo(endUs);
      return false;
    }
    return true;
  }

  override async sleep(us: number): Promise<void> {
    await this.until(() => false, us);
  }
}
