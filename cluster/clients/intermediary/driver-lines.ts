// cluster/clients/intermediary/driver-lines.ts: reads the events in the driver's output, and gives each error its type.

import {z} from 'zod';
import {type ClientError, type DriverEvent, driverEventSchemaWith} from '../../../history/driver-events.ts';
import {effectOf} from '../../../server-core/client/effects.ts';
import {type GrpcCode, isGrpcCode} from '../../../server-core/rpctypes/code.ts';
import {ERR_NO_LEADER} from '../../../server-core/rpctypes/errors.ts';
import {NEEDS_TOKEN} from '../../protocol/generator/bindings.ts';

const PREFIX = 'etcdsim: ';

function kindOf(message: string): ClientError['kind'] {
  if (message === ERR_NO_LEADER.message) return 'no-leader';
  return NEEDS_TOKEN.test(message) ? 'needs-token' : undefined;
}

const errorSchema = z
  .object({code: z.custom<GrpcCode>(isGrpcCode), message: z.string()})
  .transform(
    (error): ClientError => ({...error, effect: effectOf({kind: 'error', ...error}), kind: kindOf(error.message)}),
  );
const eventSchema = driverEventSchemaWith(errorSchema);

/** Undefined: the line is from the client's log. */
export const driverEventIn = (line: string): DriverEvent | undefined =>
  line.startsWith(PREFIX) ? eventSchema.parse(JSON.parse(line.slice(PREFIX.length))) : undefined;
