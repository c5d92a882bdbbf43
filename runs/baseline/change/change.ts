// runs/baseline/change/change.ts: what a build has changed, as the plain data that a campaign stores and sends to its workers.
import {z} from 'zod';

const LINE = z.object({
  /** As in the diff. */
  file: z.string(),
  line: z.number(),
  function: z.string(),
  /** Absent if the diff does not show the line. */
  text: z.string().optional(),
  /** The line has run if the instruction at one of these has. */
  addresses: z.array(z.number()),
});

/** The fields of a change. All but `changed` are absent in the campaigns of earlier releases. */
export const CHANGE_FIELDS = {
  /** The functions at which the search is aimed. Empty also if the builds cannot be compared. */
  changed: z.array(z.string()),
  /** How many more functions differ only in offsets. */
  movedCount: z.number().optional(),
  /** So much differs that the search is not aimed: `changed` is empty, and there is no `diff`. */
  isTooDifferent: z.literal(true).optional(),
  /** Present if a diff was given. `sha256`: the binary that has these addresses. */
  diff: z.object({sha256: z.string(), lines: z.array(LINE), warnings: z.array(z.string())}).optional(),
};

export type ChangedLine = Readonly<z.infer<typeof LINE>>;
export type Change = Readonly<z.infer<z.ZodObject<typeof CHANGE_FIELDS>>>;
