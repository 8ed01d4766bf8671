import { runInNewContext } from 'node:vm'
import { expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler } from '@litebus/core'
import { storageKind, testStorage } from '../../../support/storages/tested-storages.ts'

const remind = defineContract<unknown>({ name: 'remind', version: 1 })
const foreignDate = (ms: number) => runInNewContext(`new Date(${String(ms)})`) as Date

it('accepts a Date of another realm as the time of a send or timer', async () => {
  const handled: unknown[] = []
  await using data = await testStorage(storageKind)
  await using bus = await createTestBus({
    ...data.forTestBus(),
    handlers: [defineHandler({ contract: remind, handle: (message) => void handled.push(message) })],
  })
  const at = foreignDate(Date.now() + 3_600_000)
  await bus.send(remind, 'send', { at })
  await bus.schedule(remind, 'timer', { key: 'a', at })
  await bus.advance(1_800_000)
  expect(handled).toEqual([])
  await bus.advance(3_600_000)
  expect(handled.toSorted()).toEqual(['send', 'timer'])
  await expect(bus.send(remind, 'never', { at: foreignDate(Number.NaN) })).rejects.toThrow('a valid Date')
})

it('accepts a Date of another realm in the filter of a query', async () => {
  await using data = await testStorage(storageKind)
  await using bus = await createTestBus({ ...data.forTestBus(), sends: [remind] })
  const { inbox } = bus.storage
  await inbox.append([
    { id: crypto.randomUUID(), contractName: 'a', contractVersion: 1, body: Buffer.from('1') },
  ])
  const createdBefore = async (ms: number) => (await inbox.query({ createdBefore: foreignDate(ms) })).records
  expect(await createdBefore(0)).toHaveLength(0)
  expect(await createdBefore(Date.now() + 3_600_000)).toHaveLength(1)
})
