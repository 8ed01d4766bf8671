import { expect, it } from '@jest/globals'
import { createBus, sendSignal } from '@litebus/bus'
import { defineHandler, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { withReleasedStorage } from '../../../support/compatibility/released-schema.ts'
import { postgres, until } from '../../../support/services/index.ts'
import { child, hour, note, parent, succeeded, workflow } from '../../../support/storages/workflow-service.ts'

const id = crypto.randomUUID()
const released = (handler: string, work = '') => `
  const { createBus, defineResumableHandler } = await import('@litebus/bus')
  const { defineJob, silentLogger: logger } = await import('@litebus/core')
  const [contract, child] = ['parent', 'child'].map((name) => defineJob({ name, version: 1 }))
  const bus = createBus({ storage, logger, sends: [child], handlers: [${handler}] })
  ${work}
  await bus.drain()
  await bus.stop()`

it('a job of release 1.1 continues as a workflow', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).createDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (own) => own.end())
  const resumable = `defineResumableHandler({ contract, handle: (n, { step, run }) => step('charge', () => 'old').then(() => run('pack', child, n)) })`
  await withReleasedStorage(
    6,
    { pool },
    released(resumable, `await bus.prepare(); await bus.send(contract, 2, { messageId: '${id}' })`),
  )

  let isPacked = false
  const handlers = [
    defineHandler({ contract: child, handle: (n) => 2 * n }),
    workflow(async ({ step, run, receive }, n) => {
      const values = [await step('charge', () => 'new'), await run('pack', child, n)]
      isPacked = true
      return receive('go', note, { timeoutMs: hour }).then(() => values)
    }),
  ]
  const open = () => scope.use(createBus({ storage: postgresStorage({ pool }), handlers, logger }))
  const [first, second] = [open(), open()]
  await first.start()
  await until(() => isPacked)
  await first.stop()
  await sendSignal(second, note, 'go', { job: parent, id })
  await second.start()
  expect(await second.jobOf(parent, id).wait({ timeoutMs: 60_000 })).toMatchObject(
    succeeded(['old', succeeded(4)]),
  )
}, 300_000)
