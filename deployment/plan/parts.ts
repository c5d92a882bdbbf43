// deployment/plan/parts.ts: the numbered parts of a runbook, their groups and their steps.
import type {PlanLine} from '../../reports/upgrade/upgrade-page.ts';
import type {Command} from './lines.ts';
import type {State} from './states.ts';
import type {Variables} from './variables.ts';

/** Where a group of steps is due. */
export type Due =
  /** On any one machine; on each machine; or on each, but only when its member is stopped anyway. */
  | {readonly scope: 'one' | 'each' | 'later'}
  /** On one member after the other. Each runs `release` afterwards. */
  | {readonly scope: 'turn'; readonly release: string}
  /** The same, but another machine takes the place of each. That has no notes, and another member id. */
  | {readonly scope: 'replacement'}
  /** On each machine, while there may be no cluster to report to. */
  | {readonly scope: 'offline'};

export interface Step {
  /** That of its part, or 3.1, 3.2 and so on. The groups of a recovery have the same step in their own ways. */
  readonly number: string;
  /** If its part has several steps. */
  readonly title?: string | undefined;
  /** What the operator does first, with diffs. */
  readonly byHand: readonly PlanLine[];
  /** What the operator fills in at this step. */
  readonly variables?: Variables;
  readonly commands: readonly Command[];
  /** The step begins only in these states. runbookOf() adds those that follow from its place. */
  readonly from?: readonly State[] | undefined;
  /** It is done only in these. */
  readonly leaves?: readonly State[] | undefined;
}

export interface Heading {
  /** As in "On one machine". */
  readonly where: string;
  /** The steps refuse all other members. */
  readonly members?: readonly string[] | undefined;
  /** Undefined: `next` cannot take these steps. */
  readonly due?: Due | undefined;
}

/** A machine takes all steps of a group before the next machine begins. */
export interface Group extends Heading {
  readonly steps: readonly Step[];
}

export interface Part {
  readonly title: string;
  /** It is for going back, or for putting keys back. */
  readonly isOptional?: boolean | undefined;
  /** A string is a paragraph. */
  readonly contents: readonly (Group | string)[];
}

export const groupsOf = ({contents}: Part): Group[] => contents.filter((one) => typeof one !== 'string');
export const stepsIn = (parts: readonly Part[]): Step[] => parts.flatMap(groupsOf).flatMap(({steps}) => steps);
