// history/findings/before-certificate.ts: tells from its stack whether a crash or a leak is within the reach of a caller who
// has no accepted certificate. Such a caller gets no further than the handshake of a TLS listener.
import type {CheckName} from './checks.ts';

/** Go's side of the handshake, and the goroutine in which etcd checks the names and the CRL (transport/listener_tls.go). */
const OF_HANDSHAKE = /tls\.\(\*Conn\)\.serverHandshake|transport\.\(\*tlsListener\)\.acceptLoop\.func/;
/** Bytes reach these packages only after the handshake. */
const BEHIND_LISTENER = /\b(?:etcdserver|v3rpc|mvcc|backend|bbolt|wal|raft|rafthttp|lease|auth)(?:\/v\d+)?\./;

/** The stacks of other checks show what else was going on, and not where the failure is. */
const WITH_OWN_STACK: readonly CheckName[] = ['panic', 'recovered-panic', 'leaks'];

/** After some crashes, Go prints all goroutines. The one that has failed comes first. */
const firstGoroutineIn = (stack: string): string => stack.split('\n\n').find((part) => part.includes('\n\t')) ?? '';

export const isBeforeCertificate = (check: CheckName, stack: string | undefined): boolean =>
  stack !== undefined && WITH_OWN_STACK.includes(check) && OF_HANDSHAKE.test(firstGoroutineIn(stack));

export const isBehindListener = (stack: string | undefined): boolean =>
  stack !== undefined && BEHIND_LISTENER.test(firstGoroutineIn(stack));
