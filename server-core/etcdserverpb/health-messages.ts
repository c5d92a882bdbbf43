// server-core/etcdserverpb/health-messages.ts: messages of gRPC's health service. google.golang.org/grpc/health.
import {list, message, nested, oneOf, string} from './message.ts';

export const healthCheckRequest = message({service: string(1)});
export const healthCheckResponse = message({
  status: oneOf(1, ['unknown', 'serving', 'not-serving', 'service-unknown']),
});
/** A map by service. */
export const healthListResponse = message({
  statuses: list(1, message({service: string(1), response: nested(2, healthCheckResponse)})),
});
