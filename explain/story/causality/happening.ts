// explain/story/causality/happening.ts: an event of a run with the things that it touches and those that it depends on, and the way back along them.
import type {StoryEvent, Text} from '../../../reports/story/story.ts';

/** Things of which a run has several. Each function makes the name of one. */
export const Thing = {
  operation: (id: number) => `operation ${id}` as const,
  key: (key: string) => `key ${key}` as const,
  revision: (revision: number) => `revision ${revision}` as const,
  entry: (index: number) => `entry ${index}` as const,
  /** The moment at which a leader added the entry to its log. */
  append: (index: number) => `append ${index}` as const,
  /** Its grant, checkpoints and revocation. */
  lease: (id: string) => `lease ${id}` as const,
  grant: (id: string) => `grant ${id}` as const,
  /** Writes that attach a key to the lease, or take one from it. */
  attachment: (id: string) => `attachment ${id}` as const,
  renewal: (id: string) => `renewal ${id}` as const,
  expiry: (id: string) => `expiry ${id}` as const,
  user: (name: string) => `user ${name}` as const,
  role: (name: string) => `role ${name}` as const,
  login: (token: string) => `login ${token}` as const,
  /** The following ones belong to a member. */
  fault: (member: string) => `fault ${member}` as const,
  /** A state for which a fault has waited. */
  awaited: (member: string) => `awaited ${member}` as const,
  /** Work that a crash or the failure has interrupted. */
  unfinished: (member: string) => `unfinished ${member}` as const,
  start: (member: string) => `start ${member}` as const,
  exit: (member: string) => `exit ${member}` as const,
  ownSnapshot: (member: string) => `own snapshot ${member}` as const,
  receivedSnapshot: (member: string) => `received snapshot ${member}` as const,
  files: (member: string) => `files ${member}` as const,
  watchers: (member: string) => `watchers ${member}` as const,
  campaign: (member: string) => `campaign ${member}` as const,
  vote: (member: string) => `vote ${member}` as const,
  /** Votes for it. */
  support: (member: string) => `support ${member}` as const,
  leadership: (member: string) => `leadership ${member}` as const,
};

export type Thing =
  | ReturnType<(typeof Thing)[keyof typeof Thing]>
  | 'act'
  | 'alarm'
  | 'proposed members'
  | 'auth'
  | 'beginning'
  | 'compaction'
  | 'early expiry'
  | 'users and roles'
  | 'delivery'
  | 'exit'
  | 'fault'
  | 'first leader'
  | 'members'
  | 'new leader'
  | 'promotion'
  | 'request'
  | 'step'
  | 'token check'
  | 'version'
  /** It is about the finding itself, and so always shown. */
  | 'failure';

/** How much a story loses without it. Distances add up along a path. */
export const ESSENTIAL = 0;
export const DIRECT = 1;
export const NEAR = 2;
export const FAR = 3;

/** The last events in a period that touched one of some things. */
export interface Need {
  readonly things: readonly Thing[];
  readonly distance: number;
  /** Default: 1. */
  readonly count?: number;
  /** Default: from the start of the run until the event that has the need. */
  readonly fromUs?: number | undefined;
  readonly untilUs?: number | undefined;
}

export interface Happening extends StoryEvent {
  readonly touches: readonly Thing[];
  readonly needs: readonly Need[];
  /** The act of a known bug can be this very deed. Then both are one event. */
  readonly deed?: Deed | undefined;
  /** Names an action that is recorded twice: as the step of the operator, and as the work of the member. */
  readonly action?: 'defragmentation' | undefined;
}

/** What identifies a deed in addition to its member and time, and what remains to say after the sentence of the act. */
export interface Deed {
  readonly rest: Text;
  readonly lease?: string;
  /** With it, the time does not matter. */
  readonly index?: number;
}

export const need = (
  distance: number,
  things: Thing | readonly Thing[],
  limits?: Omit<Need, 'things' | 'distance'>,
): Need => ({
  things: typeof things === 'string' ? [things] : things,
  distance,
  ...limits,
});

export const happening = (
  given: Pick<Happening, 'atUs' | 'lane' | 'text' | 'touches'> & Partial<Happening>,
): Happening => ({
  isBad: false,
  needs: [],
  ...given,
});

/** A member begins the work of a step within this time. */
const ECHO_US_MAX = 1_000_000;

/** A step and the member's own record of the same action become one event, that of the member. */
export function withoutEchoes(all: readonly Happening[]): Happening[] {
  const replaced = new Map<Happening, Happening[]>();
  for (const step of all.filter(({action, touches}) => action !== undefined && touches.includes('step'))) {
    const work = all.find(
      (one) =>
        one.action === step.action &&
        !one.touches.includes('step') &&
        (one.lane === step.lane || step.lane === 'operator') &&
        one.atUs >= step.atUs &&
        one.atUs - step.atUs <= ECHO_US_MAX,
    );
    if (work !== undefined) replaced.set(step, []).set(work, [{...work, touches: [...work.touches, ...step.touches]}]);
  }
  return all.flatMap((one) => replaced.get(one) ?? [one]);
}

export const EVENTS_MIN = 3;
export const EVENTS_MAX = 9;

/**
 * The events that the needs lead back to, nearest first, in order of time. Those beyond FAR are taken only if there are too few others. An event is
 * never taken without the one that needs it. Events of the same time stay in the order of `all`.
 */
export function followBack(all: readonly Happening[], needs: readonly Need[]): Happening[] {
  const ordered = all.toSorted((a, b) => a.atUs - b.atUs);
  const chosen = new Set<Happening>();
  const reached = new Map<Happening, number>();
  const reach = (from: Happening | undefined, base: number, own: readonly Need[]): void => {
    for (const {things, distance, count = 1, fromUs = 0, untilUs = from?.atUs ?? Number.POSITIVE_INFINITY} of own) {
      const wanted = new Set(things);
      const found = ordered.filter(
        (one) =>
          one !== from && one.atUs >= fromUs && one.atUs <= untilUs && one.touches.some((thing) => wanted.has(thing)),
      );
      for (const one of found.slice(-count))
        if (!chosen.has(one)) reached.set(one, Math.min(base + distance, reached.get(one) ?? Number.POSITIVE_INFINITY));
    }
  };
  reach(undefined, 0, needs);
  while (chosen.size < EVENTS_MAX) {
    // Of equally near events, the later ones are nearer to the failure.
    const [nearest] = [...reached].toSorted(([a, ofA], [b, ofB]) => ofA - ofB || b.atUs - a.atUs);
    if (nearest === undefined) break;
    const [next, distance] = nearest;
    if (distance > FAR && chosen.size >= EVENTS_MIN) break;
    reached.delete(next);
    chosen.add(next);
    reach(next, distance, next.needs);
  }
  return ordered.filter((one) => chosen.has(one));
}
