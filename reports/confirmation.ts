// reports/confirmation.ts: what the script of a reproduction has done on real servers, and the sentence about it.

import {z} from 'zod';

const triesSchema = z.strictObject({
  /** As people name it: its version and commit. */
  build: z.string(),
  shownCount: z.int().min(0),
  passedCount: z.int().min(0),
  /** The last line of a run that could not try. Such runs are in neither count. */
  problem: z.string().optional(),
});

export type Tries = Readonly<z.infer<typeof triesSchema>>;

export const confirmationSchema = z.union([
  /** Why it was not run, as the end of a sentence. */
  z.strictObject({untried: z.string()}),
  /** `baseline`: on a build that should not have the bug. */
  z.strictObject({failing: triesSchema, baseline: triesSchema.optional()}),
]);

export type Confirmation = Readonly<z.infer<typeof confirmationSchema>>;

/** A script that fails everywhere proves nothing, so it must pass where it should. */
export function isConfirmed(confirmation: Confirmation): boolean {
  if ('untried' in confirmation) return false;
  const {failing, baseline} = confirmation;
  return failing.shownCount > 0 && (baseline === undefined || (baseline.shownCount === 0 && baseline.passedCount > 0));
}

const timesOf = (count: number, {shownCount, passedCount}: Tries): string =>
  `${count} of ${shownCount + passedCount} times`;

const whyNoRun = ({build, problem}: Tries): string =>
  problem === undefined ? `no run on ${build} has ended in time` : `it could not run on ${build} (${problem})`;

/** Without a full stop. */
export function confirmationText(confirmation: Confirmation): string {
  if ('untried' in confirmation) return `Not tried on a real server, because ${confirmation.untried}`;
  const {failing, baseline} = confirmation;
  const shown = timesOf(failing.shownCount, failing);
  if (isConfirmed(confirmation)) {
    const passes = baseline && `; it passes on ${baseline.build}, ${timesOf(baseline.passedCount, baseline)}`;
    return `Confirmed on a real server, ${shown}${passes ?? ''}`;
  }
  const not = 'Not confirmed on a real server';
  if (failing.shownCount + failing.passedCount === 0) return `${not}: ${whyNoRun(failing)}`;
  if (failing.shownCount === 0 || baseline === undefined) return `${not}: the script has failed ${shown}`;
  return baseline.shownCount > 0
    ? `${not}: the script fails ${shown}, but also on ${baseline.build}, ${timesOf(baseline.shownCount, baseline)}`
    : `${not}: the script fails ${shown}, but ${whyNoRun(baseline)}`;
}
