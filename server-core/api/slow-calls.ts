// server-core/api/slow-calls.ts: logs unary calls that take long. etcd: v3rpc/interceptor.go, newLogUnaryInterceptor.
import type {Env} from '../../base/env/env.ts';
import type {ServerConfig} from '../server/config.ts';
import {slowCall} from '../server/request-lines.ts';
import type {ClientServices} from './client-port.ts';

/** The services themselves, if the log is not read. */
export function loggingSlowCalls({clock}: Env, config: ServerConfig, services: ClientServices): ClientServices {
  const {log} = config;
  if (log === undefined) return services;
  return {
    *call(method, request, call) {
      const startedUs = clock.monotonicUs();
      const answer = yield* services.call(method, request, call);
      const line = slowCall(config, method, clock.monotonicUs() - startedUs);
      if (line !== undefined) log(line);
      return answer;
    },
    stream: (...given) => services.stream(...given),
    http: (...given) => services.http(...given),
  };
}
