// scenarios/search/space/client-packages.ts: the table of the packages that wrap etcd's Go client. About half of the runs
// through the driver use one of them, and get requests that fit it.
import type {Random} from '../../../base/random.ts';
import {apiCallsOf} from '../../../cluster/clients/requests/request-schema.ts';
import type {Build} from '../../../history/overrides.ts';
import {ISOLATIONS} from '../../../history/package-calls.ts';
import {CLIENT_PACKAGES, type ClientPackage, type IntermediaryChoice} from '../../../history/through.ts';
import type {Plan} from '../../plan/plan-schema.ts';
import {oneIn} from './odds.ts';
import type {TopicName} from './topics.ts';

interface PackageEntry {
  readonly weight: number;
  readonly topic: TopicName;
  /** Only a driver with this feature has it. */
  readonly feature?: string;
  /** It keeps a session, a watch or data that a change of users or permissions would not reach. */
  readonly lacksUsers?: true;
  /** The values of each flag of the driver, of which one is given. */
  readonly flags?: Readonly<Record<string, readonly string[]>>;
}

const SWITCH = ['false', 'true'];

const ENTRIES: Readonly<Record<ClientPackage, PackageEntry>> = {
  namespace: {weight: 2, topic: 'namespaces', flags: {do: SWITCH}},
  ordering: {weight: 1, topic: 'stale reads'},
  kubernetes: {weight: 1, topic: 'objects', feature: 'kubernetes'},
  cache: {
    weight: 4,
    topic: 'cached keys',
    feature: 'cache',
    lacksUsers: true,
    flags: {'cache-prefix': ['', 'k'], 'cache-size': ['0', '1', '4']},
  },
  leasing: {weight: 4, topic: 'leased keys', lacksUsers: true, flags: {do: SWITCH, 'session-ttl': ['2', '5']}},
  stm: {weight: 3, topic: 'transactions', lacksUsers: true, flags: {isolation: ISOLATIONS, prefetch: SWITCH}},
  naming: {weight: 2, topic: 'endpoints', feature: 'resolver', lacksUsers: true},
};

export interface DrawnPackage {
  readonly topic: TopicName;
  readonly flags: Readonly<Record<string, string>>;
}

export const allowsUsers = (name: ClientPackage | undefined): boolean =>
  name === undefined || ENTRIES[name].lacksUsers !== true;

/** Undefined: the run uses the plain client. `aim`: what the search is aimed at. */
export function drawPackage(
  plan: Plan,
  {driver}: Build,
  random: Random,
  aim?: IntermediaryChoice,
): DrawnPackage | undefined {
  const hasUsers = apiCallsOf(plan.requests).some(({rpc}) => rpc === 'Auth/AuthEnable');
  const possible = CLIENT_PACKAGES.filter((name) => {
    const {feature, lacksUsers} = ENTRIES[name];
    return (feature === undefined || driver?.features.includes(feature) === true) && !(lacksUsers && hasUsers);
  });
  // Runs with users have fewer packages to choose from, and a change of the client itself needs none.
  const isPlain = hasUsers || aim !== undefined ? !oneIn(random, 4) : oneIn(random, 3);
  const drawn = isPlain
    ? undefined
    : random.pickWeighted(possible.map((item) => ({item, weight: ENTRIES[item].weight})));
  const name = possible.find((one) => one === aim?.package) ?? drawn;
  if (name === undefined) return undefined;
  const {topic, flags = {}} = ENTRIES[name];
  const given = Object.entries(flags).map(([flag, values]) => [flag, random.pick(values)]);
  return {topic, flags: {package: name, ...Object.fromEntries(given)}};
}
