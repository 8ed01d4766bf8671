import { describe, expect, it } from '@jest/globals'
import { reject } from '@litebus/core'
import {
  hour,
  open,
  parent,
  workflow,
} from '../../../../integration-tests/support/storages/workflow-service.ts'
import { storageKinds } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole } from '../arrange.ts'

describe.each(storageKinds)('cancelled jobs in %s', (kind) => {
  /** A job with the number 0 returns. Any other sleeps, and with -1, its cleanup fails. */
  const start = () =>
    open(
      kind,
      workflow(
        async ({ sleep, step }, n) => {
          try {
            if (n !== 0) await sleep('wait', hour)
          } catch (error) {
            await step('release', () => (n < 0 ? reject({ code: 'DOWN' }) : 1), { mustFinish: true })
            throw error
          }
        },
        { onCancel: 'throw' },
      ),
    )

  it('are counted and drawn as cancelled, whether they have cleaned up or not', async () => {
    await using service = await start()
    const { bus, operations } = service
    for (const n of [0, 1, 2, 3]) await service.start(n)
    for (const n of [4, 5]) await bus.send(parent, n, { afterMs: hour })
    await service.act({ action: 'cancel', contract: parent.name })
    await bus.runUntilIdle()

    for (const points of [await operations.history(), await operations.activity('inbox', 300_000)]) {
      const sum = (name: 'succeeded' | 'deadLettered' | 'cancelled') =>
        points.reduce((all, point) => all + (point[name] ?? 0), 0)
      expect([sum('succeeded'), sum('deadLettered'), sum('cancelled')]).toEqual([1, 0, 5])
    }
    const { text } = openConsole({ storage: bus.storage })
    for (const minutes of ['5', '60'])
      expect(await text(`?minutes=${minutes}`)).toMatch(/Dead letters 0 Cancelled, \d+ min 5 .* cancelled /u)
  })

  it('offer a redrive on their own page, and are left out by a redrive of all dead letters', async () => {
    await using service = await start()
    const { bus } = service
    const failing = await service.start(-1, { orderingKey: 'a' })
    await failing.cancel()
    await bus.runUntilIdle()
    const behind = await service.start(1, { orderingKey: 'a' })
    const unstarted = await bus.send(parent, 1, { afterMs: hour })
    await service.act({ action: 'cancel', ids: [unstarted.id] })

    const { html, text } = openConsole({ storage: bus.storage })
    expect(await html(`?page=message&axis=inbox&id=${failing.id}`)).toMatch(/page=redrive[^"]*key=a/u)
    expect(await html(`?page=message&axis=inbox&id=${unstarted.id}`)).toMatch(
      new RegExp(`page=redrive[^"]*id=${unstarted.id}`, 'u'),
    )
    expect(await html(`?page=message&axis=inbox&id=${behind.id}`)).not.toMatch(/page=redrive[^"]*id=/u)
    expect(await text('?page=redrive&state=parked')).not.toContain(unstarted.id)
    expect(await text('?page=redrive&state=cancelled')).toContain('1 dead letter would be redriven')
  })
})
