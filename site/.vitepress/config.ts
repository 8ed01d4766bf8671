import { slug } from 'github-slugger'
import { defineConfig } from 'vitepress'
import { pages } from '../src/folders.ts'
import { singular, weightOf } from '../src/search.ts'
import { sidebarOf } from '../src/sidebar.ts'

export default defineConfig({
  title: 'LiteBus',
  description: 'A transactional outbox, idempotent inbox and job queue for Node.js and PostgreSQL',
  base: `${process.env.LITEBUS_SITE_BASE ?? ''}/`,
  srcDir: pages,
  outDir: 'dist/html',
  cacheDir: 'dist/cache',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  metaChunk: true,
  ignoreDeadLinks: 'localhostLinks',
  markdown: {
    // The pages are also read on GitHub, so anchors and braces must mean the same in both places.
    anchor: { slugify: slug },
    attrs: { disable: true },
    config(markdown) {
      const { fence } = markdown.renderer.rules
      markdown.renderer.rules.fence = (tokens, index, ...rest) =>
        tokens[index]?.info === 'mermaid'
          ? `<MermaidDiagram source="${markdown.utils.escapeHtml(tokens[index].content)}" />`
          : (fence?.(tokens, index, ...rest) ?? '')
    },
  },
  themeConfig: {
    nav: [
      { text: 'Manual', link: '/' },
      { text: 'Tutorial', link: '/start/tutorial' },
      { text: 'Options', link: '/reference/options' },
      { text: 'API', link: '/api/', activeMatch: '^/api/' },
    ],
    sidebar: { '/api/': sidebarOf('/api/'), '/': sidebarOf('/') },
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        miniSearch: {
          options: { processTerm: singular },
          searchOptions: { combineWith: 'AND', boostDocument: weightOf },
        },
      },
    },
  },
  vite: { build: { chunkSizeWarningLimit: 4000 } },
})
