// explain/bug-report/script-file.ts: the whole file of a script.

import {listed} from '../../reports/format.ts';
import {CHECKOUT_LINES, SOURCE_VARIABLE} from './checkout-lines.ts';
import type {ShellScript} from './shell-script.ts';

export const SCRIPT_FILE = 'reproduce.sh';

/** What it needs on the PATH. */
export const programsNeededBy = ({programs, compilation}: ShellScript): string[] => [
  ...programs,
  ...(compilation.length > 0 ? ['go'] : []),
];

/** `comment`: lines of plain text, of which the first ends a sentence. */
export function scriptFile(shell: ShellScript, [what, ...more]: readonly string[]): string {
  const {definitions, compilation, attempts} = shell;
  const programs = programsNeededBy(shell);
  const compiles = compilation.length > 0;
  const lines = [
    `etcdsim has written this script for ${what}`,
    ...more,
    '',
    `It needs ${listed(programs)} on the PATH, and listens on loopback.`,
    ...(compiles
      ? [`It compiles in the checkout in which that etcd lies, or in $${SOURCE_VARIABLE}, and changes no file there.`]
      : []),
    'It exits with 1 if the failure shows, with 0 if it does not, and with 2 if it could not try.',
    'ATTEMPTS is the number of new clusters on which it tries the steps.',
  ];
  return [
    '#!/usr/bin/env bash',
    ...lines.map((line) => `# ${line.replaceAll(/\p{Cc}/gu, ' ')}`.trimEnd()),
    '',
    ...definitions,
    '',
    `hash ${programs.join(' ')} || { echo 'Put that program on the PATH.'; exit 2; }`,
    ...(compiles ? [...CHECKOUT_LINES, ...compilation] : []),
    attempts,
    '',
  ].join('\n');
}
