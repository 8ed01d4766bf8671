import { expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { postgres, until } from '../../../support/services/index.ts'

const job = defineContract<string>({ name: 'job', version: 1 })
const handlers = [defineHandler({ contract: job, handle: () => undefined })]

/** A stopped service with one handled message of each age. */
async function arrange(agesInDays: readonly number[]) {
  const scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).migratedDatabase())
  const client = scope.adopt(new pg.Client(url), (one) => one.end())
  await client.connect()
  const open = (options: Pick<BusOptions<unknown>, 'worker'> = {}) =>
    createBus({ storage: postgresStorage({ connection: url }), handlers, logger, ...options })
  await using bus = open()
  await bus.sendBatch(
    job,
    agesInDays.map(() => ({ message: '' })),
  )
  await bus.drain()
  await bus.stop()
  await client.query(
    `update litebus.inbox_done d set ended_at = now() - make_interval(days => ($1::int[])[n])
      from (select seq, row_number() over (order by seq) as n from litebus.inbox_done) r where r.seq = d.seq`,
    [agesInDays],
  )
  const payloads = async () =>
    (await client.query('select from litebus.inbox_message where body is not null')).rowCount
  return Object.assign(scope, { open, payloads })
}

it('one drain deletes more old payloads than the 1000 of a batch', async () => {
  await using service = await arrange([...Array.from({ length: 1001 }, () => 10), 1])
  await using bus = service.open()
  await bus.drain()
  expect(await service.payloads()).toBe(1)
})

it('an instance applies its retention while another one runs a longer one', async () => {
  await using service = await arrange([25, 10, 1])
  // With this `random`, retention runs at the start, and not at some time within the first minute.
  const keeping = (days: number) =>
    service.open({ worker: { retention: { retentionMs: days * 86_400_000 }, random: () => 0 } })
  await using longer = keeping(20)
  await longer.start()
  await until(async () => (await service.payloads()) === 2)
  await using shorter = keeping(5)
  await shorter.start()
  await until(async () => (await service.payloads()) !== 2)
  expect(await service.payloads()).toBe(1)
})
