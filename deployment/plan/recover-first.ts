// deployment/plan/recover-first.ts: what stands before each step or advice that removes or replaces data.

const RECOVER = '`etcdsim recover DIRS… BACKUPS…`';

/** Before a restore, by which later writes are lost. */
export const COPY_BEFORE_RESTORE = `First copy the data directory of each stopped member: ${RECOVER} tells whether the copies allow a recovery that loses less.`;

export const COPY_IF_BROKEN = `If the cluster does not come back, delete nothing: copy every data directory, and let ${RECOVER} find the recovery that loses least.`;
