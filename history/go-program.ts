// history/go-program.ts: the user's Go program as a record describes it. The pages contain this file, so it uses no schema.

export const REPLICAS_MAX = 9;

/** A Go program of the user, which runs next to binaries. The hash identifies it, and the path is where it was. */
export interface GoProgram {
  readonly file: string;
  readonly sha256: string;
  readonly args: readonly string[];
  /** Its environment, in addition to what etcdsim sets. */
  readonly variables: Readonly<Record<string, string>>;
  /** In base64, by the paths under which the user knows them. */
  readonly files: Readonly<Record<string, string>>;
  /** It is a server: so many replicas run until the end, and are restarted if they exit. Absent: it runs once. */
  readonly replicas?: number | undefined;
  /** Keys and values that are put before it starts. */
  readonly keys?: Readonly<Record<string, string>> | undefined;
  /** Ports of its own machine that lead to the members: the first to m1, and so on. */
  readonly localPorts?: readonly number[] | undefined;
  /** The members serve it with TLS, which hides its requests. */
  readonly tls?: ProgramTls | undefined;
  /** What it has done in a run without faults. */
  readonly profile?: ProgramProfile | undefined;
}

/** What a program has done in a run without faults, so that faults can be spread over it. Times count from the start of the run. */
export interface ProgramProfile {
  /** Absent: it did not end by itself. */
  readonly endUs?: number;
  /** A sample of the times of all its requests, and of those of each kind. */
  readonly requestsUs: readonly number[];
  readonly writesUs: readonly number[];
  readonly watchesUs: readonly number[];
  readonly writeCount: number;
  readonly watchCount: number;
  /** The shortest TTL of its leases; absent: it has none. */
  readonly ttlUs?: number;
  /** It has leases, and also writes keys without one, as under a lock. */
  readonly mayLock: boolean;
  readonly logsIn: boolean;
  /** What is not emulated, and has not kept it from passing. */
  readonly unsupported: readonly string[];
}

/** How the members serve the program. The texts are PEM. */
export interface ProgramTls {
  readonly cert: string;
  readonly key: string;
  /** The program must show a certificate of this CA. */
  readonly ca?: string;
  /** All certificates are valid from then on, so the clocks begin there. */
  readonly validFromMs: number;
  /** The options that have named the files. */
  readonly options: readonly string[];
}

/** The name of its file, without the folder, which is another one on each computer. */
export const nameOfProgram = ({file}: GoProgram): string => file.slice(file.lastIndexOf('/') + 1);

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> => Object(value);
const textsOf = (value: unknown): Record<string, string> =>
  Object.fromEntries(Object.entries(fieldsOf(value)).map(([name, text]) => [name, String(text)]));
const wordsOf = (value: unknown): string[] => Object.values(textsOf(value));
const countOf = (value: unknown): number => (Number.isSafeInteger(value) ? Math.max(0, Number(value)) : 0);
const countsOf = (value: unknown): number[] => Object.values(fieldsOf(value)).map(countOf);

/** A record is the user's input, so the value may have any form. */
export function programOf(value: unknown): GoProgram {
  const {file, sha256, args, variables, files, replicas, keys, localPorts, tls, profile} = fieldsOf(value);
  return {
    file: String(file),
    sha256: String(sha256),
    args: wordsOf(args),
    variables: textsOf(variables),
    files: textsOf(files),
    ...(replicas !== undefined && {replicas: Math.min(REPLICAS_MAX, Math.max(1, countOf(replicas)))}),
    ...(keys !== undefined && {keys: textsOf(keys)}),
    ...(localPorts !== undefined && {localPorts: countsOf(localPorts)}),
    ...(tls !== undefined && {tls: tlsOf(tls)}),
    ...(profile !== undefined && {profile: profileIn(profile)}),
  };
}

function tlsOf(value: unknown): ProgramTls {
  const {cert, key, ca, validFromMs, options} = fieldsOf(value);
  return {
    cert: String(cert),
    key: String(key),
    ...(ca !== undefined && {ca: String(ca)}),
    validFromMs: countOf(validFromMs),
    options: wordsOf(options),
  };
}

function profileIn(value: unknown): ProgramProfile {
  const {endUs, requestsUs, writesUs, watchesUs, writeCount, watchCount, ttlUs, mayLock, logsIn, unsupported} =
    fieldsOf(value);
  return {
    ...(endUs !== undefined && {endUs: countOf(endUs)}),
    requestsUs: countsOf(requestsUs),
    writesUs: countsOf(writesUs),
    watchesUs: countsOf(watchesUs),
    writeCount: countOf(writeCount),
    watchCount: countOf(watchCount),
    ...(ttlUs !== undefined && {ttlUs: countOf(ttlUs)}),
    mayLock: mayLock === true,
    logsIn: logsIn === true,
    unsupported: wordsOf(unsupported),
  };
}
