// tools/site/config.js: the settings of VitePress. main.ts calls this from a file next to the pages.
import {slugOf} from '../docs/links.ts';

const span = (value, isCopied) => ({
  type: 'element',
  tagName: 'span',
  properties: isCopied ? {} : {class: 'vp-copy-ignore'},
  children: [{type: 'text', value}],
});

/** In an example with a prompt, the button copies only the commands. A command continues after a backslash. */
const COPY_COMMANDS = {
  code(node) {
    const parts = this.source.trimEnd().split(/^\$ ((?:.*\\\n)*.*)/m);
    if (parts.length === 1) return;
    // Outputs and commands take turns. The line break before a later command is copied too.
    node.children = parts.flatMap((part, at) => {
      if (at % 2 === 1) return [span('$ ', false), span(part, true)];
      const isBetween = at > 0 && at < parts.length - 1;
      return isBetween ? [span(part.slice(0, -1), false), span('\n', true)] : [span(part, false)];
    });
  },
};

/** `base`: the path below which the site is served. */
export const configOf = (sidebar, base) => ({
  title: 'etcdsim',
  description: 'A deterministic cluster simulator and correctness tester for etcd',
  lang: 'en',
  base,
  // main.ts checks links to files that are no pages.
  ignoreDeadLinks: [/\.txt$/, /\/reports\/[\w-]+\/index(\.html)?$/],
  head: [['link', {rel: 'icon', href: 'data:,'}]],
  markdown: {
    anchor: {slugify: slugOf},
    codeTransformers: [COPY_COMMANDS],
    config(markdown) {
      // VitePress gives only a fenced block its frame, its scroll bar and its button to copy.
      markdown.core.ruler.push('indented-commands', ({tokens}) => {
        for (const token of tokens) if (token.type === 'code_block') Object.assign(token, {type: 'fence', info: 'sh'});
      });
      // Vue would evaluate `{{ }}` in inline code, and workflows have that.
      const render = markdown.renderer.rules.code_inline;
      markdown.renderer.rules.code_inline = (...args) => render(...args).replace('<code', '<code v-pre');
    },
  },
  themeConfig: {
    sidebar,
    search: {provider: 'local', options: {detailedView: true}},
    outline: [2, 3],
    nav: [
      {text: 'How it works', link: '/docs/how-it-works'},
      {text: 'Reports', link: '/docs/reports'},
      {text: 'Troubleshooting', link: '/docs/troubleshooting'},
    ],
  },
});
