// campaign/cpu-time.ts: the CPU time that limits are compared with. On a busy machine the real time says little.

/** CPU time of all threads since the process began, in seconds. */
export function cpuSeconds(): number {
  const {user, system} = process.cpuUsage();
  return (user + system) / 1_000_000;
}
