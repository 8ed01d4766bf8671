import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, postpone, retry, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { readSaga } from '../src/index.ts'
import { memoryWorld } from '../../../integration-tests/support/model/worlds.ts'
import { by } from '../../../integration-tests/support/operations/in-memory.ts'
import { journalSaga, noted, opened, work } from '../../../integration-tests/support/sagas/journal-saga.ts'

function openService() {
  const world = memoryWorld()
  const { clock } = world
  const operations = createOperations({ storage: world.open('a'), clock })
  async function start(saga = journalSaga()) {
    const bus = createBus({
      storage: world.open('a'),
      clock,
      logger: silentLogger,
      sagas: [saga],
      handlers: [defineHandler({ contract: work, handle: () => 0 })],
      middleware: [
        ({ headers }, next) => (headers.fails ? retry({ code: 'BUSY', afterMs: 3_600_000 }) : next()),
      ],
    })
    await Promise.all([bus.start(), world.pass(100)])
    return {
      send: bus.send.bind(bus),
      state: async (key: string) => (await readSaga(bus, saga, key))?.state,
      async [Symbol.asyncDispose]() {
        await Promise.all([bus.stop(), world.pass(1000)])
      },
    }
  }
  return { world, operations, start }
}

it('names the message for which a timeout waits, and reports a stall after a minute', async () => {
  const { world, operations, start } = openService()
  await using bus = await start()
  const { id } = await bus.send(noted, { id: '7', text: 'a' }, { afterMs: 0, headers: { fails: 'yes' } })
  for (const key of ['7', '8']) await bus.send(opened, { id: key, text: 'start', timeoutMs: 1000 })
  await world.pass(30_000)
  const waiting = { reason: { code: 'delayed', detail: 'saga', text: expect.stringContaining(id) } }
  expect((await operations.messages()).items).toMatchObject([{ reason: { code: 'retry' } }, waiting])
  expect(await bus.state('8')).toEqual(['start', 'due'])
  expect(await operations.stalls()).toEqual([])
  await world.pass(300_000)
  expect(await operations.stalls()).toMatchObject([{ cause: 'saga', remedy: expect.stringContaining(id) }])

  await operations.act({ action: 'cancel', ids: [id] }, by)
  await world.pass(61_000)
  expect([await bus.state('7'), await operations.stalls()]).toEqual([['start', 'due'], []])
})

it('keeps and reports the messages that wait for a release that was rolled back, at any age', async () => {
  const { world, operations, start } = openService()
  const newer = journalSaga({ state: defineContract({ name: 'journal', version: 2 }) })
  {
    await using bus = await start(newer)
    await bus.send(opened, { id: '7', text: 'start' })
    await world.pass(1000)
  }
  {
    await using bus = await start()
    await bus.send(noted, { id: '7', text: 'a' })
    await world.pass(1000)
    await world.jump(48 * 3_600_000)
    await world.pass(90_000)
    expect(await operations.doctor()).toMatchObject([{ problem: expect.stringContaining('has version 2') }])
  }
  await using bus = await start(newer)
  await world.pass(61_000)
  expect([await bus.state('7'), await operations.doctor()]).toEqual([['start', 'a'], []])
})

it('forgets the reason of a timeout that its own step postpones', async () => {
  const { world, operations, start } = openService()
  await using bus = await start(journalSaga({ timeouts: { due: () => postpone({ afterMs: 3_600_000 }) } }))
  const { id } = await bus.send(noted, { id: '7', text: 'a' }, { afterMs: 0, headers: { fails: 'yes' } })
  await bus.send(opened, { id: '7', text: 'start', timeoutMs: 1000 })
  await world.pass(10_000)
  await operations.act({ action: 'cancel', ids: [id] }, by)
  await world.pass(30_000)
  expect((await operations.messages({ state: 'awaiting' })).items).toMatchObject([
    { reason: { text: expect.stringContaining('delayed until') } },
  ])
})

it('does not hold a timeout for the messages of another instance whose start fails', async () => {
  const { world, start } = openService()
  await using bus = await start()
  await bus.send(opened, { id: '9', text: 'start' }, { headers: { fails: 'yes' } })
  await bus.send(noted, { id: '9', text: 'a' })
  await bus.send(opened, { id: '7', text: 'start', timeoutMs: 1000 })
  await world.pass(10_000)
  expect(await bus.state('7')).toEqual(['start', 'due'])
})
