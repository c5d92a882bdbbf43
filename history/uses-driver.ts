// history/uses-driver.ts: whether a plan needs the driver of etcd's Go client. Any other run replays without its file.

/** A plan is the user's input, so it may have any form. */
export function usesDriver(plan: unknown): boolean {
  const {tls, journal}: Readonly<Record<string, unknown>> = Object(plan);
  // The plan of a case has it in an input.
  const parts = Array.isArray(journal) ? journal.map((entry) => Object(entry).input) : [plan];
  return parts.some((part) => Object(Object(part).through).program === 'clientv3') || tls !== undefined;
}
