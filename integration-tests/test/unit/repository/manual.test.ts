import { relative } from 'node:path'
import { expect, test } from '@jest/globals'
import { linksOf, pages, readPage, root } from '../../../support/readmes/pages.ts'

const index = 'docs/README.md'
const targetsOf = (page: string, text?: string): string[] =>
  linksOf(page, text).map(({ file }) => relative(root, file))
const manual = targetsOf(index, /^## Manual\n.*?^## /ms.exec(readPage(index))?.[0] ?? '')
const docs = pages.filter((page) => page.startsWith('docs/'))

/** Counts as `wc -w` does. */
const wordsIn = (list: readonly string[]): number =>
  list.flatMap((page) => readPage(page).match(/\S+/g)).length

test('the index lists every page', () => {
  const listed = [index, ...targetsOf(index)]
  expect(docs.filter((page) => !listed.includes(page))).toEqual([])
})

test('each page of the manual leads to the next, from the installation to the checklist', () => {
  const [overview, ...chapters] = manual
  expect([overview, chapters[0], chapters.at(-1)]).toEqual([
    'README.md',
    'docs/start/installation.md',
    'docs/operations/checklist.md',
  ])
  const next = chapters.flatMap((page) => targetsOf(page, /\nNext: .+\n$/.exec(readPage(page))?.[0] ?? ''))
  expect(next).toEqual(chapters.slice(1))
})

test('the manual can be read in an evening (see docs/contributing/documentation.md for what to leave out)', () => {
  expect(wordsIn(manual)).toBeLessThanOrEqual(19_500)
})
