import { expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { until } from '../../../support/services/index.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const job = defineContract<string>({ name: 'job', version: 1 })
const handlers = [defineHandler({ contract: job, handle: () => undefined })]

/** A stopped service with one handled message of each age. */
async function arrange(agesInDays: readonly number[]) {
  const scope = new AsyncDisposableStack()
  const database = scope.use(await testDatabase(databaseKind))
  const { query, table } = database
  const open = (options: Pick<BusOptions<unknown>, 'worker'> = {}) =>
    createBus({ storage: database.open(), handlers, logger, ...options })
  await using bus = open()
  await bus.sendBatch(
    job,
    agesInDays.map(() => ({ message: '' })),
  )
  await bus.drain()
  await bus.stop()
  const inOrder = (name: string) =>
    `(select seq, row_number() over (order by seq) as n from ${table(name)}) r`
  const age = `ELT(n, ${agesInDays.join()}) * 86400e6`
  await query({
    postgres: `update ${table('inbox_done')} d set ended_at = now() - make_interval(days => (array[${agesInDays.join()}])[n])
      from ${inOrder('inbox_done')} where r.seq = d.seq`,
    mysql: `UPDATE ${table('inbox_queue')} JOIN ${inOrder('inbox_queue')} USING (seq) SET ended_at = ended_at - ${age}, place = place - ${age}`,
  })
  const payloads = async () =>
    (await query(`select 1 from ${table('inbox_message')} where body is not null`)).length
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
