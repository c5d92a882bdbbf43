// runs/causes/explanations.ts: the explanation of a cause from night to night: when it is reused, continued or replaced.
// Guarantee: an explanation of the same failure is replaced only by a better one.
import {existsSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {SMALL_FILE} from '../../base/run-files.ts';
import {CAUSES_FOLDER, type ExplainedDiagnosis} from '../../explain/save-explanation.ts';
import {engineOf} from '../../history/engine.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {Story} from '../../reports/story/story.ts';
import {copyMoved, movedExplanation, type NewPath} from '../output/moved-paths.ts';
import {RUNS_FOLDER} from '../output/result-store.ts';
import {type CampaignSpec, isReview} from '../spec.ts';
import type {State} from '../state/state.ts';
import {type Group, type KeptRun, pathInside, type SavedExplanation, type SmallCase} from './found.ts';
import {copiedFirstPage} from './kept-first-page.ts';
import {nameOfCure, printedNameOf} from './names.ts';

/** In the output folder. A continued explanation is written here, until it is known to be the better one. */
export const DRAFTS_FOLDER = '.drafts';
/** After so many nights in which a continuation has gained nothing, the time is better spent on new seeds. */
const FRUITLESS_MAX = 2;

export const folderOfCause = (name: string): string => `${CAUSES_FOLDER}/${printedNameOf(name)}`;

/** A record replays only with the same etcdsim and the same binaries. */
const programsOf = ({code, overrides}: CampaignSpec): string =>
  fingerprintOf([
    code,
    Object.values(buildsIn(overrides) ?? {}).map(({sha256, driver}) => sha256 + (driver?.sha256 ?? '')),
  ]);

export const canContinue = ({isCutShort, triedIn, fruitlessCount = 0}: SavedExplanation, {id}: CampaignSpec): boolean =>
  isCutShort === true && triedIn !== id && fruitlessCount < FRUITLESS_MAX;

interface Campaign {
  readonly out: string;
  readonly spec: CampaignSpec;
  readonly state: State;
  readonly stateFolder?: string | undefined;
}

/** What the explanation of a run has given. */
export interface Explained {
  /** See Attribution. It is examined only if the diagnosis names another cause than the task did. */
  readonly hasOther?: boolean;
  readonly diagnosis: ExplainedDiagnosis;
  readonly folder: string;
  readonly story: Pick<Story, 'title' | 'small' | 'lead'>;
  /** Of the story. */
  readonly eventCount?: number;
  readonly isCutShort?: boolean;
  readonly lines: readonly string[];
  readonly small: SmallCase;
  readonly binary?: SavedExplanation['binary'];
  readonly changed?: SavedExplanation['changed'];
}

export class Explanations {
  private readonly campaign: Campaign;

  constructor(campaign: Campaign) {
    this.campaign = campaign;
  }

  /** Gives a cause the explanation that the state has for it. In a review, an explanation is about the change, so none fits. */
  reuse(group: Group): void {
    const {out, spec, state, stateFolder} = this.campaign;
    const earlier = state.causes.find(({name}) => name === group.name);
    if (group.explanation !== undefined || isReview(spec)) return;
    if (earlier?.explanation === undefined || stateFolder === undefined) return;
    // The model and a binary can break one rule for different reasons.
    if (earlier.small?.isReal !== (engineOf(spec).program === 'binary')) return;
    const copy = copiedExplanation(earlier.explanation, {
      from: stateFolder,
      to: out,
      folder: folderOfCause(group.name),
    });
    if (copy === undefined) return;
    group.explanation = {...copy, reused: copy.programs === programsOf(spec) ? 'same-programs' : 'other-programs'};
    group.diagnosis = {...group.diagnosis, cure: earlier.cure, certainty: earlier.certainty};
  }

  /** For a cause that the night may not see: its explanation, or else its first page. */
  recall(group: Group): void {
    const {out, state, stateFolder} = this.campaign;
    this.reuse(group);
    const {firstPage} = state.causes.find(({name}) => name === group.name) ?? {};
    if (group.explanation !== undefined || firstPage === undefined || stateFolder === undefined) return;
    // The folder of the cause stays free for an explanation.
    const folder = `${RUNS_FOLDER}/earlier-${printedNameOf(group.name)}`;
    group.firstPage = copiedFirstPage(firstPage, {from: stateFolder, to: out, folder});
  }

  /** Takes back a reused explanation. */
  drop(group: Group): void {
    if (group.explanation?.reused === undefined) return;
    rmSync(join(this.campaign.out, group.explanation.folder), {recursive: true, force: true});
    group.explanation = undefined;
  }

  /** The output folder for the next explanation of a cause. */
  outFor({name, explanation}: Group): string {
    const {out} = this.campaign;
    return explanation === undefined ? out : join(out, DRAFTS_FOLDER, printedNameOf(name));
  }

  /** The cause gets this explanation, unless it has one that is as good. `written.out`: from outFor(). */
  offer(group: Group, written: {readonly out: string}, run: KeptRun, explained: Explained): void {
    const {out, spec} = this.campaign;
    const before = group.explanation;
    const isDraft = written.out !== out;
    const explanation = savedOf(explained, written.out, spec);
    const diagnosis = explained.diagnosis.isUndecided === true ? group.diagnosis : explained.diagnosis;
    const isOfSameCause = nameOfCure(explained.diagnosis) === (group.diagnosis && nameOfCure(group.diagnosis));
    const isBetter = isOfSameCause && betterFirst({explanation, diagnosis: explained.diagnosis}, group) < 0;
    if (before === undefined || (isDraft && isBetter)) {
      const places = {from: written.out, to: out, folder: folderOfCause(group.name)};
      group.explanation = isDraft ? copiedExplanation(explanation, places) : explanation;
      group.diagnosis = diagnosis;
      group.small = this.smallOf(run, explained.small);
    } else if (isDraft) {
      const fruitlessCount = explained.isCutShort === true ? (before.fruitlessCount ?? 0) + 1 : FRUITLESS_MAX;
      group.explanation = {...before, triedIn: spec.id, fruitlessCount};
    }
    if (isDraft) rmSync(written.out, {recursive: true, force: true});
  }

  /** The record of a replay does not say whether a campaign has chosen its releases, or whether it was shrunk before. */
  private smallOf(run: KeptRun, small: SmallCase): SmallCase {
    const replayed = this.campaign.state.causes.find(({name}) => name === run.replayOf)?.small;
    if (replayed === undefined) return small;
    const releases = replayed.releases.length > 0 ? run.releases : small.releases;
    return {...small, releases, isSmall: small.isSmall || replayed.isSmall};
  }
}

function savedOf(
  {diagnosis, folder, story, eventCount, isCutShort, lines, binary, changed}: Explained,
  out: string,
  spec: CampaignSpec,
): SavedExplanation {
  const {faults, operations, steps, requests} = story.small;
  return {
    folder: pathInside(out, folder),
    title: story.title,
    lines: [...lines],
    lead: story.lead,
    faults,
    operations,
    steps,
    requests,
    events: eventCount,
    bugsOnModel: diagnosis.bugsOnModel,
    binary,
    changed,
    isCutShort,
    triedIn: spec.id,
    programs: programsOf(spec),
  };
}

type Ranked = Pick<Group, 'explanation' | 'diagnosis'>;

/** A proof counts most, then how little there is to read, and then that nothing has cut it short. */
export function betterFirst(a: Ranked, b: Ranked): number {
  const lacks = ({explanation}: Ranked): number => Number(explanation === undefined);
  const doubtOf = ({diagnosis}: Ranked): number =>
    ['proven', 'possible', 'unknown'].indexOf(diagnosis?.certainty ?? 'unknown');
  if (a.explanation === undefined || b.explanation === undefined) return lacks(a) - lacks(b);
  return (
    doubtOf(a) - doubtOf(b) ||
    lengthOf(a.explanation) - lengthOf(b.explanation) ||
    Number(a.explanation.isCutShort === true) - Number(b.explanation.isCutShort === true) ||
    // Of the copies that shards have of one explanation, this is the one that a shard has tried to continue.
    (b.explanation.fruitlessCount ?? 0) - (a.explanation.fruitlessCount ?? 0)
  );
}

const lengthOf = ({faults, steps = 0, operations, requests = operations, events = 0}: SavedExplanation): number =>
  faults + steps + requests + events;

/**
 * Copies its files from below `from` to `folder` below `to`, which they replace. Undefined: they are missing, as in a state of which
 * only state.json was restored, or the disk does not take them. The cause is then explained again.
 */
export function copiedExplanation(
  explanation: SavedExplanation,
  {from, to, folder}: {readonly from: string; readonly to: string; readonly folder: string},
): SavedExplanation | undefined {
  const [source, target] = [join(from, explanation.folder), join(to, folder)];
  if (![SMALL_FILE, 'index.html'].every((file) => existsSync(join(source, file)))) return undefined;
  // The folder has its own copy of the original run, so no command needs another folder.
  const newPath: NewPath = (place, file) =>
    place === explanation.folder || existsSync(join(source, file)) ? join(target, file) : undefined;
  try {
    rmSync(target, {recursive: true, force: true});
    copyMoved(source, target, newPath);
  } catch (error) {
    if (error instanceof SyntaxError || (error instanceof Error && 'syscall' in error)) return undefined;
    throw error;
  }
  return {...movedExplanation(explanation, newPath), folder};
}
