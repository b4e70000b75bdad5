import type { Theme } from 'vitepress';
import { enhanceAppWithTabs } from 'vitepress-plugin-tabs/client';
import DefaultTheme from 'vitepress/theme-without-fonts';
import { options, searchOptions } from '../../src/search.ts';
import './theme.css';

export default {
  extends: DefaultTheme,
  enhanceApp({ app, siteData }) {
    enhanceAppWithTabs(app);
    // VitePress sends the configuration's functions to the browser as text, which loses their imports.
    siteData.value.themeConfig.search.options.miniSearch = { options, searchOptions };
  },
} satisfies Theme;
