import { describe, expect, it } from '@jest/globals'
import { absenceOf, shareAbsence } from '../src/adapter.ts'
import { consoleLogger } from '../src/util/logging/loggers.ts'
import { silentLogger, StoreUnavailableError, systemClock } from '../src/index.ts'

const failed = (doing: string, cause: string) =>
  new StoreUnavailableError(`Could not ${doing}`, { cause: new Error(cause) })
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

describe('a dependency that is unavailable at startup', () => {
  it('is reported once a minute across all components, whatever the network error', () => {
    const { time, worker, relay } = arrange()
    expect(worker.isNews(refused)).toBe(true)
    expect(relay.isNews(failed('migrate', 'read ECONNRESET'))).toBe(false)
    expect(relay.isNews(new StoreUnavailableError('Could not subscribe', { reason: 'unreachable' }))).toBe(
      false,
    )
    expect(worker.isNews(refused)).toBe(false)
    time.nowMs += 60_000
    expect(relay.isNews(refused)).toBe(true)
  })

  it('does not suppress reports of other causes, errors or dependencies', () => {
    const { reporter, worker, relay } = arrange()
    worker.isNews(refused)
    expect(relay.isNews(failed('lease', 'wrong password'))).toBe(true)
    expect(worker.isNews(failed('migrate', 'wrong password'))).toBe(false)
    expect(relay.isNews(new Error('connect ECONNREFUSED'))).toBe(true)
    expect(absenceOf({}, reporter).isNews(refused)).toBe(true)
  })

  it('counts as reported for a minute, or until any component succeeds', () => {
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

  it('does not suppress the report of a later outage', () => {
    const { worker } = arrange()
    worker.isNews(refused)
    worker.end()
    expect(worker.isNews(refused)).toBe(true)
  })

  it('does not count as reported by a component with a silent logger', () => {
    const { clock, inbox, worker } = arrange()
    absenceOf(inbox, { clock, logger: silentLogger }).isNews(refused)
    expect(worker.isNews(refused)).toBe(true)
  })

  it('does not count as reported by a retrying component with a silent logger', async () => {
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
