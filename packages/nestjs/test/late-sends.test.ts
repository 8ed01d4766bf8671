import { AsyncLocalStorage } from 'node:async_hooks'
import { describe, expect, it, jest } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { Inject } from '@nestjs/common'
import { LiteBusService } from '../src/index.ts'
import { getTestBus, withTestBus } from '../src/testing.ts'
import { invoiced, start } from './fixture.ts'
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
    ['sends on its own after a commit', false, 'send', 0],
    ['sends on its own after a rollback, with one warning', true, 'send', 1],
    ['causes no warning if it has left the transaction', true, 'sendApart', 0],
  ] as const)('%s', async (_, fails, method, warnings) => {
    const warn = jest.fn()
    const { builder, storage } = application([Ordering])
    await using app = await start(withTestBus(builder, { storage, logger: { ...silentLogger, warn } }))
    const ordering = app.get(Ordering)
    await ordering.place(fails).catch(() => undefined)
    await ordering.later(() => Promise.all([ordering[method](), ordering[method]()]))
    expect(await getTestBus(app).sent(invoiced)).toHaveLength(2)
    expect(warn.mock.calls.filter(([line]) => String(line).includes('requireTransaction'))).toHaveLength(
      warnings,
    )
  })

  it('is refused with requireTransaction', async () => {
    await using app = await application([Ordering], { options: { requireTransaction: true } }).start()
    const ordering = app.get(Ordering)
    await expect(ordering.place(true)).rejects.toThrow('failed')
    await expect(ordering.later(() => ordering.send())).rejects.toThrow('requireTransaction')
    expect(await getTestBus(app).sent(invoiced)).toEqual([])
  })
})
