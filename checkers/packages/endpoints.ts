// checkers/packages/endpoints.ts: the endpoints that the package naming shows were those of one revision. A list can be old,
// because it is a serializable read. A channel and a resolver never go back.
import {z} from 'zod';
import {prefixEnd} from '../../base/byte-string.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {NAMING_PREFIX, type View} from '../../history/package-calls.ts';
import type {ReplayStore} from '../models/replay-store.ts';
import {statesFrom} from './revisions.ts';

type Endpoint = View['endpoints'][number];

/** etcd documentation, "gRPC naming and discovery". */
const storedSchema = z.object({Addr: z.string(), Metadata: z.unknown()});

/** Undefined: the value is no endpoint, and the package skips it. */
export function endpointIn(value: string): Endpoint | undefined {
  try {
    const {Addr: address, Metadata} = storedSchema.parse(JSON.parse(value));
    return {address, metadata: String(Metadata)};
  } catch {
    return undefined;
  }
}

const textOf = (source: View['source'], endpoints: readonly Endpoint[]): string =>
  endpoints
    .map(({key, address, metadata}) => (source === 'resolver' ? address : `${key}: ${address} (${metadata})`))
    .sort()
    .join(', ');

export function checkViews(views: readonly (View & {readonly atUs: number})[], store: ReplayStore): Finding[] {
  const states = (views.length === 0 ? [] : statesFrom(store, 0)).map((state) =>
    state.scan(NAMING_PREFIX, prefixEnd(NAMING_PREFIX)).flatMap(({key, value}) => {
      const endpoint = endpointIn(value);
      return endpoint === undefined ? [] : [{...endpoint, key}];
    }),
  );
  const reached = new Map<number, number>();
  return views.flatMap(({source, id, endpoints, atUs}) => {
    const seen = textOf(source, endpoints);
    const first = source === 'List' ? 0 : (reached.get(id) ?? 0);
    const at = states.findIndex((stored, place) => place >= first && textOf(source, stored) === seen);
    if (at < 0) return [finding('endpoints-never-stored', {program: 'clientv3', source, seen, atUs})];
    reached.set(id, at);
    return [];
  });
}
