import { expect, test } from '@jest/globals'
import { brokenLinks, pages, readPage } from '../../../support/readmes/pages.ts'

test('every relative link leads to a file and heading', () => {
  expect(pages).toEqual(expect.arrayContaining(['docs/start/tutorial.md', 'packages/bus/README.md']))
  expect(pages.flatMap((page) => brokenLinks(page).map((link) => `${page}: ${link}`))).toEqual([])
})

test('no page runs a command with which npx could fetch the unrelated package litebus', () => {
  expect(pages.filter((page) => /npx (?:-y |--yes )?litebus\b/u.test(readPage(page)))).toEqual([])
})

test('a missing file or heading is reported', () => {
  const text = '[a](#install) [b](#absent) [c](absent.md) [d](packages/bus#example) [e](https://example.org)'
  expect(brokenLinks('README.md', text)).toEqual(['#absent', 'absent.md'])
})
