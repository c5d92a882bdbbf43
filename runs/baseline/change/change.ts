// runs/baseline/change/change.ts: what a build has changed, as the plain data that a campaign stores and sends to its workers.
import {z} from 'zod';
import {CLIENT_PACKAGES, INTERMEDIARIES} from '../../../history/through.ts';

const LINE = z.object({
  /** As in the diff. */
  file: z.string(),
  line: z.number(),
  function: z.string(),
  /** Absent if the diff does not show the line. */
  text: z.string().optional(),
  /** It stands for a changed branch; see changed-branches.ts. */
  beginsBranch: z.literal(true).optional(),
  /** The line has run if the instruction at one of these has. */
  addresses: z.array(z.number()),
});

/** `sha256`: the program that has these addresses. */
const PLACED = z.object({sha256: z.string(), lines: z.array(LINE)});

/** The fields of a change. All but `changed` are absent in the campaigns of earlier releases. */
export const CHANGE_FIELDS = {
  /** The functions at which the search is aimed. Empty also if the builds cannot be compared. */
  changed: z.array(z.string()),
  /** Those of them that are in dependencies, and the functions of etcd that call these. Absent: none. */
  ofLibraries: z.array(z.string()).optional(),
  callers: z.array(z.string()).optional(),
  /** The flags, as `--name`, and the feature gates that the baseline lacks. Absent: none. */
  newSettings: z.array(z.string()).optional(),
  /** How many more functions differ only in offsets. */
  movedCount: z.number().optional(),
  /** So much differs that the search is not aimed: `changed` is empty, and there is no `diff`. */
  isTooDifferent: z.literal(true).optional(),
  /** Present if a diff was given. `ofDriver`: its lines in the driver, some of which the binary can have too. */
  diff: PLACED.extend({warnings: z.array(z.string()), ofDriver: PLACED.optional()}).optional(),
  /** Of the changed lines of the binary; see changed-limits.ts. Absent: none. */
  largeLimits: z
    .array(z.object({name: z.string(), value: z.number(), factors: z.array(z.string()).optional()}))
    .optional(),
  /** The clients and proxies that have changed code, and the lines at which they stall. Absent: none. */
  intermediaries: z
    .array(
      z.object({
        program: z.enum(INTERMEDIARIES),
        package: z.enum(CLIENT_PACKAGES).optional(),
        stallLines: z.array(z.string()),
      }),
    )
    .optional(),
  /** All of the change is in those. */
  sparesMembers: z.literal(true).optional(),
};

export const BUILD_NAME = z.object({sha256: z.string(), version: z.string(), commit: z.string().optional()});

/** `key`: as the state keeps it. It also tells apart two builds that differ only in their tools or their client. */
export const TESTED_BUILD = BUILD_NAME.extend({key: z.string().optional()});

export type BuildName = z.infer<typeof BUILD_NAME>;
export type TestedBuild = z.infer<typeof TESTED_BUILD>;
export type ChangedLine = Readonly<z.infer<typeof LINE>>;
export type Change = Readonly<z.infer<z.ZodObject<typeof CHANGE_FIELDS>>>;

/** Those of the binary and of the driver, each once. Their addresses are of either. */
export function changedLinesIn({diff}: Change): ChangedLine[] {
  const all = [...(diff?.lines ?? []), ...(diff?.ofDriver?.lines ?? [])];
  return [...new Map(all.map((one) => [`${one.file}:${one.line}`, one])).values()];
}
