import { once } from 'node:events'
import { expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineJob, silentLogger, systemClock, type Clock } from '@litebus/core'
import { eventually } from '../../../support/services/index.ts'
import { storageKind, testStorage } from '../../../support/storages/tested-storages.ts'

const welcome = defineJob<null>({ name: 'welcome', version: 1 })
const noSlot = () => new Promise<void>(() => undefined)

it.each([
  ['outside', 1],
  ['inside', 0],
])(
  'a workflow that waits %s a step until its timeout logs %d warnings of a shared limiter',
  async (place, count) => {
    await using storage = await testStorage(storageKind)
    const warnings: string[] = []
    const workflow = defineWorkflow({
      contract: welcome,
      timeoutMs: 600,
      maxAttempts: 1,
      async handle(_, { step, signal }) {
        if (place === 'inside') await step('mail', noSlot, { maxAttempts: 1 })
        else await once(signal, 'abort').then(() => Promise.reject(new Error('no slot')))
      },
    })
    const logger = { ...silentLogger, warn: (text: string) => void warnings.push(text) }
    await using bus = createBus({ storage: storage.open(), handlers: [workflow], logger })
    await bus.start()
    const { id } = await bus.send(welcome, null)
    await eventually(
      async () => {
        expect((await bus.storage.inbox.get(id))?.failures).not.toHaveLength(0)
      },
      { expectation: 'the timeout' },
    )
    expect(warnings.filter((text) => text.includes('limiter that is shared around steps'))).toHaveLength(
      count,
    )
  },
)

it('the timer of that warning keeps no process alive, and a stopped bus stays silent', async () => {
  await using storage = await testStorage(storageKind)
  const timers: { isReferenced: boolean; fire: () => void }[] = []
  const clock: Clock = {
    ...systemClock,
    schedule(ms, fire) {
      if (ms !== 12_345) return systemClock.schedule(ms, fire)
      const timer = { isReferenced: true, fire }
      timers.push(timer)
      return { cancel: () => undefined, unref: () => void (timer.isReferenced = false) }
    },
  }
  const hasHung = Promise.withResolvers<undefined>()
  const workflow = defineWorkflow({
    contract: welcome,
    timeoutMs: 2 * 12_345,
    async handle(_, { step }) {
      await step('mail', () => null)
      hasHung.resolve(undefined)
      await noSlot()
    },
  })
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (text: string) => void warnings.push(text) }
  const bus = createBus({
    storage: storage.open(),
    handlers: [workflow],
    logger,
    clock,
    shutdownBudgetMs: 500,
  })
  await bus.start()
  await bus.send(welcome, null)
  await hasHung.promise
  await bus.stop()
  timers.at(-1)?.fire()
  expect(timers.at(-1)?.isReferenced).toBe(false)
  expect(warnings.join()).not.toContain('limiter')
})
