// deployment/steps/setting.ts: what a simulated cluster has been through before and during an upgrade. Known bugs of upgrades need such a
// property; a new cluster without clients is nearly always fine.

/** The properties of a cluster and of its upgrade, with their values. The first value is the usual one. */
export const PROPERTIES = {
  /** The number of members, if no input shows it. */
  members: ['3', '1', '5'],
  /** How the members came to the cluster. */
  past: ['fresh', 'replaced-member', 'promoted-learner', 'restored', 'forced-new', 'moved-member'],
  /**
   * Whether the members take snapshots between two upgrades. If not, the next release reads all older entries of the log.
   * `many-before`: they took snapshots on their first release, and take none from then on, as in most clusters in production.
   */
  writes: ['many', 'few', 'many-before'],
  /** What clients do in addition to reads and writes. */
  use: ['plain', 'health', 'users', 'tokens', 'auth-status', 'leases'],
  /** Which member gets the new release first. */
  first: ['follower', 'leader'],
  /** What happens while members of both releases run. `learner`: one is added although the old release has none; otherwise, `join` adds one, too. */
  trouble: ['none', 'kill', 'power-off', 'join', 'learner', 'back'],
} as const;

/** How the members get a new release. */
export const METHODS = {
  'in-place': 'new binaries on the old data',
  replacing: 'new machines',
  restoring: 'a new cluster from --snapshot',
} as const;

export type Method = keyof typeof METHODS;
export type Property = keyof typeof PROPERTIES;
export type ValueOf<P extends Property> = P extends 'members' ? `${number}` : (typeof PROPERTIES)[P][number];
export type Setting = {readonly [P in Property]: ValueOf<P>} & {
  /** Nothing but the probes of the user's files calls /health during the upgrade. Only to see whether a failure needs such calls. */
  readonly hasNoHealthChecks?: true;
};

/** The properties, in the order in which answers name them. */
export const PROPERTY_NAMES = Object.keys(PROPERTIES) as Property[];

/** The values that a user wants to know about; all values of the properties that are not named. */
export type Allowed = {readonly [P in Property]?: readonly Setting[P][]};

/** The values of a property that are allowed. */
export const valuesIn = (allowed: Allowed, name: Property): readonly string[] => allowed[name] ?? PROPERTIES[name];

/** Is a value that is tried by default left out? */
export const isLimited = (allowed: Allowed, name: Property): boolean =>
  PROPERTIES[name].some((value) => !valuesIn(allowed, name).includes(value));

/** The sizes that can be chosen, the usual one first. */
export const SIZES = ['3', '1', '5', '2', '4', '6', '7', '8', '9'] as const;

/** A larger cluster is tried with the largest size. */
export const sizeValueOf = (count: number): Setting['members'] => `${Math.min(count, SIZES.length)}`;

/** The usual value of each property, or the first one that is allowed. */
export const usualIn = (allowed: Allowed): Setting =>
  Object.fromEntries(PROPERTY_NAMES.map((name) => [name, valuesIn(allowed, name)[0]])) as unknown as Setting;

interface Neighbour {
  readonly property: Property;
  readonly setting: Setting;
}

/** The settings that differ from the given one in exactly one property, and that property. */
export const neighboursOf = (setting: Setting, allowed: Allowed): Neighbour[] =>
  PROPERTY_NAMES.flatMap((property) =>
    valuesIn(allowed, property)
      .filter((value) => value !== setting[property])
      .map((value) => ({property, setting: {...setting, [property]: value}})),
  );

/** Properties that affect each other. Combinations of others have shown nothing that one of them does not show alone. */
const COMBINED: Readonly<Record<Property, readonly Property[]>> = {
  members: ['past'],
  past: ['writes', 'first', 'trouble'],
  writes: ['use', 'first', 'trouble'],
  use: ['trouble'],
  first: [],
  trouble: [],
};

/** The settings of an exploration: the usual one, each other value alone, and pairs of them. Those that differ less come first. */
export function allSettings(allowed: Allowed): Setting[] {
  const usual = usualIn(allowed);
  const single = neighboursOf(usual, allowed);
  const pairs = single.flatMap(({property, setting}) =>
    // What earlier snapshots change is on the disks. With the order and with accidents, it is like few writes.
    neighboursOf(setting, allowed).filter(
      (other) =>
        COMBINED[property].includes(other.property) &&
        (other.setting.writes !== 'many-before' || isPast(other.setting, usual)),
    ),
  );
  return [usual, ...[...single, ...pairs].map(({setting}) => setting)];
}

/** Does the setting differ from the usual one only in what has happened before the upgrade? Calls of /health stay in the log. */
export const isPast = ({use, first, trouble}: Setting, usual: Setting): boolean =>
  (use === usual.use || use === 'health') && first === usual.first && trouble === usual.trouble;

/** Settings that one run tries together. If it fails, each gets a run of its own. */
export interface Bundle {
  readonly parts: readonly Setting[];
  readonly whole: Setting;
}

/**
 * Pairs that share a run if they agree in their common property. Neither hides what the other shows: clients and the number of members repair no
 * data, and the past is over before the clients begin. A sole member has no order, and the number of writes can hide anything.
 */
const SHARED: readonly (readonly [one: string, other: string])[] = [
  ['past,trouble', 'use,trouble'],
  ['members,past', 'past,first'],
];

/** The settings in their order, except that some join an earlier one. */
export function bundled(settings: readonly Setting[], usual: Setting): Bundle[] {
  const unusualIn = (setting: Setting): Property[] => PROPERTY_NAMES.filter((name) => setting[name] !== usual[name]);
  const rest = [...settings];
  const bundles: Bundle[] = [];
  for (let setting = rest.shift(); setting !== undefined; setting = rest.shift()) {
    const [one, names] = [setting, unusualIn(setting)];
    const wanted = SHARED.find(([first]) => first === names.join())?.[1];
    const fits = (other: Setting): boolean =>
      unusualIn(other).join() === wanted &&
      unusualIn(other).every((name) => !names.includes(name) || other[name] === one[name]);
    const at = one.members === '1' ? -1 : rest.findIndex(fits);
    const [other] = at < 0 ? [] : rest.splice(at, 1);
    const own = Object.fromEntries(names.map((name) => [name, one[name]]));
    bundles.push(other === undefined ? {parts: [one], whole: one} : {parts: [one, other], whole: {...other, ...own}});
  }
  return bundles;
}
