// base/newest-map.ts: a map that forgets its oldest key when it is full. A Map has its keys in order too, but passes all deleted ones to find the oldest.
import {Fifo} from './fifo.ts';

export class NewestMap<Key, Value> {
  private readonly values = new Map<Key, Value>();
  private readonly keys = new Fifo<Key>();
  private readonly sizeMax: number;

  constructor(sizeMax: number) {
    this.sizeMax = sizeMax;
  }

  has(key: Key): boolean {
    return this.values.has(key);
  }

  get(key: Key): Value | undefined {
    return this.values.get(key);
  }

  /** A key that is there keeps its age. */
  set(key: Key, value: Value): void {
    const {values, keys} = this;
    values.set(key, value);
    if (values.size > keys.length) keys.push(key);
    if (values.size > this.sizeMax) values.delete(keys.shift() as Key);
  }
}
