// Makes VitePress read Markdown as GitHub does.
import type { MarkdownOptions } from 'vitepress';
import { tabsMarkdownPlugin } from 'vitepress-plugin-tabs';
import { headingId } from '../../web-console/src/help/manual.ts';

const CODE_COLOURS = {
  comment: ['comment', 'punctuation.definition.comment'],
  string: ['string.quoted', 'string.template', 'punctuation.definition.string'],
  number: ['constant.numeric', 'constant.language'],
  word: ['keyword', 'storage.type.function', 'storage.type.js', 'storage.modifier'],
  key: ['entity.name.command', 'entity.name.function', 'entity.name.tag', 'support.type.property-name'],
};

export const markdown: MarkdownOptions = {
  anchor: { slugify: headingId },
  attrs: { disable: true },
  languageAlias: { console: 'shellsession' },
  theme: {
    name: 'console',
    fg: 'var(--ink)',
    bg: 'var(--well)',
    settings: Object.entries(CODE_COLOURS).map(([name, scope]) => ({
      scope,
      settings: { foreground: `var(--code-${name})` },
    })),
  },
  config(md) {
    // @ts-expect-error The plugin bundles its own copy of markdown-it's types.
    md.use(tabsMarkdownPlugin);
    md.disable('emoji');
    const { rules } = md.renderer;
    // VitePress compiles each page as a Vue template, in which two braces would begin an expression.
    const escapeBraces = (html = '') => html.replaceAll('{{', '&#123;&#123;');
    for (const name of ['text', 'code_inline', 'code_block']) {
      const rule = rules[name];
      rules[name] = (...args) => escapeBraces(rule?.(...args));
    }
    // As in the console, HTML stays text, except for comments and the anchors of headings and of the provider's pages.
    rules.html_inline = rules.html_block = (tokens, i) => {
      const html = tokens[i]?.content ?? '';
      return /^(<!--|<a id="|<\/a>|&ZeroWidthSpace;)/.test(html) ? html : escapeBraces(md.utils.escapeHtml(html));
    };
  },
};
