// cluster/engines/model/simulated-options.ts: what a caller can choose for a simulated cluster, and what it can receive from it.

import type {FileData} from '../../../base/env/file-image.ts';
import type {VirtualEngine} from '../../../history/engine.ts';
import type {Exemptions} from '../../../history/exemptions.ts';
import type {ProgramTls} from '../../../history/go-program.ts';
import type {ServerConfig, ServerDefects} from '../../../server-core/server/config.ts';
import type {LogLine} from '../../../server-core/server/member-log.ts';
import type {DiskOptions} from '../../../sim/disk.ts';
import type {WorldOptions} from '../../../sim/world.ts';
import type {Transcript} from '../../control/members/transcript.ts';
import type {Moments} from '../../evidence/moments.ts';
import type {RunView} from '../../evidence/specification/run-view.ts';
import type {StepRecording} from '../../evidence/step-recording.ts';
import type {MemberAddresses} from '../../port.ts';
import type {Deployment} from '../../setup/deployment.ts';

export interface SimulatedOptions extends WorldOptions {
  /** Default: the model, seen from inside. */
  readonly engine?: VirtualEngine | undefined;
  readonly exemptions?: Exemptions | undefined;
  readonly disk?: Partial<DiskOptions>;
  /** For binaries: see LinuxSpec. */
  readonly hasCoarseClock?: boolean;
  /** The same. A member whose goroutine spins around a `select` is then reported and killed. */
  readonly guardsSelects?: boolean;
  /** Files that flags such as --auth-token name, by path. */
  readonly keyFiles?: ReadonlyMap<string, Uint8Array>;
  /** Size of a WAL segment; etcd has no flag for it. */
  readonly walSegmentBytes?: number;
  /** The time between two purges of old segments and snapshots; it has none either. */
  readonly purgeUs?: number;
  /** How far the wall clocks of all members are ahead of their usual start, which is in 2020. */
  readonly wallOffsetUs?: number | undefined;
  /** Binaries serve the user's program with these certificates. */
  readonly programTls?: ProgramTls | undefined;
  /** The members' peer URLs begin with https. Only for binaries. */
  readonly hasPeerTls?: boolean | undefined;
  /** Only for binaries. */
  readonly deployment?: Deployment | undefined;
  /** For binaries with symbols: global integers to set. */
  readonly goVariables?: Readonly<Record<string, number>> | undefined;
  /** For binaries; see LinuxSpec. */
  readonly savesWakeUps?: boolean | undefined;
  readonly isMetered?: boolean | undefined;
  /** For binaries: the database is read after each of its syncs. The run is the same with and without that. */
  readonly readsEverySync?: boolean | undefined;
  /** For binaries with gofail: the only failpoints that the run will arm. Default: any. */
  readonly failpoints?: readonly string[];
  /** Deliberate defects of all members. */
  readonly defects?: ServerDefects;
  /** For all members, whatever their flags say. */
  readonly overrides?: Partial<Pick<ServerConfig, 'certificateName' | 'quotaBackendBytes'>>;
  /** Known bugs that no member has, whatever its release is. */
  readonly fixes?: readonly string[];
  /** Members whose URLs are those of real ones, because ids are made from URLs. Others get URLs with their name. */
  readonly addresses?: ReadonlyMap<string, MemberAddresses>;
  /** False: what members do and store is not recorded for checks, because they start on large data. */
  readonly isObserved?: boolean;
  /** For binaries: they are asked for their status, which changes the run. Default: if they are observed. */
  readonly asksForStatus?: boolean;
  /** For binaries: this thread is not bound to one core, because it starts processes that would inherit that. */
  readonly keepsAllCores?: boolean;
  /** Records each step of the members. The run is the same with and without it. */
  readonly steps?: StepRecording | undefined;
  readonly moments?: Moments | undefined;
  /** Receives the starts of members and the calls of clients. Not together with `steps`. */
  readonly transcript?: Transcript | undefined;
  /** For binaries: it keeps what a comparison with another build needs. */
  readonly runView?: RunView | undefined;
  /** For binaries. It ends the members, so the rest of the run means nothing. */
  readonly stacks?: StacksRequest | undefined;
  /** Receives what the members log. The run is the same with and without it. */
  readonly log?: ((line: LoggedLine) => void) | undefined;
}

/** A data directory of a real member. */
export interface MemberData {
  /** Its --name. */
  readonly name: string;
  readonly addresses: MemberAddresses;
  /** By path in the data directory. */
  readonly files: ReadonlyMap<string, FileData>;
  /** Of its log. It differs between copies that were made at different times. */
  readonly lastIndex?: number;
}

/** Asks for the stacks of all goroutines of each member that runs at this time. */
export interface StacksRequest {
  readonly atUs: number;
  readonly receive: (member: string, text: string) => void;
}

/** A line in a member's log, before a logger has written it. */
export interface LoggedLine {
  readonly member: string;
  readonly release: string;
  /** Of its command line: --logger, --log-level and --log-format. */
  readonly flags: Readonly<Record<string, string>>;
  /** Virtual time, and the time on the member's own clock. */
  readonly atUs: number;
  readonly wallUs: number;
  readonly line: LogLine | string;
}
