import { expect, it, jest } from '@jest/globals'
import { defineHandler } from '@litebus/core'
import { contractNamed, fixture } from './fixture.ts'

it('a script that has called drain follows `retention: false`, however long it runs', async () => {
  await using f = fixture()
  const job = contractNamed('job')
  const options = {
    service: 'billing',
    handlers: [defineHandler({ contract: job, handle: () => undefined })],
  }
  const bus = await f.start([], { ...options, worker: { retention: false } })
  await bus.send(job, { n: 1 })
  await f.clock.advance(5000)
  const script = await f.start([], options)
  const remove = jest.spyOn(script.storage.inbox, 'runRetention')
  await Promise.all([script.drain(), f.clock.advance(180_000)])
  expect(remove).not.toHaveBeenCalled()
})
