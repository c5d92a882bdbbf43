// commands/serve/session/kept-inputs.ts: counts the inputs of a served run whose history the judge cannot forget. The served
// cluster and its judge count alike, so the user learns of the limit at the moment at which the checks will end.
import {LIMITS, limitText} from '../../../base/limits.ts';
import type {Input} from '../../../library/journal/inputs.ts';
import type {JournalHead} from '../../../library/journal/journal-file.ts';

export class KeptInputs {
  /** Why the checks end; undefined: there is room. */
  excess: string | undefined;
  private readonly isObserved: boolean;
  private readonly countMax: number;
  /** Why operations on keys stay in memory too; undefined: they do not. */
  private keepsAll: string | undefined;
  private count = 0;
  private callCount = 0;
  private sizeBytes = 0;

  constructor(
    {served, overrides}: Pick<JournalHead, 'served' | 'overrides'>,
    countMax: number = LIMITS.servedInputs.value,
  ) {
    this.isObserved = served.isObserved;
    this.countMax = countMax;
    this.keepsAll = overrides === undefined ? undefined : 'on binaries';
  }

  add(given: Input): void {
    if (given.do === 'new-lineage') this.keepsAll ??= 'after a restore';
    if (given.do !== 'outside' || !this.isObserved || this.excess !== undefined) return;
    const {input} = given;
    if (this.keepsAll !== undefined) {
      this.count++;
      this.sizeBytes += 'data' in input ? input.data.length : 0;
    }
    const isOnKeys =
      input.t === 'call' ? input.method.includes('.KV/') : input.t === 'http' && input.path.includes('/kv/');
    if ((input.t === 'call' || input.t === 'http') && !isOnKeys) this.callCount++;
    const limit = this.exceeded();
    this.excess = limit && `it has more than the limit of ${limit}`;
  }

  private exceeded(): string | undefined {
    if (this.count > this.countMax) return `${limitText('servedInputs')} inputs ${this.keepsAll}`;
    if (this.sizeBytes > LIMITS.servedBytes.value) return `${limitText('servedBytes')} of inputs ${this.keepsAll}`;
    return this.callCount > LIMITS.servedCalls.value
      ? `${limitText('servedCalls')} calls outside the KV service`
      : undefined;
  }
}
