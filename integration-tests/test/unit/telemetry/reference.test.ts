import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { allInstruments } from '@litebus/core/internal'
import { instrumentsPage, instrumentsPageUrl } from '../../../../scripts/manual/instruments-page.ts'

test('the reference page of the instruments matches the catalogue', async () => {
  expect(await readFile(instrumentsPageUrl, 'utf8')).toBe(await instrumentsPage())
})

test('no instrument is in the catalogue twice', () => {
  const names = allInstruments.map(({ name }) => name)
  expect(names).toEqual([...new Set(names)])
})
