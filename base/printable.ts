// base/printable.ts: users' text for a terminal, which must not take any of it for a command or a new line.

const NAMES: Readonly<Record<string, string>> = {'\n': '\\n', '\r': '\\r', '\t': '\\t'};
/** Control characters, separators of lines, and what changes the direction of text. */
const UNPRINTABLE = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;

/** The text on one line, with control characters escaped as in JSON. A second call changes nothing. */
export const printable = (text: string): string =>
  text.replace(UNPRINTABLE, (char) => NAMES[char] ?? `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
