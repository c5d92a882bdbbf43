// cli/upgrade/upgrade-gate.ts: the options --accept and --fail-on of `upgrade`, and its exit code.
import {printable} from '../../base/printable.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import type {AnswerDocument} from '../../commands/upgrade/document/document.ts';
import type {FleetRow} from '../../commands/upgrade/fleet/fleet-report.ts';
import {gateOf, gateOfGaps} from '../../commands/upgrade/gate.ts';
import type {Gate} from '../../commands/upgrade/gate-result.ts';
import {newerPatchThan} from '../../deployment/binaries/newer-patch.ts';
import type {Unjudged} from '../../deployment/config/member-config.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import {type Conclusion, conclude, type Evidence} from '../../history/conclusion.ts';
import {minorOf} from '../../server-core/release/release.ts';

export interface GateGiven {
  /** NAME, or CLUSTER:NAME. */
  readonly acceptedNames?: readonly string[];
  readonly failOnNotice?: boolean;
  readonly failOnNewerPatch?: boolean;
}

export const releasesOf = ({upgrade}: UpgradeAnswer): string[] =>
  stagesFrom(upgrade.route, upgrade.now).map(({release}) => release);

export class Gatekeeper {
  private readonly given: GateGiven;
  /** By minor. */
  private readonly newerPatches = new Map<string, Promise<string | undefined>>();
  private readonly used = new Set<string>();

  constructor(given: GateGiven) {
    this.given = given;
  }

  /** Asks the server of releases, if the job wants that. Throws InputError. */
  async newerPatchFor(target: string): Promise<string | undefined> {
    if (this.given.failOnNewerPatch !== true) return undefined;
    const minor = minorOf(target);
    return this.newerPatches.getOrInsertComputed(minor, () =>
      newerPatchThan(target, '--fail-on newer-patch', console.error),
    );
  }

  /** `cluster`: its name, if it has a configuration. Throws InputError. */
  async judge(answer: UpgradeAnswer, cluster: string | undefined): Promise<Gate> {
    const {failOnNotice: failsOnNotices = false} = this.given;
    const newerPatch = await this.newerPatchFor(releasesOf(answer).at(-1) ?? '');
    return this.withAccepted(cluster, (accepted) => gateOf(answer, {accepted, failsOnNotices, newerPatch}));
  }

  /** For a row that has no answer. */
  judgeGaps(gaps: readonly Unjudged[], row: string): Gate {
    return this.withAccepted(row, (accepted) => gateOfGaps(gaps, accepted));
  }

  private withAccepted(cluster: string | undefined, gateWith: (accepted: readonly string[]) => Gate): Gate {
    const {acceptedNames = []} = this.given;
    const nameIn = (text: string): string => (text.startsWith(`${cluster}:`) ? text.slice(`${cluster}:`.length) : text);
    const gate = gateWith(acceptedNames.map(nameIn));
    for (const text of acceptedNames) if (gate.items.some(({name}) => name === nameIn(text))) this.used.add(text);
    return gate;
  }

  /** A name that is no longer needed is no mistake, because clusters get upgraded. */
  warnOfUnused(): void {
    for (const name of this.given.acceptedNames ?? [])
      if (!this.used.has(name)) console.error(printable(`warning: --accept ${name}: no answer has this name`));
  }
}

export function rowOf(
  name: string,
  answer: UpgradeAnswer,
  {verdict}: Pick<AnswerDocument, 'verdict'>,
  gate: Gate,
): FleetRow {
  const releases = releasesOf(answer);
  const remarks = verdict.blocks.flatMap((block) => (block.kind === 'list' ? block.items : []));
  return {name, from: releases[0], to: releases.at(-1), headline: verdict.headline, remarks, ...gate};
}

/** A cluster that has the target needs no run. One without an answer counts only once the user has accepted that. */
export function conclusionOf(
  judged: readonly {readonly answer: UpgradeAnswer | undefined; readonly gate: Gate}[],
  ...more: readonly Evidence[]
): Conclusion {
  const has = (result: Gate['result']): boolean => judged.some(({gate}) => gate.result === result);
  const found = has('failed') ? 'violation' : has('undecided') ? 'unknown' : 'ok';
  const count = Math.min(
    ...judged.map(({answer}) => (answer === undefined || answer.isUpToDate === true ? 1 : answer.runCount)),
  );
  return conclude(found, {count, lack: 'no cluster was tried', advice: 'describe yours with fewer options'}, ...more);
}
