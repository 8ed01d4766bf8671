import { expect, it } from '@jest/globals'
import { databaseKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openDatabase } from '../arrange.ts'
import { litebus } from '../run-litebus.ts'

it('ignores the white space around an id in every command', async () => {
  await using database = await openDatabase(databaseKind)
  const [id = ''] = await database.park(2, 'CLOSED')
  const run = (...words: string[]) =>
    litebus([...database.options, '--json', ...words], {
      env: { USER: 'on-call', LITEBUS_APPLICATION_USERS: 'app' },
    })
  const [, cause = ''] = /"groupId":"(\w+)"/u.exec((await run('dead-letters', 'groups')).out) ?? []
  const commands = [
    ['messages', '--message', id],
    ['show', id],
    ['payload', id],
    ['dead-letters', 'show', id],
    ['dead-letters', 'list', '--message', id],
    ['dead-letters', 'list', '--cause', cause],
    ['dead-letters', 'groups', '--message', id],
    ['erase', '--dry-run', '--message', id],
    ['replay', '--dry-run', '--message', id],
  ]
  for (const words of commands) {
    const { code, out } = await run(...words)
    // A dead letter of the inbox is not among the messages that can be replayed.
    expect(code).toBe(words[0] === 'replay' ? 3 : 0)
    expect(await run(...words.with(-1, ` ${String(words.at(-1))}\r`))).toMatchObject({ code, out })
  }
  expect((await run('redrive', '--dry-run', '--message', `${id}\r`)).out).toContain(id)
  // An empty line of such a file is a carriage return. Alone, it must not become a selection of everything.
  for (const command of [['messages'], ['redrive', '--dry-run']]) {
    expect((await run(...command, `${id}\r`, '\r')).out).toContain(id)
    expect((await run(...command, '\r')).out).not.toContain(id)
  }
})
