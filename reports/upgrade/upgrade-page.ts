// reports/upgrade/upgrade-page.ts: what the page of an upgrade shows.
import {printable} from '../../base/printable.ts';
import {filled, WIDTH, wrapped} from '../wrap.ts';

/** `by-hand`: what no command can do on every machine. `diff`: a line of the change above it. */
export interface PlanLine {
  readonly kind: 'prose' | 'shell' | 'by-hand' | 'diff';
  readonly text: string;
}

/** One numbered part of a plan. */
export interface PlanPart {
  readonly title: string;
  readonly lines: readonly PlanLine[];
}

/** The steps as one file for bash. */
export interface Script {
  readonly name: string;
  readonly lines: readonly string[];
  /** Paragraphs that its first step prints, which is too late for those who approve the change. */
  readonly preparation: readonly string[];
  /** It has the command `next`. */
  readonly hasNext: boolean;
}

const MARGINS: Readonly<Record<PlanLine['kind'], string>> = {prose: '', shell: '', 'by-hand': '# ', diff: '#   '};

/** The line as a shell takes it: what is done by hand is a comment. */
export const typedLine = ({kind, text}: PlanLine): string => `${MARGINS[kind]}${text}`;

/** A line that is done by hand continues after `#` and two spaces. It keeps its verb with the next word, which can be long. */
export function wrappedLine(line: PlanLine): string[] {
  if (line.kind === 'prose') return wrapped(line.text, '   ');
  if (line.kind !== 'by-hand') return [`    ${typedLine(line)}`];
  const [verb, ...rest] = line.text.split(' ');
  const [first, ...others] = filled(rest, WIDTH - `    #  ${verb} `.length);
  return [`    # ${[verb, first ?? []].flat().join(' ')}`, ...others.map((text) => `    #  ${text}`)];
}

/** A plan for a terminal. Lines for the shell have four spaces in front. */
export const partsText = (parts: readonly PlanPart[]): string[] =>
  parts.flatMap(({title, lines}, i) => [
    ...(i === 0 ? [] : ['']),
    ...wrapped(printable(title), `${i}. `),
    ...lines.flatMap(wrappedLine),
  ]);

export type Tone = 'good' | 'bad' | 'open';

/** A release on a route, and how the move to it ends. */
export interface RouteStop {
  readonly release: string;
  /** What is done on it before the next move. */
  readonly notes: readonly string[];
  /** Absent for the first one. `labels`: the longest first; the picture has the first that fits. */
  readonly move?: {readonly tone: Tone; readonly labels: readonly string[]};
}

export interface DrawnRoute {
  readonly title: string;
  readonly stops: readonly RouteStop[];
}

export interface Cell {
  readonly text: string;
  readonly tone?: Tone;
  readonly note?: string | undefined;
  /** The title of the section that it links to. */
  readonly section?: string | undefined;
}

export type PageBlock =
  | {readonly kind: 'paragraph'; readonly label?: string | undefined; readonly text: string; readonly href?: string}
  | {readonly kind: 'bullets'; readonly items: readonly string[]}
  | {readonly kind: 'table'; readonly head: readonly string[]; readonly rows: readonly (readonly Cell[])[]};

export interface PageSection {
  readonly title: string;
  readonly blocks: readonly PageBlock[];
}

/** All texts are plain. */
export interface UpgradePage {
  /** `3.5.9 → 3.6.14`. */
  readonly path: string;
  /** `not safe if`, and what follows it in the title. */
  readonly verdict: string;
  readonly condition: string;
  readonly tone: Tone;
  readonly summary: readonly PageBlock[];
  readonly routes: readonly DrawnRoute[];
  readonly sections: readonly PageSection[];
  /** The plan, or why there is none. Absent: the page is about several clusters. */
  readonly steps?: readonly PlanPart[] | string;
  readonly download?: Script | undefined;
  /** What was tried, and what was not. */
  readonly scope: readonly PageBlock[];
  readonly codeVersion: string;
}
