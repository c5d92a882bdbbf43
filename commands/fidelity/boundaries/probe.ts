// commands/fidelity/boundaries/probe.ts: the smallest steps that show a change of etcd, and what one release answers to them, simulated or real.

import {reasonIn} from '../../../cluster/engines/binary/last-words.ts';
import type {ClusterOptions} from '../../../library/api/case.ts';
import {MemberExited} from '../../../library/run/errors.ts';
import {EtcdError} from '../../../library/run/etcd-error.ts';
import type {Context} from '../../../library/run/simulate.ts';
import {runCase} from '../../../library/run/simulate.ts';
import type {Change, Changes, Switches} from '../../../server-core/release/ledger/change.ts';
import {isOn} from '../../../server-core/release/ledger/change.ts';
import {LEDGER_MINORS} from '../../../server-core/release/ledger/release-set.ts';
import {releasesOf} from '../../../server-core/release/released.ts';
import {Raw} from './raw.ts';

/** What a probe receives: a case's context, and raw calls. */
export interface ProbeContext extends Context {
  /** Connects once. */
  readonly raw: () => Promise<Raw>;
}

/** The steps of a probe. The result contains only what does not change from run to run: no ids, times or ports. */
export interface Probe extends Omit<ClusterOptions, 'etcd' | 'release' | 'seed'> {
  readonly show: (context: ProbeContext) => Promise<unknown>;
  /** The releases that the steps also start. */
  readonly others?: readonly string[];
}

/** A case of scenarios/cases/ that fails on one side of the boundary, without `.case.ts`. */
export interface ShownByCase {
  readonly case: string;
}

/** Why no steps show the change reliably, for example because it depends on chance. */
export interface NotShown {
  readonly notShown: string;
}

/** One entry for each switch of a table. */
export type Probes<Table extends Changes> = {
  readonly [Name in keyof Switches<Table>]: Probe | ShownByCase | NotShown;
};

/**
 * What a release answers: the result as JSON, or the error that ended the steps, then the members that exited. `etcd`: real binaries by
 * release.
 */
export async function answerOf(
  {show, others: _others, ...options}: Probe,
  release: string,
  etcd?: Readonly<Record<string, string>>,
): Promise<string> {
  let shown: unknown;
  let rawCount = 0;
  const cluster = {members: 1, ...options, release, ...(etcd === undefined ? {} : {etcd})};
  const endsBroken = 'only the requests of the probe may cause the exits that belong to its answer';
  const run = await runCase({...cluster, endsBroken}, async (context) => {
    shown = await show({...context, raw: () => Raw.open(context.cluster, `raw${++rawCount}`)});
  });
  const exits = run.findings
    .filter(({rule}) => rule === 'member-exited')
    .map(({member, error = ''}) => `${member} exited unexpectedly: ${reasonIn(error)}`);
  const isAnswer = run.failure instanceof EtcdError || run.failure instanceof MemberExited;
  // A mistake in the probe is no answer of etcd.
  if (run.failure !== undefined && !isAnswer && exits.length === 0) throw run.failure;
  const result = run.failure === undefined ? shown : String(run.failure);
  return JSON.stringify(exits.length === 0 ? (result ?? null) : {result, exits});
}

/** Two neighbouring releases, of which only one has the change. */
export type Boundary = readonly [before: string, after: string];

/** The boundaries of a change, oldest first: in each minor, and between the last release of a minor and the first of the next one. */
export function boundariesOf(change: Change): Boundary[] {
  const releases = LEDGER_MINORS.flatMap(releasesOf);
  return releases.flatMap((release, i) => {
    const next = releases[i + 1];
    return next === undefined || isOn(change, release) === isOn(change, next) ? [] : [[release, next] as const];
  });
}
