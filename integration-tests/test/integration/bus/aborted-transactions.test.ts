import { fork } from 'node:child_process'
import { once } from 'node:events'
import { expect, it } from '@jest/globals'
import { testDatabase } from '../../../support/storages/test-database.ts'

const program = new URL('../../../fixtures/workers/unawaited-audit.ts', import.meta.url)

it('a write into an aborted transaction rejects, but does not end the process if nobody awaits it', async () => {
  await using database = await testDatabase('PostgreSQL')
  const child = fork(program, [database.url], { execArgv: ['--conditions=@litebus/source'] })
  const reports: unknown[] = []
  child.on('message', (report) => reports.push(report))
  expect([await once(child, 'close'), reports]).toEqual([
    [0, null],
    [expect.stringContaining('an earlier error has aborted')],
  ])
})
