// base/limits.ts: every limit of the size of users' input. `npm run docs` prints this table into docs/formats.md.

export interface Limit {
  readonly value: number;
  readonly unit: 'bytes' | 'characters' | 'seconds' | 'count';
  /** What it limits, as a noun phrase. */
  readonly what: string;
}

const MIB = 2 ** 20;
const HOUR = 3_600;

export const LIMITS = {
  // Close to the longest string of V8.
  documentSize: {
    value: 400 * MIB,
    unit: 'bytes',
    what: 'a run record, a plan in JSON, or a file of a robustness report',
  },
  // The parser needs about a hundred times as much memory.
  yamlSize: {value: 16 * MIB, unit: 'characters', what: 'a case in YAML or JSON, or a plan in YAML'},
  // About 40,000 lines.
  acceptSize: {value: 4 * MIB, unit: 'bytes', what: 'an accept file'},
  // The output of `helm template` has all objects of an application.
  configSize: {value: 4 * MIB, unit: 'bytes', what: 'a file of `--config`'},
  // Five members at etcd's largest quota, with their logs.
  unpackedSize: {
    value: 65_536 * MIB,
    unit: 'bytes',
    what: "etcd's files in an archive, when they are unpacked; for `recover`, all files of all archives",
  },
  // A zip of a ticket, with a tar.gz of each machine, with the zip of a snapshot of k3s, is 3.
  archiveDepth: {
    value: 5,
    unit: 'count',
    what: 'levels of archives inside archives for `recover`; a tar.gz is one level',
  },
  // The WAL of k3s is 9 folders below the root of its machine.
  folderDepth: {
    value: 20,
    unit: 'count',
    what: 'levels of folders that `recover` searches; it names deeper ones as skipped',
  },
  // Their list is kept in memory.
  searchedFiles: {value: 100_000, unit: 'count', what: 'files and folders in the inputs of `recover`'},
  // The archive of a release has about 25 MB.
  downloadSize: {value: 1_024 * MIB, unit: 'bytes', what: 'the archive of a release that is downloaded'},
  // Their list is kept in memory. At this limit, unpacking needs about 250 MB.
  imageFiles: {value: 100_000, unit: 'count', what: 'files and folders in all layers of an image'},
  imageNames: {value: 8 * MIB, unit: 'characters', what: 'the paths of these files, and the targets of their links'},
  // Real ones have a few KB.
  imageDocument: {value: 4 * MIB, unit: 'bytes', what: 'a manifest or the configuration of an image'},
  yamlValues: {value: 5_000_000, unit: 'count', what: 'values in a YAML document, with all aliases expanded'},
  // etcd's default --max-txn-ops allows 128 nested transactions, and each takes up to four levels.
  nesting: {value: 600, unit: 'count', what: 'levels of lists and objects in YAML, JSON and EDN'},
  historyLine: {value: 4 * MIB, unit: 'characters', what: 'one line or operation of a Jepsen or Porcupine history'},
  historyOperations: {value: 1_000_000, unit: 'count', what: 'operations in a Jepsen or Porcupine history'},
  members: {value: 9, unit: 'count', what: 'initial members of a cluster'},
  planSteps: {value: 1_000, unit: 'count', what: 'steps of the operator in a plan'},
  planFaults: {value: 100_000, unit: 'count', what: 'faults in a plan'},
  planRequests: {value: 100_000, unit: 'count', what: 'requests that a plan lists'},
  planTime: {value: 12 * HOUR, unit: 'seconds', what: 'each time in a plan'},
  planMemory: {
    value: 2_000_000_000,
    unit: 'bytes',
    what: 'the estimated memory of a plan: about 200,000 operations with small values',
  },
  planTicks: {value: 10_000_000, unit: 'count', what: 'heartbeat intervals in a plan'},
  caseCalls: {
    value: 200_000,
    unit: 'count',
    what: 'requests and other actions of a case, including the operations of `traffic`',
  },
  caseTime: {value: 24 * HOUR, unit: 'seconds', what: 'the virtual time of a case'},
  caseBusyTime: {value: 10, unit: 'seconds', what: 'the CPU time that the code of a case may use without waiting'},
  // The record contains them.
  programFiles: {value: 16 * MIB, unit: 'bytes', what: 'all files of a Go program that runs next to binaries'},
  // One line of the journal has it, in base64.
  servedFile: {value: 256 * MIB, unit: 'bytes', what: 'each file of the data with which a served cluster starts'},
  servedPart: {
    value: 64 * MIB,
    unit: 'bytes',
    what: 'the estimated memory of a served history that is recorded whole; a longer one is checked in parts of this size',
  },
  // The judge cannot forget these. `serve` warns when one of the three limits is reached, and continues to serve.
  servedCalls: {
    value: 1_000_000,
    unit: 'count',
    what: 'the calls outside the KV service that are checked in a served run',
  },
  servedInputs: {
    value: 300_000,
    unit: 'count',
    what: 'the inputs that are checked in a served run on binaries, or after a restore',
  },
  servedBytes: {value: 100 * MIB, unit: 'bytes', what: 'the size of these inputs'},
} as const satisfies Record<string, Limit>;

export type LimitName = keyof typeof LIMITS;

/** The value for people: `400 MiB`, `200,000`, `12 hours`. */
export function limitText(name: LimitName): string {
  const {value, unit}: Limit = LIMITS[name];
  const grouped = String(value).replace(/\B(?=(\d{3})+$)/g, ',');
  if (unit === 'count') return grouped;
  if (unit === 'seconds') return value % HOUR === 0 ? `${value / HOUR} hours` : `${grouped} seconds`;
  return unit === 'bytes' && value % MIB === 0 ? `${value / MIB} MiB` : `${grouped} ${unit}`;
}
