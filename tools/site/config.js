// tools/site/config.js: the settings of VitePress. main.ts calls this from a file next to the pages.
import {slugOf} from '../docs/links.ts';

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
