// cli/output/default-out.ts: where results go without --out.
export const DEFAULT_OUT = 'etcdsim-out';
