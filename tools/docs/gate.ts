// tools/docs/gate.ts: the table of the differences that the upgrade gate passes without a look.
import {HARMLESS} from '../../deployment/config/change/harmless.ts';
import type {Sections} from './markdown.ts';

export const gateSections = (): Sections => ({
  harmless: [
    '| difference | why it is harmless |',
    '|---|---|',
    ...HARMLESS.map(({what, why}) => `| ${what} | ${why} |`),
  ],
});
