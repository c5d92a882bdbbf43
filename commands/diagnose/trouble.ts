// commands/diagnose/trouble.ts: an ordinary cause of trouble, and the runs that provoke it on real binaries.
import type {Client} from '../../library/api/client.ts';
import type {Flags} from '../../library/api/member.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import type {Member} from '../../library/run/member.ts';

/** What is wrong with the certificate of a member. */
export type BadCertificate = 'other-ca' | 'other-name' | 'no-name' | 'expired' | 'server-only' | 'other-key';

/** How the next start of a member differs from a correct one. */
export interface Mistake {
  /** They are passed as they are; undefined removes a flag. */
  readonly flags?: Readonly<Record<string, string | undefined>>;
  /** After the flags. */
  readonly word?: string;
  readonly variables?: Readonly<Record<string, string>>;
  readonly certificate?: BadCertificate;
}

export interface Stage {
  readonly cluster: Cluster;
  readonly client: Client;
  /** The first and the last of the initial members. */
  readonly first: Member;
  readonly last: Member;
  readonly release: string;
  /** A binary of the previous minor release. Throws InputError if there is none. */
  older(): string;
  /** Stops the member if it runs, starts it, and gives it some seconds or waits until it exits. */
  restart(member: Member, mistake?: Mistake, options?: Parameters<Member['start']>[0]): Promise<void>;
  /** The error of the call is evidence too. */
  refused(call: Promise<unknown>): Promise<void>;
  write(count: number): Promise<void>;
}

export interface Provocation {
  /** Default: 1. */
  readonly members?: number;
  readonly flags?: Flags;
  readonly hasPeerTls?: true;
  /** The first release that has what it needs, and the first that lacks it again. */
  readonly since?: string;
  readonly before?: string;
  /** The members begin with the previous minor release. */
  readonly beginsOlder?: true;
  readonly run: (stage: Stage) => Promise<unknown>;
}

export interface Trouble {
  readonly title: string;
  /** How to tell it from similar causes. */
  readonly check: string;
  readonly remedy: string;
  /** Other causes often lead to it, so its lines are weaker evidence, and no evidence for them. */
  readonly isSymptom?: true;
  /** Its runs need a binary of the previous minor release too. */
  readonly needsOlder?: true;
  readonly provocations: readonly Provocation[];
}

export type Troubles = Readonly<Record<string, Trouble>>;
