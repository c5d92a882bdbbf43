// reports/run/page-steps.ts: messages between members and the logs of the members, packed for the page of a run. A record has neither: they come from a
// replay. 60,000 messages take about 600 KB.
import {WireReader, WireWriter} from '../../base/wire.ts';
import {lines, pack, packLines, unpack} from './packing.ts';
import type {MessagePeriod} from './view-types.ts';

/** A message between members, by name. */
export interface MemberMessage {
  readonly from: string;
  readonly to: string;
  readonly sentUs: number;
  /** Absent: it did not arrive. */
  readonly receivedUs?: number | undefined;
  readonly text: string;
}

/** The log of a member from that time on. */
export interface LogState {
  readonly member: string;
  readonly atUs: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
}

/** Both in order of time. */
export interface RecordedSteps {
  readonly messages: readonly MemberMessage[];
  readonly states: readonly LogState[];
}

export interface PackedSteps {
  readonly period: MessagePeriod;
  readonly stateCount: number;
  readonly columns: string;
  readonly texts: string;
}

/** Messages as the page draws them. Members are positions in the record's list. */
export interface MessageColumns {
  readonly count: number;
  readonly from: ArrayLike<number>;
  readonly to: ArrayLike<number>;
  readonly sentUs: ArrayLike<number>;
  /** -1: it did not arrive. */
  readonly receivedUs: ArrayLike<number>;
  readonly textOf: (message: number) => string;
}

export interface UnpackedSteps {
  readonly messages: MessageColumns;
  readonly states: readonly (Omit<LogState, 'member'> & {readonly member: number})[];
}

/** Undefined: there are no messages, as in a cluster with one member. */
export function packSteps({messages, states}: RecordedSteps, members: readonly string[]): PackedSteps | undefined {
  const known = messages.filter(({from, to}) => members.includes(from) && members.includes(to));
  const [first] = known;
  if (first === undefined) return undefined;
  const out = new WireWriter();
  let beforeUs = 0;
  for (const {from, to, sentUs, receivedUs} of known) {
    out.varint(members.indexOf(from));
    out.varint(members.indexOf(to));
    out.varint(sentUs - beforeUs);
    out.varint(receivedUs === undefined ? 0 : 1 + receivedUs - sentUs);
    beforeUs = sentUs;
  }
  const own = states.filter(({member}) => members.includes(member));
  beforeUs = 0;
  for (const {member, atUs, commitIndex, appliedIndex, lastIndex} of own) {
    for (const value of [members.indexOf(member), atUs - beforeUs, commitIndex, appliedIndex, lastIndex])
      out.varint(value);
    beforeUs = atUs;
  }
  return {
    period: {fromUs: first.sentUs, toUs: known.at(-1)?.sentUs ?? first.sentUs, count: known.length},
    stateCount: own.length,
    columns: pack(out.finish()),
    texts: packLines(known.map(({text}) => text)),
  };
}

export function unpackSteps({period: {count}, stateCount, columns, texts}: PackedSteps): UnpackedSteps {
  const reader = new WireReader(unpack(columns));
  const [from, to] = [new Uint8Array(count), new Uint8Array(count)];
  const [sentUs, receivedUs] = [new Float64Array(count), new Float64Array(count)];
  let us = 0;
  for (let i = 0; i < count; i++) {
    from[i] = reader.varint();
    to[i] = reader.varint();
    us += reader.varint();
    sentUs[i] = us;
    const took = reader.varint();
    receivedUs[i] = took === 0 ? -1 : us + took - 1;
  }
  us = 0;
  const states = Array.from({length: stateCount}, () => {
    const member = reader.varint();
    us += reader.varint();
    const [commitIndex, appliedIndex, lastIndex] = [reader.varint(), reader.varint(), reader.varint()] as const;
    return {member, atUs: us, commitIndex, appliedIndex, lastIndex};
  });
  return {messages: {count, from, to, sentUs, receivedUs, textOf: lines(texts, count)}, states};
}
