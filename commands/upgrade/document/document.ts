// commands/upgrade/document/document.ts: the answer of `etcdsim upgrade` as a document. The terminal and the page both print it, so they say the same.

import type {Allowed} from '../../../deployment/steps/setting.ts';
import type {Safety} from '../answer.ts';
import type {Gate} from '../gate-result.ts';

/** One line of the table that compares clusters and routes. */
export interface RouteRow {
  /** Empty: that of the row above. */
  readonly path: string;
  /** The kind of cluster. */
  readonly label: string;
  readonly result: string;
  /** Who has such a cluster. */
  readonly note?: string | undefined;
}

/** All texts are plain, and not yet broken into lines. */
export type Block =
  | {readonly kind: 'text'; readonly label?: string; readonly text: string}
  | {readonly kind: 'list'; readonly items: readonly string[]}
  | {readonly kind: 'facts'; readonly rows: readonly {readonly label: string; readonly text: string}[]}
  | {readonly kind: 'routes'; readonly rows: readonly RouteRow[]};

export interface AnswerSection {
  /** In this order. `problem` is there once for each problem; `scope` says what was tried, assumed and not tried. */
  readonly name:
    | 'read'
    | 'states'
    | 'problem'
    | 'lists'
    | 'binaries'
    | 'configuration'
    | 'regressions'
    | 'changes'
    | 'cost'
    | 'gate'
    | 'scope';
  readonly title?: string;
  readonly blocks: readonly Block[];
}

export interface Verdict {
  readonly safety: Safety;
  /** The first line: `NOT SAFE IF a member joined as a learner. Upgrade to 3.5.33 first.` */
  readonly headline: string;
  /** The parts of the headline, for a page that has the verdict in its title: what follows `IF`, and the rest. */
  readonly condition: string | undefined;
  readonly summary: string;
  /** What else is needed to decide. */
  readonly blocks: readonly Block[];
}

export interface AnswerDocument {
  readonly verdict: Verdict;
  /** None is empty. */
  readonly sections: readonly AnswerSection[];
}

/** What the command line adds to the answer. */
export interface Circumstances {
  /** The user did not give the present release. */
  readonly isReleaseAssumed?: boolean;
  /** The user has said which releases the cluster ran earlier, or that it ran none. */
  readonly isPastGiven?: boolean;
  /** The kinds of clusters that the options have named. */
  readonly chosen?: Allowed;
  /** The releases that were added to the route, because etcd cannot skip a minor. */
  readonly addedStops?: readonly string[];
  /** The plan follows the answer. */
  readonly hasPlan?: boolean;
  /** Sentences about the input and the runs. */
  readonly notes?: readonly string[];
  readonly gate?: Gate;
}

export const paragraph = (text: string, label?: string): Block => ({
  kind: 'text',
  text,
  ...(label === undefined ? {} : {label}),
});

/** No block if there are no items. */
export const bullets = (items: readonly string[]): Block[] => (items.length === 0 ? [] : [{kind: 'list', items}]);
