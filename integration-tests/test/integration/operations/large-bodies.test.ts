import { Socket } from 'node:net'
import { expect, it } from '@jest/globals'
import { defineHandler, reject } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { job, openInstallation } from '../../../support/operations/installation.ts'

it('plans a redrive and follows its outcomes without reading a body from the database', async () => {
  await using billing = await openInstallation()
  let isFixed = false
  const handle = () => (isFixed ? undefined : reject({ code: 'NO_STOCK' }))
  const bus = await billing.start({ handlers: [defineHandler({ contract: job, handle })] })
  const body = 'x'.repeat(500_000)
  await bus.send(job, body)
  await bus.drain()
  isFixed = true

  const socket = new Socket()
  const pool = new pg.Pool({ connectionString: billing.url, max: 1, stream: () => socket })
  billing.scope.defer(() => pool.end())
  await using storage = postgresStorage({ pool, schema: 'litebus_billing', listen: false })
  const { deadLetters } = createOperations({ storage, credentials: { application: ['billing'] } })
  const expiresAt = new Date(Date.now() + 600_000)
  const { groups } = await deadLetters.execute(await deadLetters.plan(), {
    approval: { approver: 'on-call', reason: 'fixed', scope: ['inbox'], expiresAt },
  })

  expect(groups).toMatchObject([{ moved: 1, completed: 1 }])
  expect(socket.bytesRead).toBeGreaterThan(0)
  expect(socket.bytesRead).toBeLessThan(body.length)
})
