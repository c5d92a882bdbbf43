// reports/page/story/text.ts: sentences as elements. Keys and values of users stay text.
import type {Text} from '../../story/story.ts';
import {h} from '../dom.ts';

export function textNodes(text: Text): Node[] {
  return text.map((part) => {
    if (typeof part === 'string') return document.createTextNode(part);
    return 'code' in part ? h('code', {}, part.code) : h('strong', {}, part.strong);
  });
}

/** Plain text in which `backticks` mark what programs print. */
export function quotedNodes(text: string): Node[] {
  return textNodes(text.split('`').map((part, index) => (index % 2 === 0 ? part : {code: part})));
}

/** A title; what matters in it is set apart. */
export function emphasized(title: string, words: string | undefined): Node[] {
  const at = words === undefined || words === '' ? -1 : title.indexOf(words);
  if (words === undefined || at === -1) return [document.createTextNode(title)];
  return textNodes([title.slice(0, at), {strong: words}, title.slice(at + words.length)]);
}
