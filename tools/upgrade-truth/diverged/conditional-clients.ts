// tools/upgrade-truth/diverged/conditional-clients.ts: clients that write and delete as Kubernetes does, and note what is confirmed.
// They take turns, so the order of their writes is known.
import type {Random} from '../../../base/random.ts';
import {change} from '../build-past.ts';
import {base64, call} from '../clients.ts';
import type {RealMachine, RealMachines} from '../machines.ts';
import {writtenValue} from '../outages/writer.ts';
import {percent} from '../past.ts';
import {RealFailure} from '../waiting.ts';

export interface KeyState {
  /** Undefined: the key does not exist. No two writes have the same value. */
  readonly value: string | undefined;
  /** 0 if the key does not exist. */
  readonly modRevision: number;
}

export interface ConfirmedWrite extends KeyState {
  readonly key: string;
  readonly member: string;
  /** What its client had read. That revision was its condition. */
  readonly read: KeyState;
}

/** By key. */
export type Contents = ReadonlyMap<string, KeyState>;

interface Response {
  readonly header: {readonly revision: string};
  readonly succeeded?: boolean;
  readonly kvs?: readonly {readonly key: string; readonly value: string; readonly mod_revision: string}[];
}

export const ABSENT: KeyState = {value: undefined, modRevision: 0};
/** Keys get new names as the writes go on, and old ones are used again. */
const WRITES_PER_KEY = 3;

export const fromBase64 = (text: string): string => Buffer.from(text, 'base64').toString();

const contentsIn = ({kvs = []}: Response): Contents =>
  new Map(
    kvs.map((one) => [fromBase64(one.key), {value: fromBase64(one.value), modRevision: Number(one.mod_revision)}]),
  );

export class ConditionalClients {
  readonly confirmed: ConfirmedWrite[] = [];
  private readonly cluster: RealMachines;
  private readonly random: Random;

  constructor(cluster: RealMachines, random: Random) {
    this.cluster = cluster;
    this.random = random;
  }

  /** `count` writes in all, through one of the machines after the other. */
  async write(machines: readonly RealMachine[], count: number): Promise<void> {
    const {random, confirmed} = this;
    for (let done = 0; done < count && machines.length > 0; done += machines.length)
      for (const machine of random.shuffle([...machines])) {
        const key = `/registry/pods/${random.below(1 + Math.ceil(confirmed.length / WRITES_PER_KEY))}`;
        await this.change(machine, key, percent(random, 30));
      }
  }

  /** As with a lock. Conditional writes that a member repeats change only a key that was created and deleted. */
  async createAndDelete(machine: RealMachine): Promise<void> {
    const key = `/registry/leases/${this.confirmed.length}`;
    for (const deletes of [false, true]) await this.change(machine, key, deletes);
  }

  /** At the revision of this member, which another may not have reached. */
  async compact(machine: RealMachine): Promise<void> {
    const {revision} = (await this.range(machine, {key: base64('/')})).header;
    await change(this.cluster, machine, 'kv/compaction', {revision, physical: true}, /has been compacted/);
  }

  async contentsOf(machine: RealMachine, hasQuorum = true): Promise<Contents> {
    return contentsIn(await this.range(machine, {key: base64('/'), range_end: base64('0'), serializable: !hasQuorum}));
  }

  private range(machine: RealMachine, request: object): Promise<Response> {
    return this.cluster.until('a read', () => call<Response>(this.cluster, machine, 'kv/range', request));
  }

  private async stateOf(machine: RealMachine, key: string): Promise<KeyState> {
    return contentsIn(await this.range(machine, {key: base64(key)})).get(key) ?? ABSENT;
  }

  private async change(machine: RealMachine, key: string, deletes: boolean): Promise<void> {
    const {cluster, confirmed} = this;
    const read = await this.stateOf(machine, key);
    const value = deletes && read !== ABSENT ? undefined : writtenValue(confirmed.length + 1);
    const target = {key: base64(key)};
    const request = {
      compare: [{...target, target: 'MOD', result: 'EQUAL', mod_revision: read.modRevision}],
      success: [
        value === undefined ? {request_delete_range: target} : {request_put: {...target, value: base64(value)}},
      ],
      failure: [{request_range: target}],
    };
    const {succeeded, header} = await cluster.until('a write', () =>
      call<Response>(cluster, machine, 'kv/txn', request),
    );
    const intended = value === undefined ? ABSENT : {value, modRevision: Number(header.revision)};
    // An attempt that got no response can have succeeded. Then a read confirms it.
    const state = succeeded === true ? intended : await this.stateOf(machine, key);
    if (state.value !== value) throw new RealFailure('data', `${machine.name} rejects the only write to ${key}`);
    confirmed.push({key, member: machine.name, read, ...state});
  }
}
