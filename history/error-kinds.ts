// history/error-kinds.ts: the types that the driver gives to errors (driver/error_kinds.go), so that no check reads a message.
import {z} from 'zod';

export const errorKindSchema = z.enum([
  'no-leader',
  'no-user',
  'permission-denied',
  'invalid-token',
  /** The users or roles have changed since the token was issued. */
  'old-token',
  /** Any other error of etcd's server, or one of these that the gateway has passed on. */
  'of-etcd',
  /** The other side has ended the connection with an alert of TLS. */
  'tls-alert',
  /** An error of the network, of gRPC or of the gateway itself. */
  'other',
]);

export type ErrorKind = z.infer<typeof errorKindSchema>;
