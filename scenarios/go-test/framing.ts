// scenarios/go-test/framing.ts: the markers by which a test binary tells Go's own lines from those that a test prints.
// go: markFraming and its neighbours in testing/testing.go.
import type {GoTable} from '../../sim/linux/executable/go-table.ts';

/** Begins each line of Go's own. */
export const MARKER = '\x16';
/** With this argument, a test binary writes the markers. */
export const WITH_MARKERS = '-test.v=test2json';

/** Since Go 1.27, two further markers enclose the message of an error, and one escapes a marker in a message. */
const ERROR_BEGINS = '\x0f';
const ERROR_ENDS = '\x0e';
const ESCAPE = '\x1b';
const ANY = `[${MARKER}${ERROR_BEGINS}${ERROR_ENDS}]`;
const MARKERS = new RegExp(`${ESCAPE}(${ANY}|${ESCAPE})|${ANY}`, 'g');
const BEFORE_MARKER = new RegExp(`(?<!${ESCAPE})(?=${MARKER})`);

/** Go has them since 1.20. */
export const knowsMarkers = (table: GoTable | undefined): boolean =>
  table?.named('testing.(*chattyFlag).Set') !== undefined;

export const withoutMarkers = (text: string): string => text.replace(MARKERS, '$1');

export const hasErrorEnd = (line: string): boolean => line.endsWith(ERROR_ENDS) && !line.endsWith(ESCAPE + ERROR_ENDS);

/** A line has two parts if the test has printed text without a line end before a line of Go. */
export const partsOf = (line: string): {readonly text: string; readonly isOfGo: boolean}[] =>
  line.split(BEFORE_MARKER).map((part) => ({text: withoutMarkers(part), isOfGo: part.startsWith(MARKER)}));
