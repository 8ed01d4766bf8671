import { describe, expect, it } from '@jest/globals'
import { absenceOf, shareAbsence } from '../src/adapter.ts'
import { consoleLogger, silentLogger, StoreUnavailableError, systemClock } from '../src/index.ts'

const failed = (doing: string, cause: string) =>
  new StoreUnavailableError(`expected to ${doing}`, { cause: new Error(cause) })
const refused = failed('lease', 'connect ECONNREFUSED')

function arrange() {
  const time = { nowMs: 0 }
  const clock = { ...systemClock, monotonic: () => time.nowMs }
  const reporter = { clock, logger: consoleLogger }
  const [inbox, outbox] = [{}, {}]
  shareAbsence(inbox, [outbox])
  return {
    time,
    clock,
    reporter,
    inbox,
    worker: absenceOf(inbox, reporter),
    relay: absenceOf(outbox, reporter),
  }
}

describe('something that is missing at the start', () => {
  it('is news once a minute for all its parts, however the network fails', () => {
    const { time, worker, relay } = arrange()
    expect(worker.isNews(refused)).toBe(true)
    expect(relay.isNews(failed('migrate', 'read ECONNRESET'))).toBe(false)
    expect(relay.isNews(failed('subscribe', 'expected an answer, found no connection'))).toBe(false)
    expect(worker.isNews(refused)).toBe(false)
    time.nowMs += 60_000
    expect(relay.isNews(refused)).toBe(true)
  })

  it('hides no other cause, no other error and no other thing', () => {
    const { reporter, worker, relay } = arrange()
    worker.isNews(refused)
    expect(relay.isNews(failed('lease', 'wrong password'))).toBe(true)
    expect(worker.isNews(failed('migrate', 'wrong password'))).toBe(false)
    expect(relay.isNews(new Error('connect ECONNREFUSED'))).toBe(true)
    expect(absenceOf({}, reporter).isNews(refused)).toBe(true)
  })

  it('counts as reported for a minute, or until any part has worked', () => {
    const { time, worker, relay } = arrange()
    expect(relay.isReported()).toBe(false)
    worker.isNews(refused)
    expect(relay.isReported()).toBe(true)
    time.nowMs += 60_000
    expect(relay.isReported()).toBe(false)
    worker.isNews(refused)
    worker.end()
    expect(relay.isReported()).toBe(false)
  })

  it('hides no later outage', () => {
    const { worker } = arrange()
    worker.isNews(refused)
    worker.end()
    expect(worker.isNews(refused)).toBe(true)
  })

  it('is not left to a part that logs nothing', () => {
    const { clock, inbox, worker } = arrange()
    absenceOf(inbox, { clock, logger: silentLogger }).isNews(refused)
    expect(worker.isNews(refused)).toBe(true)
  })

  it('is not left to a part that waits for it and logs nothing', async () => {
    const { clock, inbox, worker } = arrange()
    const stopping = new AbortController()
    const waiting = absenceOf(inbox, { clock, logger: silentLogger }).retry(() => Promise.reject(refused), {
      message: 'not yet',
      signal: stopping.signal,
    })
    const isNews = worker.isNews(refused)
    stopping.abort()
    await expect(waiting).rejects.toBe(refused)
    expect(isNews).toBe(true)
  })
})
