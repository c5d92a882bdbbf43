// history/situation-schema.ts: what records and states store about a reproduction, to try it on a later build.
import {z} from 'zod';

/** `fault` is the kind of a fault, or what a fault at a function does there. */
export const situationPartSchema = z.discriminatedUnion('kind', [
  z.strictObject({kind: z.literal('fault'), fault: z.string()}),
  z.strictObject({kind: z.literal('fault-after-state'), fault: z.string(), state: z.string()}),
  z.strictObject({kind: z.literal('fault-at-function'), fault: z.string(), function: z.string()}),
  z.strictObject({kind: z.literal('snapshot-installed')}),
  z.strictObject({kind: z.literal('stall'), function: z.string()}),
  z.strictObject({kind: z.literal('program-started'), name: z.string()}),
  // A stored sentence that no release has written. No run reaches it.
  z.strictObject({kind: z.literal('unrecognized'), text: z.string()}),
]);

export type SituationPart = z.infer<typeof situationPartSchema>;

/** A place at which a goroutine was held, with enough of its function to find it again when that binary is gone. */
export const placeCodeSchema = z.strictObject({
  /** As the plan has it: a line, or a lock such as `mvcc.(*store).Compact#2`. */
  name: z.string(),
  /** Of the member. */
  release: z.string(),
  function: z.string(),
  file: z.string(),
  /** For each line of the function that has code: what it calls, and whether it branches. */
  code: z.array(z.string()),
  /** The index of the place in `code`. */
  index: z.int().min(0),
});

export type PlaceCode = z.infer<typeof placeCodeSchema>;
