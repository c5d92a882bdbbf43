// cluster/clients/intermediary/driver-lines.ts: reads the events in the driver's output.

import {z} from 'zod';
import {type ClientError, type DriverEvent, driverEventSchemaWith} from '../../../history/driver-events.ts';
import {errorKindSchema} from '../../../history/error-kinds.ts';
import {effectOf} from '../../../server-core/client/effects.ts';
import {type GrpcCode, isGrpcCode} from '../../../server-core/rpctypes/code.ts';

const PREFIX = 'etcdsim: ';

const errorSchema = z
  .object({code: z.custom<GrpcCode>(isGrpcCode), message: z.string(), kind: errorKindSchema})
  .transform((error): ClientError => ({...error, effect: effectOf({...error, kind: 'error'})}));
const eventSchema = driverEventSchemaWith(errorSchema);

/** Undefined: the line is from the client's log. */
export const driverEventIn = (line: string): DriverEvent | undefined =>
  line.startsWith(PREFIX) ? eventSchema.parse(JSON.parse(line.slice(PREFIX.length))) : undefined;
