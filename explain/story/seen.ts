// explain/story/seen.ts: what the events of a failure are taken from, and words that several kinds of them share.
import {describeBytes} from '../../base/byte-string.ts';
import type {StepRecording} from '../../cluster/evidence/step-recording.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {KvRequest} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';

/** Padding that the traffic adds to values. */
const PADDING = /\.{4,}$/;

export interface Seen {
  readonly record: RunRecord;
  readonly steps: Pick<
    StepRecording,
    'messages' | 'states' | 'parts' | 'calls' | 'changes' | 'outside' | 'activities' | 'nameOf'
  >;
  readonly finding: Finding;
  /** The known bugs that are its cause. */
  readonly bugIds?: readonly string[];
  /** The times of the requests with which etcdsim has only waited or looked. */
  readonly asideUs?: ReadonlySet<number> | undefined;
  /** See sentRequests(). */
  readonly sent?: ReadonlyMap<number, KvRequest> | undefined;
}

/** A value without the padding that the traffic adds. */
export const shortValue = (value: string): string => describeBytes(value.replace(PADDING, '')).slice(0, 40);

/** A message without the padding of the values in it. */
export const withoutPadding = (text: string): string => text.replaceAll(/\.{4,}…?/g, '');

/** The name of a client in texts and lanes. */
export const clientName = (client: number): string => `client ${client}`;

/** Until then, something can have caused the failure. A lost write is found at its own time, and lost later. */
export const endOf = ({record: {statistics}, finding: {check, atUs}}: Pick<Seen, 'record' | 'finding'>): number =>
  check === 'durability' ? statistics.simulatedUs : (atUs ?? statistics.simulatedUs);
