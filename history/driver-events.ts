// history/driver-events.ts: what the driver says about the client, one line each (driver/report.go).
import {z} from 'zod';
import {toBytes} from '../base/byte-string.ts';
import type {ErrorKind} from './error-kinds.ts';
import {attemptSchemaWith, viewSchemaWith} from './package-calls.ts';

const id = z.int();
const count = z.int();
const text = z.string();
const bytes = text.transform((base64) => atob(base64));
const wire = bytes.transform((given) => toBytes(given));
const leaseKeys = z.object({asked: z.boolean(), keys: z.array(bytes).optional()});

/** An error of the client. Its message is only for people. */
export interface ClientError {
  /** The name of a code of gRPC. */
  readonly code: string;
  readonly message: string;
  /** Of a write that has got it. */
  readonly effect: 'none' | 'unknown';
  readonly kind: ErrorKind;
}

export const driverEventSchemaWith = (error: z.ZodType<ClientError>) =>
  z.discriminatedUnion('event', [
    /** The client sends the RPC of a call once more. `error`: of the attempt before; null: that has succeeded. */
    z.object({event: z.literal('repeated'), method: text, error: error.nullable()}),
    /** A unary call has failed with an error that may pass, while its caller still waited. `loginCount`: of the logins that the client has made for it. */
    z.object({
      event: z.literal('failed'),
      method: text,
      error,
      attemptCount: count,
      loginCount: count,
      hasUser: z.boolean(),
    }),
    /** A stream to a member. `call`: that of a caller, for which it was opened; absent: the client shares it. */
    z.object({event: z.literal('opened'), stream: id, client: id, call: id.optional(), method: text}),
    z.object({event: z.literal('ended'), stream: id, error: error.nullable()}),
    /** How many watches the member has on a stream, and how many the application wants for a call. */
    z.object({event: z.literal('served-watches'), stream: id, count}),
    /** `wasCreated`: of the watch that it has just cancelled. */
    z.object({event: z.literal('wanted-watches'), call: id, count, wasCreated: z.boolean().optional()}),
    /** The channel of a watch was closed, although it is neither cancelled nor compacted. */
    z.object({event: z.literal('watch-closed'), error: error.nullable(), requiresLeader: z.boolean()}),
    /** A keep-alive on a stream, and its response. */
    z.object({event: z.literal('renewing'), stream: id, lease: text}),
    z.object({event: z.literal('renewed'), stream: id, lease: text, ttl: z.number()}),
    /** The application has called KeepAlive or made a session, and its channel was closed. */
    z.object({event: z.literal('keeping'), id, client: id, lease: text, requiresLeader: z.boolean()}),
    z.object({event: z.literal('kept'), id, isGivenUp: z.boolean()}),
    /** A call or a channel goes on after the end of its context, and has ended after all. */
    z.object({event: z.literal('outlives'), id, what: text}),
    z.object({event: z.literal('returned'), id}),
    /** A wait for a lock or an election was given up after its key was stored. */
    z.object({event: z.literal('abandoned'), method: text, key: text, deletionCount: count}),
    /** A request that leasing, STM or naming sends and that can write, and its end. */
    z.object({event: z.literal('writing'), id, method: text, request: wire}),
    z.object({event: z.literal('written'), id, response: wire, error: error.nullable()}),
    attemptSchemaWith(bytes).extend({event: z.literal('attempted')}),
    /** A watch channel or a resolver of naming is opened, shows endpoints, and is closed. */
    z.object({event: z.literal('following'), id, source: text}),
    viewSchemaWith(bytes).extend({event: z.literal('endpoints')}),
    z.object({event: z.literal('followed'), id}),
    /** One TimeToLive, between the client and the member, and between the application and the client. */
    z.object({event: z.literal('lease-keys'), lease: text, member: leaseKeys, application: leaseKeys}),
    /** What Ready of a cache returns, when that has changed. */
    z.object({event: z.literal('cache'), id, isReady: z.boolean()}),
    /** A call through ordering, and its end: with a response, with ErrNoGreaterRev, or with another error. */
    z.object({event: z.literal('ordering'), call: id, client: id}),
    z.object({
      event: z.literal('ordered'),
      call: id,
      method: text,
      revision: z.int().optional(),
      gaveUp: z.object({attemptCount: count, endpointCount: count}).optional(),
    }),
  ]);

export type DriverEvent = z.infer<ReturnType<typeof driverEventSchemaWith>>;
export type DriverEventOf<Name extends DriverEvent['event']> = Extract<DriverEvent, {readonly event: Name}>;
