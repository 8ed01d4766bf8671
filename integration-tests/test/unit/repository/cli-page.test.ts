import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { cliPage, cliPageUrl } from '../../../../scripts/manual/cli-page.ts'

test('the CLI page matches the help of the commands (update it with pnpm docs:cli)', async () => {
  const page = await cliPage()
  expect(page).toContain('\n### dead-letters redrive\n')
  expect(page).toContain('**`--no-cleanup`** Cancel workflows without any cleanup')
  expect(await readFile(cliPageUrl, 'utf8')).toBe(page)
}, 60_000)
