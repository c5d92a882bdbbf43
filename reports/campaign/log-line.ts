// reports/campaign/log-line.ts: users' text in the log of a CI job, where some texts would be taken for commands.

import {printable} from '../../base/printable.ts';

/** Users' text as one line of a log. GitHub takes `::` at the start of a line, and `##[` anywhere, for a command. */
export const logLine = (text: string): string =>
  printable(text)
    .replace(/^(\s*)::/, '$1\\u003a:')
    .replaceAll('##[', '#\\u0023[');

/** In a command, `##[` is between single quotes, which may end and begin again. */
export const logCommand = (command: string): string => command.replaceAll('##[', "#''#[");
