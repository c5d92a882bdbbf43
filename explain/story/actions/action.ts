// explain/story/actions/action.ts: one line of the list of actions, before the list is put in order and shortened.

export interface ListedAction {
  readonly atUs: number;
  /** When its response came, if it has one. */
  readonly endUs?: number | undefined;
  /** `remark`: nobody does it, but a reader must know, as who the leader is. */
  readonly kind: 'request' | 'fault' | 'step' | 'remark';
  readonly text: string;
  /** The plan makes it again and again, and the list has it only once. */
  readonly isRepeated?: boolean;
  /** Of a request: `KV/Put`. */
  readonly rpc?: string;
  /** Of a request: what came back, in a few words and in full. */
  readonly result?: {readonly short: string; readonly full: string} | undefined;
}

/** `1.5 s`, `20 ms` */
export const durationText = (us: number): string =>
  us < 1_000_000 ? `${Number((us / 1_000).toFixed(1))} ms` : `${Number((us / 1_000_000).toFixed(1))} s`;
