// base/time-units.ts: units of time, in the microseconds of the clocks.

export const SECOND_US = 1_000_000;
