// history/package-calls.ts: the packages of etcd's Go client, and how a record has the calls of those whose requests are not
// their callers'. What such a package writes is among the operations. What its caller saw is a logged call.
import {z} from 'zod';
import type {LoggedCall} from './call-log.ts';
import type {KvRequest, KvResponse, KvStep} from './operation.ts';
import {FIRST_PLANNED_CLIENT} from './program-log.ts';

/** The client in the history that sends what an intermediary sends by itself. */
export const INTERMEDIARY_CLIENT = FIRST_PLANNED_CLIENT - 1;

/** Each gets the requests for keys under `/NAME/`. */
const OWN_KEY_PACKAGES = ['leasing', 'stm', 'naming'] as const;
export type OwnKeyPackage = (typeof OWN_KEY_PACKAGES)[number];

/** driver/package_naming.go follows the endpoints under it. */
export const NAMING_PREFIX = '/naming/service/';

/** The request, and all that it contains. */
export const stepsIn = (step: KvStep): KvStep[] =>
  step.kind === 'txn' ? [step, ...[...step.success, ...step.failure].flatMap(stepsIn)] : [step];

const keysOf = (step: KvStep): string[] =>
  step.kind === 'txn' ? step.compare.map(({key}) => key) : step.kind === 'lease-revoke' ? [] : [step.key];

/** The package that gets this request of a caller without a login, if the driver uses `used`. driver/own_calls.go agrees. */
export function packageFor(used: string | undefined, request: KvRequest): OwnKeyPackage | undefined {
  const name = OWN_KEY_PACKAGES.find((one) => one === used);
  if (name === undefined || request.streamed === true) return undefined;
  return stepsIn(request)
    .flatMap(keysOf)
    .some((key) => key.startsWith(`/${name}/`))
    ? name
    : undefined;
}

export const packageMethod = (name: OwnKeyPackage): string => `${name}/call`;

export interface PackageCall extends Pick<LoggedCall, 'callUs' | 'returnUs' | 'outcome'> {
  readonly name: OwnKeyPackage;
  readonly request: KvRequest;
  readonly response: KvResponse | undefined;
}

const hasKind = (fields: unknown): boolean => typeof Reflect.get(Object(fields), 'kind') === 'string';
const requestSchema = z.custom<KvRequest>(hasKind);
const responseSchema = z.custom<KvResponse>(hasKind);

export const packageCallsIn = (calls: readonly LoggedCall[]): PackageCall[] =>
  calls.flatMap(({method, request, outcome, callUs, returnUs}) => {
    const name = OWN_KEY_PACKAGES.find((one) => method === packageMethod(one));
    if (name === undefined) return [];
    const response = outcome.kind === 'ok' ? responseSchema.parse(outcome.response) : undefined;
    return [{name, request: requestSchema.parse(request), response, outcome, callUs, returnUs}];
  });

export const ISOLATIONS = ['SerializableSnapshot', 'Serializable', 'RepeatableReads', 'ReadCommitted'] as const;

/** `bytes`: how keys and values are written. */
export const attemptSchemaWith = (bytes: z.ZodType<string>) =>
  z.object({
    isolation: z.enum(ISOLATIONS),
    steps: z.array(
      z.discriminatedUnion('do', [
        z.object({do: z.literal('get'), key: bytes, found: bytes}),
        z.object({do: z.literal('rev'), key: bytes, found: z.int()}),
        z.object({do: z.literal('put'), key: bytes, value: bytes, lease: z.string()}),
        z.object({do: z.literal('delete'), key: bytes}),
      ]),
    ),
    /** Of the last response when the first read returned. 0: the attempt did not begin with a read. */
    firstRevision: z.int(),
    /** Absent: it was repeated or aborted, or its outcome is unknown. */
    committedAt: z.int().optional(),
  });

/** One call of the function that STM applies. */
export type Attempt = z.infer<ReturnType<typeof attemptSchemaWith>>;
export const ATTEMPT_METHOD = 'stm/attempt';

export const viewSchemaWith = (bytes: z.ZodType<string>) =>
  z.object({
    source: z.enum(['List', 'NewWatchChannel', 'resolver']),
    /** Of the channel or the resolver. */
    id: z.int(),
    /** A resolver has only the addresses. */
    endpoints: z.array(z.object({key: bytes.optional(), address: z.string(), metadata: z.string().optional()})),
  });

/** The endpoints that the package naming has shown. */
export type View = z.infer<ReturnType<typeof viewSchemaWith>>;
export const VIEW_METHOD = 'naming/endpoints';
