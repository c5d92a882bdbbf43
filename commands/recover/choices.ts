// commands/recover/choices.ts: the sides of diverged members as choices for --recovery, with what each would drop.
import type {ByteString} from '../../base/byte-string.ts';
import {canBeChosen} from '../../deployment/examination/sides/rules.ts';
import type {Side} from '../../deployment/examination/sides/sides.ts';
import {type Change, changesBetween, unlessEmpty} from '../../deployment/examination/stored/changes.ts';
import type {Divergence, KeyFate, ShownSide, TriedRecovery} from '../../reports/recover/recovery-answer.ts';
import type {Outage} from './outage.ts';

const KINDS: Readonly<Record<KeyFate, Change[1] | undefined>> = {
  lost: 'createdCount',
  'taken-back': 'changedCount',
  'brought-back': 'deletedCount',
  'perhaps-brought-back': undefined,
};

export const choiceOf = ({names}: Side): string => `keep-${names[0]}`;

/** The sides whose writes are dropped if this one is kept. */
export const rivalsOf = ({stored}: Outage, kept: Side): Side[] =>
  stored.decision.counted.filter((other) => !stored.comparison.hasEveryWrite(kept, other));

function fatesOf(outage: Outage, kept: Side): Map<ByteString, KeyFate> {
  const fates = new Map<ByteString, KeyFate>();
  for (const other of rivalsOf(outage, kept))
    for (const [key, fate] of outage.stored.comparison.dropped(kept, other).keys)
      if (fate !== 'perhaps-brought-back' || !fates.has(key)) fates.set(key, fate);
  return fates;
}

export const changesOfRivals = (outage: Outage, kept: Side): Change[] =>
  [...fatesOf(outage, kept)].flatMap(([key, fate]): Change[] =>
    KINDS[fate] === undefined ? [] : [[key, KINDS[fate]]],
  );

function shownSide(outage: Outage, side: Side): ShownSide {
  const {stored, decision} = outage;
  const fates = [...fatesOf(outage, side).values()];
  const countOf = (fate: KeyFate): number => fates.filter((one) => one === fate).length;
  return {
    recovery: canBeChosen(side) ? choiceOf(side) : undefined,
    title: side.title,
    paths: side.inputs.map(({path}) => path),
    isKept: side === decision.kept,
    keyCount: side.contents.keys.size,
    revision: side.contents.revision,
    lostCount: countOf('lost'),
    takenBackCount: countOf('taken-back'),
    broughtBackCount: countOf('brought-back'),
    perhapsBroughtBackCount: countOf('perhaps-brought-back'),
    otherLosses: [...new Set(rivalsOf(outage, side).flatMap((other) => stored.comparison.dropped(side, other).others))],
  };
}

export const sidesApart = ({stored, decision}: Outage): Side[] =>
  stored.sides.filter((side) => !side.isDamaged && !decision.counted.includes(side));

/** Undefined: all inputs lead to the same data. */
export function divergenceOf(outage: Outage): Divergence | undefined {
  const {rule, counted} = outage.decision;
  const apart = sidesApart(outage);
  if (counted.length + apart.length < 2) return undefined;
  const shown = (side: Side): ShownSide => shownSide(outage, side);
  return {rule, sides: counted.map(shown), apart: apart.map(shown)};
}

/** The sides that are not kept, unless they have nothing to offer. Asking for one by its name gives its recoveries. */
export function otherChoices(outage: Outage): TriedRecovery[] {
  const {stored, decision} = outage;
  const isOffered = (side: Side): boolean =>
    decision.counted.includes(side)
      ? side.contents.keys.size > 0 || decision.rule !== 'every-write'
      : stored.comparison.ownKeyCount(side, outage.side) > 0;
  return stored.sides
    .filter((side) => side !== decision.kept && canBeChosen(side) && isOffered(side))
    .map((side) => {
      const {contents} = side;
      const rivals = rivalsOf(outage, side).map((one) => one.contents);
      const changes = unlessEmpty(changesBetween(contents, contents, {more: changesOfRivals(outage, side), rivals}));
      return {
        name: choiceOf(side),
        method: 'restore',
        title: `keep the data of ${side.title}`,
        result: 'not-tried',
        keptIndex: 0,
        revision: contents.revision,
        keepsServing: false,
        loss: changes && {...changes, unappliedCount: 0, v2KeyCount: 0, members: []},
        doubts: ['Its own recoveries may lose more.'],
        notes: [],
      };
    });
}
