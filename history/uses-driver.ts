// history/uses-driver.ts: whether a plan needs the driver of etcd's Go client. Any other run replays without its file.

/** A plan is the user's input, so it may have any form. */
export function usesDriver(plan: unknown): boolean {
  const {through, tls}: Readonly<Record<string, unknown>> = Object(plan);
  return Object(through).program === 'clientv3' || tls !== undefined;
}
