// commands/diagnose/trouble.ts: an ordinary cause of trouble, and the runs that provoke it on real binaries.

import type {MemberStory} from '../../deployment/examination/logs/story.ts';
import type {Client} from '../../library/api/client.ts';
import type {Flags} from '../../library/api/member.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import type {Member} from '../../library/run/member.ts';
import type {Condition, Situation} from './situation.ts';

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

/** Text is compared without its case and spaces; a pattern sees the entry as it is quoted. */
export type Words = string | RegExp;

/** In lower case. With further words, it counts only in an entry that has one of them too. */
export type ReportedPhrase = string | readonly [phrase: string, ...words: Words[]];

/** Phrases that no run here prints, or that say more than a run can show. They come from source code and public reports. */
export interface Reported {
  /** They count like the words of an exit. */
  readonly decisive?: readonly ReportedPhrase[];
  readonly other?: readonly ReportedPhrase[];
  /** They are decisive only in a log that also has one of the phrases of `context`. */
  readonly decisiveInContext?: readonly ReportedPhrase[];
  /** They count if there is little else. */
  readonly weak?: readonly ReportedPhrase[];
  /** They count only if several of their entries agree in what the pattern finds, which shows that nothing moves. */
  readonly stuck?: readonly (readonly [phrase: string, pattern: RegExp])[];
  /** The phrases above do not count if one of these follows them in their log. */
  readonly until?: readonly string[];
  /** An entry with one of these words is no evidence for the cause, whatever its phrase. */
  readonly except?: readonly Words[];
  /** A log with the first phrase is no evidence for the cause, unless it also has one of the others. */
  readonly exceptLog?: readonly [phrase: string, ...unless: string[]];
  /** They are no evidence by themselves, but show the occasion for the cause. */
  readonly context?: readonly string[];
}

/** The best line of a cause, with the release that has written it, if the tables describe that. */
export interface Occurrence {
  readonly text: string;
  readonly release: string | undefined;
  readonly situation: Situation;
}

export type Advice = Partial<Pick<Trouble, 'check' | 'remedy'>>;

export interface Trouble {
  readonly title: string;
  /** How to tell it from similar causes. */
  readonly check: string;
  /** With `copyFirst`, if it removes or overwrites data. */
  readonly remedy: string;
  /** Other causes often lead to it, so its lines are weaker evidence, and no evidence for them. */
  readonly isSymptom?: true;
  /** The id of a vaguer symptom. This one is shown in its place, and follows from the same causes. */
  readonly refines?: string;
  /** Its phrases do not tell several causes apart. It is shown only if the first of those would be a guess. */
  readonly isUndecided?: true;
  /** Its runs need a binary of the previous minor release too. */
  readonly needsOlder?: true;
  readonly provocations?: readonly Provocation[];
  readonly reported?: Reported;
  /** States of the cluster that are evidence for it. */
  readonly shownBy?: readonly Condition[];
  /** What to say in place of `check` and `remedy`, where the input allows more precise words. */
  readonly advise?: (occurrence: Occurrence) => Advice;
  /** Ids of the causes and bugs that can follow from it, besides those of any exit. It is ranked above them, unless it appears later. */
  readonly leadsTo?: readonly string[];
  /** A factor for its phrases, in place of that of a symptom. Below 1, it explains no other cause. */
  readonly weigh?: (stories: readonly MemberStory[]) => number;
}

export type Troubles = Readonly<Record<string, Trouble>>;
