// cluster/control/faults/faulted-members.ts: what faults need from whoever starts and stops the members.

/** Ends what one fault does to one member. Several faults may want the same; it lasts until the last one has ended. */
export type Release = () => void;

/** What faults do to the members of a cluster, by name. */
export interface FaultedMembers {
  /** The members of the cluster now. */
  readonly names: readonly string[];
  /** Ends its process, which starts again after the release. */
  takeDown(member: string, how: 'kill' | 'power-off'): Release;
  /** SIGSTOP, and SIGCONT after the release. */
  pause(member: string): Release;
  /** If its process ends, it starts again only after the release. */
  keepDown(member: string): Release;
  /** If its process ends, it may start again before the release, and does so at the release. */
  bringBack(member: string): Release;
}
