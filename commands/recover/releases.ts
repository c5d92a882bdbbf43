// commands/recover/releases.ts: the release that fits the data, and whether the members run one that does not.
import {InputError} from '../../base/input-error.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {filesForStart, type Input} from '../../deployment/examination/inputs/inputs.ts';
import type {LogFacts} from '../../deployment/examination/log-facts.ts';
import {minorIn} from '../../deployment/examination/member-releases.ts';
import {type DamagedStart, startOn} from '../../deployment/files/damaged-dir.ts';
import {DEFAULT_RELEASES} from '../../deployment/files/import-data.ts';
import {onBuilds} from '../../history/engine.ts';
import type {Build} from '../../history/overrides.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {isReleased, newestOf} from '../../server-core/release/released.ts';

export interface ProgramGiven {
  readonly inputs: readonly Input[];
  readonly configs: readonly MemberConfig[];
  /** What the user has named as the release of the members. */
  readonly release?: string | undefined;
  /** What logs and images show, the most trusted first. */
  readonly seenReleases: readonly string[];
  readonly logFacts?: LogFacts | undefined;
  readonly build?: Build | undefined;
}

/** A release of another minor, which exits on directories that are sound. */
export interface WrongBinary {
  readonly release: string;
  /** Its last message. */
  readonly exits: ReadonlyMap<Input, string>;
}

export interface Program {
  readonly release: string;
  readonly isReleaseAssumed: boolean;
  readonly build: Build | undefined;
  /** What that release does on each directory that has a WAL. */
  readonly starts: ReadonlyMap<Input, DamagedStart>;
  readonly wrongBinary?: WrongBinary | undefined;
}

const fittingRelease = (seen: readonly string[], version: string): string | undefined =>
  seen.find((one) => minorOf(one) === minorIn(version) || version === '') ?? DEFAULT_RELEASES[minorIn(version)];

/** For a replay of a history with that cluster version, before anything has run. */
export const likelyRelease = ({release, seenReleases}: ProgramGiven, version: string): string =>
  release ?? fittingRelease(seenReleases, version) ?? newestOf();

function startsOf(inputs: readonly Input[], release: string, build: Build | undefined): Program['starts'] {
  const engine = build && onBuilds({[release]: build});
  const start = (input: Input): DamagedStart =>
    startOn({root: '', files: new Map(filesForStart(input, release))}, release, engine);
  const directories = inputs.filter(({kind, survey}) => kind === 'directory' && survey.wal !== undefined);
  return new Map(directories.map((input) => [input, start(input)]));
}

function wrongBinaryOf(tried: Pick<Program, 'release' | 'starts'>, fitting: Program): WrongBinary | undefined {
  const exits = [...tried.starts].flatMap(([input, {exit}]) =>
    exit !== undefined && fitting.starts.get(input)?.acceptsWrites === true ? [[input, exit] as const] : [],
  );
  return exits.length === 0 ? undefined : {release: tried.release, exits: new Map(exits)};
}

/** `version`: the cluster version of the data. Throws InputError. */
export function programOf(given: ProgramGiven, version: string): Program {
  const {inputs, configs, release: named, build, seenReleases, logFacts} = given;
  const minor = minorIn(version);
  const programFor = (release: string, own?: Build): Program => ({
    release,
    isReleaseAssumed: release !== named && !seenReleases.includes(release),
    build: own,
    starts: startsOf(inputs, release, own),
  });
  const fitting = fittingRelease(seenReleases, version);
  // The operator is told to install it, so it is the release that the logs show, or the newest.
  const instead = (tried: Pick<Program, 'release' | 'starts'>): Program | undefined => {
    const exits = [...tried.starts.values()].some(({exit}) => exit !== undefined);
    if (!exits || fitting === undefined || minor === '' || minorOf(tried.release) === minor) return undefined;
    const program = programFor(seenReleases.includes(fitting) ? fitting : newestOf(minor));
    const wrongBinary = wrongBinaryOf(tried, program);
    return wrongBinary && {...program, wrongBinary};
  };
  if (named !== undefined) {
    const program = programFor(named, build);
    return instead(program) ?? program;
  }
  if (fitting === undefined)
    throw new InputError(
      !version
        ? 'the cluster version of the data is unknown; give the release with --release'
        : `the cluster version of the data is ${version}, which this etcdsim does not know; give that etcd with --binary`,
    );
  const others = [...new Set([...(logFacts?.releases ?? []), ...configs].map(({release}) => release))].flatMap(
    (release) =>
      release !== undefined && minorOf(release) !== minorOf(fitting) && isReleased(release) && isSince(release, '3.0.0')
        ? [release]
        : [],
  );
  const [other] = others.flatMap((release) => instead({release, starts: startsOf(inputs, release, undefined)}) ?? []);
  return other ?? programFor(fitting);
}
