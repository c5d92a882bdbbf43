// reports/page/answer/steps.ts: the numbered steps of a plan.
import {type PlanLine, type PlanPart, type Script, typedLine} from '../../upgrade/upgrade-page.ts';
import {copyButton, h} from '../dom.ts';
import {withCode} from './blocks.ts';

/** A string has paragraphs that say why there are none. */
export const stepsOf = (steps: readonly PlanPart[] | string, script: Script | undefined): HTMLElement =>
  typeof steps === 'string'
    ? h('div', {}, ...steps.split('\n').map((text) => h('p', {}, text)))
    : h('div', {}, script !== undefined && offerOf(script), h('ol', {class: 'steps'}, ...steps.map(partOf)));

function offerOf({name, lines, preparation, hasNext}: Script): HTMLElement {
  const href = URL.createObjectURL(new Blob([`${lines.join('\n')}\n`], {type: 'application/x-sh'}));
  const use = (words: string, effect: string): HTMLElement => {
    const code = h('code', {}, `bash ${name}${words}`);
    return h('li', {}, code, words === '' && copyButton(code, 'Copy the command'), effect);
  };
  return h(
    'div',
    {class: 'script'},
    preparation.length > 0 && h('h3', {}, 'Before you start'),
    preparation.length > 0 && h('ul', {class: 'preparation'}, ...preparation.map((text) => h('li', {}, text))),
    h('a', {href, download: name}, 'Download the script'),
    h('p', {}, "Copy it to each member's machine, and run it there as root, always in the same folder:"),
    h(
      'ul',
      {},
      use('', ' lists the steps.'),
      use(' show 1 MEMBER', ' shows a step, and does nothing.'),
      use(' 1 MEMBER', ' runs it for the member on this machine.'),
      hasNext && use(' next MEMBER', ' runs all that is due on this machine, and names the next one.'),
    ),
  );
}

/** Lines for the shell that follow each other are one block, which can be copied. What is done by hand ends it. */
function partOf({title, lines}: PlanPart, index: number): HTMLElement {
  const head = h('h3', {}, `${index}. ${title}`);
  // The script needs no set-up.
  const item =
    index === 0
      ? h('details', {}, h('summary', {}, head, ' (open this first to paste the steps without the script)'))
      : h('div', {}, head);
  for (const line of lines) {
    if (line.kind === 'prose') item.append(h('p', {}, ...withCode(line.text)));
    else {
      const kind = line.kind === 'shell' ? 'commands' : 'manual';
      if (item.lastElementChild?.matches(`pre.${kind}`) !== true) item.append(h('pre', {class: `mono ${kind}`}));
      item.lastElementChild?.append(h('span', {class: classOf(line)}, ...withBlanks(`${typedLine(line)}\n`)));
    }
  }
  for (const code of item.querySelectorAll<HTMLElement>('pre.commands')) addCopyButton(code);
  // The other blocks call the functions of the set-up, so their buttons appear once it has been opened.
  item.addEventListener('toggle', () => item.classList.add('was-opened'));
  return h('li', {}, item);
}

/** Each block is pasted as a whole, so that a failed check stops the rest of it. */
function addCopyButton(code: HTMLElement): void {
  const block = h('div', {class: 'block'});
  code.replaceWith(block);
  block.append(code, copyButton(code, 'Copy the whole block'));
  if (code.querySelector('mark') !== null)
    block.after(h('p', {class: 'fill-in'}, 'Fill in what is marked before you run it.'));
}

function classOf({kind, text}: PlanLine): string {
  if (kind !== 'diff') return kind;
  return text.startsWith('+') ? 'added' : text.startsWith('-') ? 'removed' : 'muted';
}

/** Marks what the reader must fill in, such as <DATA-DIR>. */
const withBlanks = (text: string): (string | HTMLElement)[] =>
  text.split(/(<[A-Z][A-Z-]*>)/).map((part, i) => (i % 2 === 0 ? part : h('mark', {}, part)));
