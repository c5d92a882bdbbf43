// deployment/steps/refused-values.ts: values with which etcd exits, but which a simulated member takes or never sees.
// etcd: embed.Config.Validate, setupLogging. deployment/config/rules.long.test.ts compares it with real binaries.
import type {FlagRefusal} from '../../cluster/clients/tls/flag-conflicts.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {isSince} from '../../server-core/release/release.ts';

type Flags = Readonly<Record<string, string>>;

const [HEARTBEAT, ELECTION] = ['heartbeat-interval', 'election-timeout'];

/** Each is judged together with the other. */
export const TIMING_FLAGS: readonly string[] = [HEARTBEAT, ELECTION];

const HEARTBEAT_DEFAULT_MS = 100;
const ELECTION_DEFAULT_MS = 1_000;
const ELECTION_MAX_MS = 50_000;
const HEARTBEATS_MIN = 5;

function refusedTiming(flags: Flags): FlagRefusal | undefined {
  const heartbeat = Number(flags[HEARTBEAT] ?? HEARTBEAT_DEFAULT_MS);
  const election = Number(flags[ELECTION] ?? ELECTION_DEFAULT_MS);
  if (heartbeat === 0) return {name: HEARTBEAT, message: `--${HEARTBEAT} must be >0`};
  if (election === 0) return {name: ELECTION, message: `--${ELECTION} must be >0`};
  if (HEARTBEATS_MIN * heartbeat > election) {
    const fitsDefault = HEARTBEATS_MIN * heartbeat <= ELECTION_DEFAULT_MS;
    const message = `--${ELECTION}[${election}ms] should be at least as 5 times as --${HEARTBEAT}[${heartbeat}ms]`;
    return {name: fitsDefault ? ELECTION : HEARTBEAT, message};
  }
  return election > ELECTION_MAX_MS ? {name: ELECTION, message: `--${ELECTION}[${election}ms] is too long`} : undefined;
}

const LEVELS: readonly string[] = ['debug', 'info', 'warn', 'error', 'dpanic', 'panic', 'fatal'];

/** From 3.5 on, zap reads the level, in any case of letters. That of 3.7 also knows `warning`. */
function refusedLevel(release: string, level: string): string | undefined {
  if (!isSince(release, '3.5.0')) return LEVELS.includes(level) ? undefined : `unknown level "${level}"`;
  const known = isSince(release, '3.7.0') ? [...LEVELS, 'warning'] : LEVELS;
  return known.includes(level.toLowerCase()) ? undefined : `unrecognized level: "${level}"`;
}

/** By flag: etcd's message, or undefined if it takes the value. */
const WORDS: Readonly<Record<string, (release: string, value: string) => string | undefined>> = {
  'log-level': refusedLevel,
  'log-format': (_, value) => (['json', 'console'].includes(value) ? undefined : 'unknown log format'),
  'initial-cluster-state': (_, value) => (['new', 'existing'].includes(value) ? undefined : `invalid value "${value}"`),
};

export function refusedValue(release: string, flags: Flags): FlagRefusal | undefined {
  for (const [name, refuses] of Object.entries(WORDS)) {
    const value = flags[name];
    const message = value && hasFlagNamed(release, name) ? refuses(release, value) : undefined;
    if (message !== undefined) return {name, message};
  }
  return hasFlagNamed(release, HEARTBEAT) ? refusedTiming(flags) : undefined;
}
