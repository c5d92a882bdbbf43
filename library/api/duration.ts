// library/api/duration.ts: times in cases.

/** Milliseconds, or text with a unit: '250us', '20ms', '5s', '2m', '1h'. */
export type Duration = number | string;
