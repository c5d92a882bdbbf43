// sim/linux/tracing/clock-page.ts: the layout of the page from which a process reads the time (vdso.ts), and which the
// supervisor writes (process-clock.ts).

/**
 * Offsets in the page. Times are nanoseconds. `selects` is the counter of select-guard.ts. A reading gives
 * `now` & `mask` + `shown`. From `ofMoment` on come the four words of steady-runtime.ts.
 *
 * Programs rely on a measured duration being positive. Go's time.Now reads the wall clock and then the monotonic one, so
 * such a reading is early by `lag`, which shrinks each time. The runtime's own readings stay whole microseconds, and
 * when a timer fires does not depend on how often the clock was read.
 */
// biome-ignore format: a table
export const CLOCK = {now: 0, limit: 8, wallOffset: 16, step: 24, selects: 32, jitter: 40, mask: 48, shown: 56, ofMoment: 64, lag: 96, lagOfNext: 104} as const;

export const STEP_NS = 1_000;
/** A system call that takes no time counts as ten readings. */
export const CALL_NS = 10 * STEP_NS;
