// commands/fidelity/compare/run.ts: the state of one comparison: both clusters, the facts about each, open streams and calls, and
// the findings.

import {type Bindings, emptyBindings, type Shared} from '../../../cluster/protocol/generator/bindings.ts';
import type {SingleOp, V2Op} from '../../../cluster/protocol/generator/call-sequence.ts';
import type {Codec, Rpc} from '../../../cluster/protocol/generator/codec.ts';
import {DEFAULTS, type Setting} from '../../../cluster/protocol/generator/settings.ts';
import type {HttpExchange} from '../../../cluster/protocol/wire/http-exchange.ts';
import type {ComparedCluster} from '../wire/compared-cluster.ts';
import type {PendingCall, WireStream} from '../wire/wire-calls.ts';
import type {MadeOp} from './as-case.ts';
import type {Difference} from './difference.ts';
import type {LogEntry} from './stream-log.ts';

/** Points in a run from which some operations must keep a distance: see settle-waits.ts. */
export type Mark =
  | 'watch in the past'
  | 'large value'
  | 'large past'
  | 'compaction'
  | 'write'
  | 'start'
  | 'operation'
  | 'v2 watch cancelled'
  | `added ${string}`;

/** When something last happened, on the clock of each cluster. */
export type Quiet = Map<Mark, readonly [number, number]>;

/** A cluster and the facts about it. */
export interface Side {
  readonly world: ComparedCluster;
  readonly bindings: Bindings;
}
export type Sides = readonly [Side, Side];

/** A stream in both clusters. */
export interface StreamPair {
  readonly rpc: Rpc;
  /** The member where it was opened; later messages go there, whatever member they name. */
  readonly member: number;
  readonly ends: readonly [StreamEnd, StreamEnd];
  /** Closed by us: later messages are not compared. */
  closed: boolean;
  hasDifference: boolean;
}
export interface StreamEnd {
  readonly stream: WireStream;
  taken: number;
  readonly sequences: Map<string, LogEntry[]>;
  readonly compared: Map<string, number>;
}

export interface PendingPair {
  readonly op: SingleOp & {readonly op: 'begin'};
  readonly rpc: Rpc;
  readonly calls: readonly [PendingCall, PendingCall];
  readonly index: number;
}

/** A response of the v2 API that is still open: a watch. */
export interface ExchangePair {
  readonly op: V2Op;
  readonly ends: readonly [HttpExchange, HttpExchange];
  /** Lines of the body that were compared. */
  compared: number;
}

/** The cluster that has delivered less, and how to report it if nothing follows. */
export interface Short {
  readonly side: 0 | 1;
  readonly report: () => void;
}

/** A running comparison. */
export interface Run {
  readonly codec: Codec;
  readonly setting: Setting;
  readonly sides: Sides;
  readonly shared: Shared;
  readonly streams: Map<string, StreamPair>;
  readonly pendings: Map<number, PendingPair>;
  readonly exchanges: Map<number, ExchangePair>;
  readonly quiet: Quiet;
  /** The first difference of each kind. */
  readonly differences: Difference[];
  /** Operations with different responses, by row of the table. */
  readonly different: Map<string, number>;
  /** Operations executed in both clusters. */
  done: number;
  /** Operations that were not applicable: a slot is busy or empty, or EXCLUSIONS excludes the wait. */
  idle: number;
  /** Calls by row of the table. */
  readonly calls: Map<string, number>;
  /** Members that might not have applied yet what another member returned. */
  readonly behind: Set<number>;
  readonly differencesMax: number;
  /** Calls without a response in one cluster. */
  silences: number;
  /** What the first cluster got, for a short sequence that is written as a case. */
  readonly made: MadeOp[] | undefined;
}

export interface RunOptions {
  /** The run ends after this number of different kinds. */
  readonly differencesMax: number;
  /** Keep every operation. */
  readonly isKept?: boolean;
  /** How the members were started. */
  readonly setting?: Setting;
}

export function startRun(
  codec: Codec,
  worlds: readonly [ComparedCluster, ComparedCluster],
  {differencesMax, isKept = false, setting = DEFAULTS}: RunOptions,
): Run {
  return {
    codec,
    setting,
    sides: [
      {world: worlds[0], bindings: emptyBindings()},
      {world: worlds[1], bindings: emptyBindings()},
    ],
    shared: {headRevision: 1, compactedRevision: 0, authEnabled: false, v2Index: 0},
    exchanges: new Map(),
    streams: new Map(),
    pendings: new Map(),
    quiet: new Map([['start', [0, 0]]]),
    differences: [],
    different: new Map(),
    done: 0,
    idle: 0,
    calls: new Map(),
    behind: new Set(),
    differencesMax,
    silences: 0,
    made: isKept ? [] : undefined,
  };
}

/** Runs an action in both clusters at the same time. */
export async function bothSides<T>(run: Run, act: (side: Side) => Promise<T>): Promise<[T, T]> {
  return Promise.all([act(run.sides[0]), act(run.sides[1])]);
}
