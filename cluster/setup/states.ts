// cluster/setup/states.ts: the states of a member and of the discovery service. The library publishes these types, so this file imports nothing.

/** What the process of a member does. */
export type MemberState =
  /** Not started yet, or stopped by the case. */
  | {readonly kind: 'down'}
  | {readonly kind: 'starting'}
  /** It serves clients. */
  | {readonly kind: 'serving'}
  /** It exited on its own. `message`: the last line of its log. */
  | {readonly kind: 'exited'; readonly message: string};

/** `down`: it accepts no connections. `hanging`: it does not respond. `ended`: it returns 503, as the real service has done since its end. */
export type DiscoveryState = 'up' | 'down' | 'hanging' | 'ended';
