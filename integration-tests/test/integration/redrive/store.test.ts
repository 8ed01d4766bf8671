import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createRedrive, storePlace } from '@litebus/redrive'
import { postgresStorage } from '@litebus/storage-postgres'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

const contract = defineContract<{ readonly cause: string }>({ name: 'order-placed', version: 1 })
const causes = ['MENDED_A', 'MENDED_B', 'BROKEN_A', 'BROKEN_B']
const each = 250

await describeWithServices('the dead letters of PostgreSQL', ['postgres'], ({ postgres }) => {
  it('are listed by cause, and redriven where their cause is fixed', async () => {
    await using database = await postgres.migratedDatabase()
    await using storage = postgresStorage({ connection: database.url, logger: silentLogger })
    const { inbox: store } = storage
    const inbox = createInbox({ store, contracts: [contract] })
    const letters = causes.flatMap((cause) => Array.from({ length: each }, () => ({ cause })))
    await inbox.acceptBatch(letters.map((message) => ({ contract, message })))
    let isMended = false
    const handler = defineHandler({
      contract,
      handle: ({ cause }) => (isMended && cause.startsWith('MENDED') ? undefined : reject({ code: cause })),
    })
    const worker = createInboxProcessor({ store, handlers: [handler], logger: silentLogger })
    worker.start()
    await eventually(
      async () => {
        expect((await store.statusCounts()).parked).toBe(4 * each)
      },
      { expectation: 'all are dead letters' },
    )
    isMended = true
    const redrive = createRedrive({
      places: [storePlace({ store, principal: 'operator' })],
      audit: storage.redriveAudit,
      credentials: { application: ['orders'] },
    })
    const { groups } = await redrive.groups()
    expect(groups.map(({ failure, count }) => [failure.code, count]).toSorted()).toEqual(
      causes.map((cause) => [cause, each]).toSorted(),
    )
    const report = await redrive.execute(await redrive.plan(), {
      approval: { approver: 'a', reason: 'b', scope: ['inbox'], expiresAt: new Date(Date.now() + 600_000) },
      ratePerSecond: 1000,
    })
    await worker.stop()
    const results = report.groups.map(({ completed, failedAgain, stoppedBecause }) => [
      completed,
      failedAgain,
      stoppedBecause?.includes('1 of 1 failed again'),
    ])
    expect(results.toSorted()).toEqual([
      [0, 1, true],
      [0, 1, true],
      [each, 0, undefined],
      [each, 0, undefined],
    ])
    const left = await redrive.groups()
    expect(
      left.groups.map(({ failure, count, redrives }) => [failure.code, count, redrives]).toSorted(),
    ).toEqual([
      ['BROKEN_A', each, 1],
      ['BROKEN_B', each, 1],
    ])
  })
})
