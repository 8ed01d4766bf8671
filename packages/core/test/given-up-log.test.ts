import { describe, expect, it } from '@jest/globals'
import { noTelemetry, silentLogger, type Clock, type LogFields } from '../src/index.ts'
import { createGivenUpLog } from '../src/util/logging/given-up-log.ts'
import type { GivenUpMessage } from '../src/adapter.ts'

/** A log on a clock that the test moves, with what it wrote and counted. */
function openLog() {
  let now = 0
  const timers = new Set<{ readonly at: number; readonly ring: () => void }>()
  const clock: Clock = {
    now: () => now,
    monotonic: () => now,
    schedule(delayMs, ring) {
      const timer = { at: now + delayMs, ring }
      timers.add(timer)
      return { cancel: () => timers.delete(timer) }
    },
  }
  const lines: { readonly message: string; readonly fields: LogFields | undefined }[] = []
  let counted = 0
  const log = createGivenUpLog({
    logger: { ...silentLogger, warn: (message, fields) => lines.push({ message, fields }) },
    telemetry: {
      ...noTelemetry,
      count: (_, value) => {
        counted += value
      },
    },
    scope: 'LiteBus.Inbox',
    clock,
  })
  const moveTo = (time: number): void => {
    now = time
    for (const timer of [...timers].filter(({ at }) => at <= now)) {
      timers.delete(timer)
      timer.ring()
    }
  }
  return { log, lines, timers, moveTo, counted: () => counted }
}

const refused: GivenUpMessage = {
  as: 'discarded',
  place: 'billing',
  category: 'VALIDATION',
  code: 'PAYLOAD_INVALID',
}

describe('the log of given-up messages', () => {
  it('logs id, place, category, code and count, and increments the counter', () => {
    const { log, lines, counted } = openLog()
    log.report({ ...refused, messageId: 'a', fields: { eventId: 3005 } })
    expect(lines).toEqual([
      {
        message: 'delivery discarded',
        fields: {
          eventId: 3005,
          messageId: 'a',
          place: 'billing',
          category: 'VALIDATION',
          code: 'PAYLOAD_INVALID',
          count: 1,
        },
      },
    ])
    expect(counted()).toBe(1)
  })

  it('logs ten messages individually, summarizes the rest, then logs individually again', () => {
    const { log, lines, counted, moveTo } = openLog()
    for (let index = 0; index < 1000; index++) log.report({ ...refused, messageId: String(index) })
    expect(lines).toHaveLength(10)
    moveTo(10_000)
    expect(lines).toHaveLength(11)
    expect(lines.at(-1)?.fields).toMatchObject({ messageId: '999', count: 990 })
    expect(counted()).toBe(1000)
    log.report({ ...refused, messageId: 'later' })
    expect(lines.at(-1)?.fields).toMatchObject({ messageId: 'later', count: 1 })
  })

  it('still logs a different failure code during a flood', () => {
    const { log, lines } = openLog()
    for (let index = 0; index < 100; index++) log.report(refused)
    log.report({ ...refused, code: 'CONTRACT_UNKNOWN', messageId: 'other' })
    expect(lines.at(-1)?.fields).toMatchObject({ code: 'CONTRACT_UNKNOWN', messageId: 'other' })
  })

  it('bounds its timers for any number of codes, and flushes and clears them on close', () => {
    const { log, lines, timers, counted } = openLog()
    for (let index = 0; index < 12 * 250; index++) {
      log.report({ ...refused, code: `CODE_${String(Math.floor(index / 12))}` })
    }
    expect(timers.size).toBeLessThanOrEqual(100)
    log.close()
    expect(timers.size).toBe(0)
    const told = lines.reduce((sum, { fields }) => sum + Number(fields?.count), 0)
    expect(told).toBe(3000)
    expect(counted()).toBe(3000)
  })
})
