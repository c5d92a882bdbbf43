// server-core/server/request-ids.ts: ids for requests that go through raft, different from those of any other member or
// earlier start. etcd: idutil. Two bytes of the member's id, five of the start time in milliseconds, one for a counter,
// which overflows into the time.
import type {Id64, MemberId} from '../../base/ids.ts';
import {idFromWords, idToWords} from '../../base/ids.ts';

const WORD = 2 ** 32;
const SUFFIX_END = 2 ** 48;

export const isRequestOf = (member: MemberId, id: Id64): boolean =>
  idToWords(id).high >>> 16 === (idToWords(member).low & 0xffff);

export class RequestIds {
  /** The two bytes of the member's id, in the place that they have in the high 32 bits. */
  private readonly prefix: number;
  private suffix: number;

  constructor(member: MemberId, wallUs: number) {
    this.prefix = idToWords(member).low << 16;
    const milliseconds = Math.floor(wallUs / 1000);
    this.suffix = (milliseconds % 2 ** 40) * 256;
  }

  next(): Id64 {
    this.suffix = this.suffix + 1 === SUFFIX_END ? 0 : this.suffix + 1;
    return idFromWords(this.prefix | Math.floor(this.suffix / WORD), this.suffix | 0);
  }
}
