import { describe, expect, it } from '@jest/globals'
import { createBus, isStepError } from '@litebus/bus'
import { reject, silentLogger as logger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import {
  by,
  child,
  hour,
  open,
  parent,
  succeeded,
  workflow,
  type Flow,
  type Options,
} from '../../../support/storages/workflow-service.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { operatorOf } from '../../../support/workflows/operator.ts'

const order: Flow = async ({ run, step }, n) => {
  try {
    await run('ship', child, n, { timeoutMs: 5 * hour })
    return 'shipped'
  } catch (error) {
    return step('refund', () => `refunded: ${String(isStepError(error) && error.code)}`)
  }
}
const batch: Flow = async ({ runAll }, n) => {
  const outcomes = await runAll('rows', child, [n, n, 3], { timeoutMs: hour })
  if (outcomes.some(({ state }) => state !== 'succeeded')) throw new Error('a row has failed')
  return 'imported'
}

describe.each(storageKinds)('a parent and its children in %s', (kind) => {
  async function start(flow: Flow, n: number, options: Options = {}) {
    const service = await open(kind, workflow(flow), options)
    const job = await service.start(n)
    // The test bus records each send in its outbox.
    await service.bus.storage.outbox.purge({ states: ['awaiting'] })
    const children = (await job.steps()).flatMap((step) => step.children ?? [])
    return Object.assign(service, {
      job,
      children,
      repair: async (messageIds: readonly string[], alone = false) => {
        service.hangs.clear()
        service.fails.clear()
        const plan = await operatorOf(service.bus.storage).redrive({ messageIds, alone })
        await service.bus.runUntilIdle()
        return plan
      },
    })
  }

  it.each([
    ['redrive', 'shipped'],
    ['purge', 'refunded: CHILD_RESULT_MISSING'],
    ['deadline', 'refunded: CHILD_CANCELLED'],
  ])('waits visibly for a cancelled child until its %s', async (end, result) => {
    await using service = await start(order, 0)
    const { bus, job, children: ids, act, operations, repair } = service
    await act({ action: 'cancel', ids })
    await bus.advance(hour)
    expect(await operations.stalls()).toMatchObject([
      { message: { id: job.id }, remedy: expect.stringContaining(String(ids)) },
    ])
    if (end === 'purge') await act({ action: 'purge', ids })
    if (end === 'deadline') await bus.advance(5 * hour)
    expect((await repair(ids)).count).toBe(end === 'redrive' ? 1 : 0)
    expect([await job.status(), await operations.stalls()]).toEqual([succeeded(result), []])
  })

  it('cancels, revives and audits them together', async () => {
    await using service = await start(batch, 0)
    const {
      job,
      children: [first = ''],
      act,
      operations,
      repair,
    } = service
    expect(await act({ action: 'cancel', ids: [job.id] })).toMatchObject({
      effects: { cancelled: { selected: 1, relatives: 2 } },
    })
    expect(await repair([job.id])).toMatchObject({ count: 1, relatives: 2 })
    expect(await job.status()).toEqual(succeeded('imported'))
    const { actions, redrives = [] } = (await operations.message('inbox', first)) ?? {}
    expect([actions, redrives.at(-1)]).toMatchObject([[{ action: 'cancel' }], { step: 'settled' }])
  })

  it.each([
    [4, 'shipped'],
    [6, 'refunded: CHILD_CANCELLED'],
  ])(
    'stops the timeout of a child while its parent is cancelled: after %i more hours, %s',
    async (hours, result) => {
      await using service = await start(order, 0)
      const { bus, job, act, hangs } = service
      await act({ action: 'cancel', ids: [job.id] })
      await bus.advance(9 * hour)
      await operatorOf(bus.storage).redrive({ messageIds: [job.id] })
      await bus.advance(hours * hour)
      hangs.clear()
      await bus.advance(hour / 2)
      expect(await job.status()).toEqual(succeeded(result))
    },
  )

  it('leaves no child to revive after the purge of a cancelled parent', async () => {
    await using service = await start(batch, 0)
    for (const action of ['cancel', 'purge'] as const) await service.act({ action, ids: [service.job.id] })
    expect((await service.repair(service.children)).count).toBe(0)
  })

  it.each(['parent', 'children', 'all'])('ends alike after a late redrive of %s', async (selected) => {
    await using service = await start(batch, -1)
    const { bus, job, children, repair, fails, hangs } = service
    await bus.advance(2 * hour)
    const messageIds = [
      ...(selected === 'children' ? [] : [job.id]),
      ...(selected === 'parent' ? [] : children),
    ]
    fails.clear()
    hangs.add(-1)
    const { count, relatives = 0, report } = await operatorOf(bus.storage).redrive({ messageIds })
    expect([count + relatives, report.groups.flatMap(({ kept }) => Object.keys(kept))]).toEqual([3, []])
    await bus.runUntilIdle()
    await repair(children)
    await bus.advance(hour / 2)
    expect(await job.status()).toEqual(succeeded('imported'))
  })

  it('gives the new outcomes to a parent that is still being retried', async () => {
    // The clock of the test bus also runs by itself, so a short backoff could end before the repair.
    await using service = await start(batch, -1, { worker: { backoff: { initialDelayMs: hour } } })
    expect(await service.job.status()).toEqual({ state: 'waiting' })
    await service.repair(service.children)
    expect(await service.job.status()).toEqual(succeeded('imported'))
  })

  it('redrives a compensated child only on request', async () => {
    await using service = await start(order, -1)
    expect(await service.repair(service.children)).toMatchObject({
      count: 0,
      refused: [{ reason: expect.stringContaining('"refund"') }],
    })
    expect((await service.repair(service.children, true)).count).toBe(1)
  })

  it.each(['clear', 'with the key', 'without the key'])(
    'erases the result of a child in its parent, %s',
    async (mode) => {
      const encrypted = {
        encryption: {
          keys: { one: Buffer.alloc(32, 1), id: Buffer.alloc(32, 2) },
          currentKey: 'one',
          identityKey: 'id',
        },
      }
      await using service = await start(batch, 4, mode === 'clear' ? {} : encrypted)
      const { operations } = operatorOf(service.bus.storage, mode === 'with the key' ? encrypted : {})
      expect(await operations.erase({ ids: service.children.slice(2) }, by)).toEqual({
        erased: { finishedMessages: 1, copiedResults: 1 },
        remaining: {},
        isComplete: true,
      })
      const texts = (await service.job.steps())[0]?.value?.match(/"text":"\d"/gu) ?? []
      expect(texts).toEqual(mode === 'clear' ? ['"text":"8"', '"text":"8"'] : [])
      expect((await operations.erase({ ids: [service.job.id] }, by)).erased).toEqual({ finishedMessages: 3 })
    },
  )

  it('reports the result that an unfinished parent needs, and erases it afterwards', async () => {
    await using service = await start(
      (context, n) => order(context, n).finally(() => context.sleep('rest', hour)),
      1,
    )
    const { bus, job, children: ids, operations } = service
    expect(await operations.erase({ ids, cancelUnfinished: true }, by)).toMatchObject({
      remaining: { copiedResults: 1 },
      warnings: [expect.stringContaining(job.id)],
    })
    await bus.advance(2 * hour)
    expect(await job.status()).toEqual(succeeded('shipped'))
    expect(await operations.erase({ ids }, by)).toMatchObject({
      erased: { copiedResults: 1 },
      isComplete: true,
    })
  })
})

it.each([
  ['passes a job that sleeps', () => 1, 60_000, { moved: 3, advanced: 3 }],
  ['stops at a step that fails again', () => Promise.reject(new Error('down')), 600, { moved: 1 }],
])('a stage of a redrive %s', async (_, mended, watchMs, report) => {
  let work = (): unknown => reject({ code: 'BAD' })
  const handlers = [
    workflow(({ step, sleep }) => Promise.all([step('tax', work), sleep('rest', hour)]), { maxAttempts: 99 }),
  ]
  await using bus = createBus({ storage: memoryStorage(), handlers, logger })
  await bus.start()
  for (const n of [1, 2, 3]) await bus.send(parent, n)
  await bus.drain()
  work = mended
  expect((await operatorOf(bus.storage).redrive({}, { watchMs })).report.groups).toMatchObject([report])
})
