import { AsyncLocalStorage } from 'node:async_hooks'
import { describe, expect, it } from '@jest/globals'
import { Inject } from '@nestjs/common'
import { LiteBusService } from '../src/index.ts'
import { getTestBus } from '../src/testing.ts'
import { invoiced } from './fixture.ts'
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
