import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, it } from '@jest/globals'
import { bench } from './arrange.ts'

it('starts each handler in a fresh async context', async () => {
  const { clock, consumer, order } = bench()
  const scope = new AsyncLocalStorage<string>()
  const found: unknown[] = []
  const subject = consumer(({ id }) => {
    found.push(scope.getStore())
    scope.enterWith(id)
  })
  await scope.run('request', async () => {
    order('1', '2', '3')
    await subject.start()
    await clock.advance(100)
  })
  await subject.stop()
  expect(found).toEqual([undefined, undefined, undefined])
})
