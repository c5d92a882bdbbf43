// commands/upgrade/document/binaries.ts: what real binaries did with the routes of an answer.
import {printable} from '../../../base/printable.ts';
import type {UpgradeAnswer} from '../answer.ts';
import type {AnswerSection} from './document.ts';
import {bullets, paragraph} from './document.ts';

const LIMITS =
  'Our clients used an extra listener without TLS. Computation takes no virtual time, so a timeout that a large database causes does not show.';

export const binariesSection = ({binaries}: UpgradeAnswer): AnswerSection => ({
  name: 'binaries',
  title: 'Your binaries, on the virtual clock',
  blocks:
    binaries === undefined
      ? []
      : [...bullets(binaries.results.map(printable)), paragraph([...binaries.notes, LIMITS].join(' '))],
});
