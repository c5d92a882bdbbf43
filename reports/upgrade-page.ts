// reports/upgrade-page.ts: what the page of an upgrade shows.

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

const MARGINS: Readonly<Record<PlanLine['kind'], string>> = {prose: '', shell: '', 'by-hand': '# ', diff: '#   '};

/** The line as a shell takes it: what is done by hand is a comment. */
export const typedLine = ({kind, text}: PlanLine): string => `${MARGINS[kind]}${text}`;
