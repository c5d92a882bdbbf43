// cluster/clients/intermediary/through-schema.ts: how a plan asks for an intermediary.
import {z} from 'zod';
import {INTERMEDIARIES} from '../../../history/through.ts';

export const throughSchema = z.strictObject({
  program: z
    .enum(INTERMEDIARIES)
    .describe(
      "only for --binary, and optional: the listed requests go through etcd's Go client, or one of its proxies",
    ),
  flags: z
    .record(z.string(), z.string())
    .optional()
    .describe('flags of that program, without dashes: {"experimental-serializable-ordering": "true"}'),
});
