import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { optionsPage, optionsPageUrl } from '../../../../scripts/manual/options-page.ts'

test('the options page matches the documented types (update it with pnpm docs:options)', async () => {
  expect(await readFile(optionsPageUrl, 'utf8')).toBe(optionsPage())
}, 60_000)
