import { readFile } from 'node:fs/promises'
import { expect, it } from '@jest/globals'
import { databaseKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openDatabase } from '../arrange.ts'
import { litebus } from '../run-litebus.ts'

/** The commands that a page shows. */
async function commandsOf(page: string): Promise<readonly string[]> {
  const text = await readFile(new URL(page, import.meta.url), 'utf8')
  return /```sh runnable\n([\s\S]*?)```/.exec(text)?.[1]?.trim().split('\n') ?? []
}

/** Splits a line as a shell does, as far as the README needs it. */
const wordsOf = (line: string): readonly string[] =>
  [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, word = '']) => quoted ?? word)

it.each([
  ['its README', '../../README.md', 8],
  ['the page on operation', '../../../../docs/operations/dead-letters.md', 6],
])('does what %s shows', async (_, page, least) => {
  const commands = await commandsOf(page)
  const migrates = commands.includes('litebus migrate')
  await using database = await openDatabase(databaseKind, { isMigrated: !migrates })
  const [, url = '', flag, place = ''] = database.options
  const env = {
    LITEBUS_DATABASE_URL: url,
    [flag === '--schema' ? 'LITEBUS_SCHEMA' : 'LITEBUS_TABLE_PREFIX']: place,
    LITEBUS_APPLICATION_USERS: 'orders',
    USER: 'on-call',
  }
  expect(commands.length).toBeGreaterThanOrEqual(least)
  let ids = migrates ? [] : await database.park(1, 'WAREHOUSE_CLOSED')
  for (const command of commands) {
    const [program, ...args] = wordsOf(command).map((word) =>
      /^01890000-/.test(word) ? (ids[0] ?? word) : word,
    )
    expect(program).toBe('litebus')
    const ran = await litebus(args, { env, typed: '1' })
    expect([command, ran.code, ran.err]).toEqual([command, 0, ran.err])
    if (args[0] === 'migrate') ids = await database.park(1, 'WAREHOUSE_CLOSED')
  }
})
