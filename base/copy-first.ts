// base/copy-first.ts: what precedes all advice that removes or overwrites data. A directory that looks worthless can have
// the only copy of acknowledged writes. cli/diagnose/remedies.test.ts finds advice that lacks it.

export const COPY_FIRST =
  'Before you remove, replace or restore anything, copy the data directories of all members. `etcdsim recover DIRS… BACKUPS…` tries the recoveries on copies, and says what each loses.';

export const copyFirst = (advice: string): string => `${COPY_FIRST} ${advice}`;
