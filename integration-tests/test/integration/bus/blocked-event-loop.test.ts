import { fork } from 'node:child_process'
import { once } from 'node:events'
import { expect, it } from '@jest/globals'
import { eventually } from '../../../support/services/index.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const worker = new URL('../../../fixtures/workers/blocking-worker.ts', import.meta.url)

it('a handler that blocks the event loop for longer than its lease succeeds, although another worker takes over', async () => {
  await using database = await testDatabase(databaseKind)
  await using scope = new AsyncDisposableStack()
  const start = () =>
    scope.adopt(
      fork(worker, [database.url, '1000'], { execArgv: ['--conditions=@litebus/source'] }),
      async (child) => {
        if (child.kill('SIGKILL')) await once(child, 'exit')
      },
    )
  await Promise.all([start(), start()].map((child) => once(child, 'message')))
  const { inbox } = database.openTables()
  const id = crypto.randomUUID()
  await inbox.append([{ id, contractName: 'render', contractVersion: 1, body: Buffer.from('""') }])
  await eventually(
    async () => {
      expect((await inbox.get(id))?.state).toBe('succeeded')
    },
    { expectation: 'the message to succeed' },
  )
})
