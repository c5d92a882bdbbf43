// commands/campaign/reproductions/night-reproductions.ts: the reproductions of a night's causes, with those that the state has
// kept. They stay in memory too, because a better explanation replaces the whole folder of its cause.

import {existsSync, readdirSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {explained} from '../../../base/host/file-failure.ts';
import {InputError} from '../../../base/input-error.ts';
import type {ReportedCause} from '../../../reports/campaign/campaign-report.ts';
import {nameText} from '../../../reports/campaign/named.ts';
import {printedNameOf} from '../../../runs/causes/names.ts';
import type {Manifest} from '../../../runs/output/manifest.ts';
import {isRecorded} from '../../../runs/state/record-night.ts';
import {inTurnAt, readState} from '../../../runs/state/state.ts';
import {folderOfCause, readReproduction, recordNameOf, writeReproduction} from './cause-folder.ts';
import {dueCauses} from './due-causes.ts';
import {noReproduction, type Reproduction, withRecordName} from './reproduction.ts';

/** In the state. */
const KEPT_FOLDER = 'reproductions';

interface Places {
  readonly out: string;
  readonly stateFolder?: string | undefined;
  /** Without it, a script of the state is never run, and its cause gets a new search. */
  readonly mayExecuteState?: boolean | undefined;
  readonly warn: (line: string) => void;
}

/** A file that cannot be read or written is a warning, because none of them decides the night. */
export class NightReproductions {
  private readonly places: Places;
  private readonly byName = new Map<string, Reproduction | undefined>();

  constructor(places: Places) {
    this.places = places;
  }

  of(cause: ReportedCause): Reproduction | undefined {
    return this.byName.getOrInsertComputed(cause.name, () => {
      const own = this.orWarn(() => readReproduction(join(this.places.out, folderOfCause(cause))));
      const all = [own, this.keptFor(cause)].filter((one) => one !== undefined);
      const [latest] = all.toSorted((a, b) => b.progress.turnCount - a.progress.turnCount);
      // The one in the output folder can be from the state too, with an explanation.
      const isTrusted = latest === undefined || this.places.mayExecuteState === true;
      return isTrusted ? latest : {...latest, progress: {...latest.progress, script: undefined}};
    });
  }

  private keptFor(cause: ReportedCause): Reproduction | undefined {
    const {stateFolder} = this.places;
    if (stateFolder === undefined) return undefined;
    return this.orWarn(() => readReproduction(join(stateFolder, KEPT_FOLDER, nameText(cause))));
  }

  due(causes: readonly ReportedCause[]): ReportedCause[] {
    return dueCauses(causes, (cause) => this.of(cause)?.progress);
  }

  save(cause: ReportedCause, reproduction: Reproduction): void {
    const recordName = recordNameOf(cause);
    const own = recordName === undefined ? reproduction : withRecordName(reproduction, recordName);
    this.byName.set(cause.name, own);
    this.orWarn(() => writeReproduction(join(this.places.out, folderOfCause(cause)), own));
  }

  /** At the end of a night. `hasStep`: it is long enough to write reproductions, so it says which it owes. */
  saveAll(causes: readonly ReportedCause[], hasStep: boolean): void {
    const owed = hasStep ? this.due(causes) : [];
    for (const cause of causes.filter(isOpen)) {
      const lack = owed.includes(cause) ? noReproduction('the night had no time left for it', 0) : undefined;
      const reproduction = this.of(cause) ?? lack;
      if (reproduction !== undefined) this.save(cause, reproduction);
    }
  }

  /** After the night is recorded. The state loses those of the causes that are resolved, or that it no longer has. */
  async keep(causes: readonly ReportedCause[], file: Manifest): Promise<void> {
    const {stateFolder} = this.places;
    if (stateFolder !== undefined && isRecorded(file))
      await inTurnAt(stateFolder, () => this.keepIn(stateFolder, causes));
  }

  private keepIn(stateFolder: string, causes: readonly ReportedCause[]): void {
    const folder = join(stateFolder, KEPT_FOLDER);
    const open = new Map(causes.filter(isOpen).map((cause) => [nameText(cause), this.of(cause)]));
    const resolved = causes.filter((cause) => !isOpen(cause)).map(nameText);
    this.orWarn(() => {
      // A night lists only the causes that it has seen or replayed.
      const known = readState(stateFolder).causes.map(({name}) => printedNameOf(name));
      const isKept = (name: string): boolean => open.has(name) || (known.includes(name) && !resolved.includes(name));
      explained(folder, 'write', () => {
        for (const name of existsSync(folder) ? readdirSync(folder) : [])
          if (!isKept(name)) rmSync(join(folder, name), {recursive: true});
      });
      for (const [name, one] of open) if (one !== undefined) writeReproduction(join(folder, name), one);
    });
  }

  private orWarn<T>(work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      this.places.warn(`warning: ${error.message}`);
      return undefined;
    }
  }
}

const isOpen = ({status}: ReportedCause): boolean => status !== 'resolved';
