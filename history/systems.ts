// history/systems.ts: operating systems that do what POSIX allows, and Linux on a local disk seldom does. A plan can run on one of
// them, and a finding says if it needs that.

/** How a sentence names each. */
export const SYSTEMS = {
  'strict-disk': 'a disk on which only the fsync of its directory makes a name durable',
  'strict-renames': 'a disk on which only the fsync of its directory makes a rename durable',
  'kept-cache': 'a page cache that keeps what a failed fsync has not written',
  'coarse-clock': 'a clock that can show the same time twice',
  'failing-close': 'a file system on which close can fail',
} as const;

export type System = keyof typeof SYSTEMS;

export const SYSTEM_NAMES = Object.keys(SYSTEMS) as System[];
