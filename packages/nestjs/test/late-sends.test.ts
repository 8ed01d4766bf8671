import { AsyncLocalStorage } from 'node:async_hooks'
import { describe, expect, it } from '@jest/globals'
import { defineContract } from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { Inject } from '@nestjs/common'
import { LiteBusService } from '../src/index.ts'
import { getTestBus } from '../src/testing.ts'
import { invoiced, placed } from './fixture.ts'
import { application, Propagation, Transactional } from './host-application.ts'

describe('code that outlives a @Transactional() method', () => {
  class Ordering {
    @Inject(LiteBusService) bus!: LiteBusService
    /** Runs a function later, as a branch of `Promise.all` or a timer that `place` has started would. */
    later = AsyncLocalStorage.snapshot()
    @Transactional()
    async place(fails: boolean) {
      this.later = AsyncLocalStorage.snapshot()
      await Promise.resolve()
      if (fails) throw new Error('failed')
    }
    @Transactional(Propagation.NotSupported)
    sendApart() {
      return this.send()
    }
    send() {
      return this.bus.send(invoiced, { id: 'late' })
    }
  }

  it.each([
    ['sends on its own after a commit', false, 'send'],
    ['sends on its own after a rollback if it has left the transaction', true, 'sendApart'],
  ] as const)('%s', async (_, fails, method) => {
    await using app = await application([Ordering]).start()
    const ordering = app.get(Ordering)
    await ordering.place(fails).catch(() => undefined)
    await ordering.later(() => Promise.all([ordering[method](), ordering[method]()]))
    expect(await getTestBus(app).sent(invoiced)).toHaveLength(2)
  })

  it.each([false, true])(
    'is refused after a rollback, with requireTransaction %s',
    async (requireTransaction) => {
      await using app = await application([Ordering], { options: { requireTransaction } }).start()
      const ordering = app.get(Ordering)
      await expect(ordering.place(true)).rejects.toThrow('failed')
      await expect(ordering.later(() => ordering.send())).rejects.toMatchObject({
        name: 'TransactionEndedError',
      })
      expect(await getTestBus(app).sent(invoiced)).toEqual([])
    },
  )
})

describe('bus.transaction in a @Transactional() method', () => {
  class Ordering {
    @Inject(LiteBusService) bus!: LiteBusService
    @Transactional()
    async place(independent: boolean) {
      await this.bus.transaction(() => this.bus.send(invoiced, { id: 'nested' }), { independent })
      throw new Error('failed')
    }
  }
  const sagas = [
    defineSaga({
      state: defineContract<boolean>({ name: 'order', version: 1 }),
      steps: ({ start }) => [start(placed, { key: ({ id }) => id, handle: () => true })],
    }),
  ]

  it.each([
    ['is refused, since it would survive the rollback', {}],
    ['is also refused on a bus with sagas', { sagas }],
  ])('%s', async (_, options) => {
    await using app = await application([Ordering], { options }).start()
    await expect(app.get(Ordering).place(false)).rejects.toThrow('independent: true')
    expect(await getTestBus(app).sent(invoiced)).toEqual([])
  })

  it('commits on its own if it is independent', async () => {
    await using app = await application([Ordering]).start()
    await expect(app.get(Ordering).place(true)).rejects.toThrow('failed')
    expect(await getTestBus(app).sent(invoiced)).toHaveLength(1)
  })
})
