// cluster/protocol/generator/from-schema.ts: requests that follow only from the .proto files: every RPC, and every field with the
// boundary values of its type. A field whose name says what it means mostly gets a value that other requests use too.
import * as fc from 'fast-check';
import {
  compact,
  type Features,
  key,
  lease,
  memberOf,
  odds,
  one,
  rangeEnd,
  reference,
  revision,
  slot,
  value,
} from './arbitraries.ts';
import type {Codec, FieldShape, Plain, Rpc} from './codec.ts';

/** Transactions contain transactions. */
const DEPTH_MAX = 4;
const LIST_LENGTH_MAX = 3;

const TEXTS = ['', '\0', ' ', 'x'.repeat(256)];
const BOUNDARIES: Readonly<Record<Exclude<FieldShape['kind'], 'enum' | 'message'>, readonly Plain[]>> = {
  bool: [true],
  bytes: [...TEXTS, '\xff'],
  string: [...TEXTS, 'Ä'],
  int64: [0, 1, -1, 2_147_483_648, '9007199254740993', '9223372036854775807', '-9223372036854775808'],
  uint64: [0, 1, '9223372036854775808', '18446744073709551615'],
  uint32: [0, 1, 4_294_967_295],
};

export interface SchemaOptions {
  readonly codec: Codec;
  readonly features: Features;
  /** Enums also get a number that has no name, as from a client of a later release. */
  readonly hasUnnamedValues: boolean;
}

/** Usual values, by `Message.field kind` or `field kind`. The first pattern that matches counts. */
const usualValues = (features: Features): readonly (readonly [RegExp, fc.Arbitrary<Plain>])[] => [
  [/^UnlockRequest\.key /, slot(4).map((index) => reference({$: 'lock', slot: index}))],
  [/^LeaseGrantRequest\.ID /, one<Plain>(100, 101, 102)],
  [/\.key bytes$/, key],
  [/\.range_end /, rangeEnd],
  [/\.value bytes$/, value],
  [/\.name bytes$/, one<Plain>('e0', 'e1', 'l0')],
  [/\.(lease|ID) int64$/, lease],
  [/(revision|\.rev) int64$/, revision],
  [/\.TTL /, one<Plain>(1, 2, 600)],
  [/\.(limit|version|watch_id) int64$/, one<Plain>(1, 2, 3)],
  [
    /ID uint64$/,
    odds<Plain>(
      [3, memberOf(features).map((index) => reference({$: 'member', index}))],
      [2, one(reference({$: 'added', slot: 0}))],
    ),
  ],
  [/\.peerURLs /, one<Plain>('http://127.0.0.1:7', 'http://127.0.0.1:9')],
  [/^AuthRole\w+\.name |\.role /, one<Plain>('r0', 'r1', 'r2')],
  [/\.(name|user) string$/, one<Plain>('alice', 'bob', 'carol')],
  [/\.password /, one<Plain>('pw', 'pw2')],
  [/^DowngradeRequest\.version /, one<Plain>('3.4', '3.5', '3.6', '3.7.0')],
];

class SchemaArbitraries {
  private readonly options: SchemaOptions;
  private readonly usual: ReturnType<typeof usualValues>;
  private readonly messages = new Map<string, fc.Arbitrary<Plain>>();

  constructor(options: SchemaOptions) {
    this.options = options;
    this.usual = usualValues(options.features);
  }

  message(type: string, depth: number): fc.Arbitrary<Plain> {
    const name = `${type} ${depth}`;
    return this.messages.getOrInsertComputed(name, () => this.makeMessage(type, depth));
  }

  private makeMessage(type: string, depth: number): fc.Arbitrary<Plain> {
    const fields = [...this.options.codec.fieldsOf(type)].filter(
      ([, {kind}]) => kind !== 'message' || depth < DEPTH_MAX,
    );
    const absent = fc.constant<Plain | undefined>(undefined);
    // With many fields, a request that has half of them is nearly always rejected or selects nothing.
    const absentWeight = Math.ceil(fields.length / 2);
    const parts = new Map<string, fc.Arbitrary<Plain>[]>();
    for (const [name, field] of fields) {
      const isCentral = field.oneof !== undefined || name === 'key' || fields.length <= 3;
      const drawn = odds(
        [isCentral ? 8 * absentWeight : 2, this.field(type, name, field, depth)],
        [absentWeight, absent],
      );
      const group = field.oneof ?? name;
      parts.set(group, [...(parts.get(group) ?? []), drawn.map((item) => compact({[name]: item}))]);
    }
    return fc
      .tuple(...[...parts.values()].map((choices) => fc.oneof(...choices)))
      .map((all) => Object.assign({}, ...all));
  }

  private field(type: string, name: string, field: FieldShape, depth: number): fc.Arbitrary<Plain> {
    const item = this.item(`${type}.${name} ${field.kind}`, field, depth);
    return field.isRepeated ? fc.array(item, {maxLength: LIST_LENGTH_MAX}) : item;
  }

  private item(place: string, {kind, message = '', values}: FieldShape, depth: number): fc.Arbitrary<Plain> {
    if (kind === 'enum') return one<Plain>(...values, ...(this.options.hasUnnamedValues ? [values.length] : []));
    if (message === 'LeaderKey') {
      const elected = slot(4).map((index) => reference({$: 'leader', slot: index}));
      return fc.oneof(elected, this.message(message, depth + 1));
    }
    if (kind === 'message') return this.message(message, depth + 1);
    const boundary = one(...BOUNDARIES[kind]);
    const usual = this.usual.find(([pattern]) => pattern.test(place))?.[1];
    return usual === undefined ? boundary : odds([5, usual], [1, boundary]);
  }
}

/** For each RPC, its requests. */
export function schemaRequests(options: SchemaOptions): Map<Rpc, fc.Arbitrary<Plain>> {
  const arbitraries = new SchemaArbitraries(options);
  const rpcs = options.codec.names.map((name) => options.codec.rpc(name));
  return new Map(rpcs.map((rpc) => [rpc, arbitraries.message(rpc.requestType, 0)]));
}
