import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { DefaultTheme } from 'vitepress'
import { pages } from './folders.ts'

/** The sections of an index page, each with the links that start its list items. Indented items fold under their parent. */
export function sidebarOf(folder: string): DefaultTheme.SidebarItem[] {
  const [, ...sections] = readFileSync(join(pages, folder, 'index.md'), 'utf8').split(/^## /m)
  return sections.map((section, index) => ({
    text: section.slice(0, section.indexOf('\n')),
    collapsed: index > 0,
    items: section.split(/^(?=(?:-|\d+\.) \[)/m).flatMap((entry) => {
      const [item, ...items] = linksIn(entry, folder)
      if (item === undefined) return []
      return items.length === 0 ? item : { ...item, items, collapsed: true }
    }),
  }))
}

function linksIn(list: string, folder: string): DefaultTheme.SidebarItem[] {
  return [...list.matchAll(/^ *(?:-|\d+\.) \[(.+?)\]\((.+?)\)/gm)].map(([, text = '', link = '']) => ({
    text,
    link: join(folder, link).replace(/(?<=\/)index\.md$/, ''),
  }))
}
