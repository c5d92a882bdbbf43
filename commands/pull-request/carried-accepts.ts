// commands/pull-request/carried-accepts.ts: the lines `Etcdsim-Accept: NAME` with which a pull request accepts what it
// changes on purpose. What follows the colon is a line of an accept file.
import {parseAccepted} from '../../runs/results/accepted-failures.ts';
import type {Change} from './change.ts';

export interface CarriedAccept {
  readonly name: string;
  /** Where it was written. */
  readonly place: string;
}

const ACCEPT = /^\s*Etcdsim-Accept:(.*)/i;
/** Templates for pull requests explain themselves in comments, which reviewers do not see. */
const HTML_COMMENT = /<!--.*?-->/gs;

/** `text`: the description of the pull request. Throws InputError. */
export function carriedAccepts(commits: Change['commits'], text = ''): CarriedAccept[] {
  const visible = text.replace(HTML_COMMENT, (comment) => comment.replace(/[^\n]/g, ''));
  const sources = [
    ...commits.map(({hash, message}) => ({message, place: `the message of commit ${hash}`})),
    {message: visible, place: 'the description of the pull request'},
  ];
  return sources.flatMap(({message, place}) => {
    // The other lines stay as empty ones, so that an error names the right line.
    const lines = message.split('\n').map((line) => ACCEPT.exec(line)?.[1] ?? '');
    return parseAccepted(lines.join('\n'), place).map((name) => ({name, place}));
  });
}
