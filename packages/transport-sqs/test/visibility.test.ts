import { describe, expect, it } from '@jest/globals'
import { manualClock, type ManualClock } from '@litebus/conformance'
import type { BatchAnswer } from '../src/batch-answer.ts'
import type { HeldEntry } from '../src/calls.ts'
import { holdMessage, type HeldMessage } from '../src/held-message.ts'
import { createSettlements, type Settlements } from '../src/settlements.ts'
import { createVisibilityKeeper, type VisibilityKeeper } from '../src/visibility.ts'

const timeoutMs = 30_000
const hourMs = 3_600_000

interface Sent extends HeldEntry {
  readonly action: 'hide' | 'remove'
  readonly atMs: number
}

interface Arranged {
  readonly clock: ManualClock
  readonly keeper: VisibilityKeeper
  readonly settlements: Settlements
  readonly sent: readonly Sent[]
  readonly warnings: readonly string[]
  readonly hold: () => HeldMessage
  /** What the next requests are answered with; afterwards all succeed. */
  readonly answers: (() => Promise<BatchAnswer>)[]
}

const refused: BatchAnswer = { Failed: [{ Id: '0', Code: 'ReceiptHandleIsInvalid', SenderFault: true }] }

function arrange(): Arranged {
  const clock = manualClock()
  const sent: Sent[] = []
  const warnings: string[] = []
  const answers: (() => Promise<BatchAnswer>)[] = []
  const request =
    (action: Sent['action']) =>
    (entries: readonly HeldEntry[]): Promise<BatchAnswer> => {
      sent.push(...entries.map((entry) => ({ ...entry, action, atMs: clock.monotonic() })))
      const all = { Successful: entries.map((_, index) => ({ Id: String(index) })) }
      return answers.shift()?.() ?? Promise.resolve(all)
    }
  const nothing = (): void => undefined
  const logger = {
    debug: nothing,
    info: nothing,
    error: nothing,
    warn: (text: string) => warnings.push(text),
  }
  const keeper = createVisibilityKeeper({
    hide: request('hide'),
    visibilityTimeoutMs: timeoutMs,
    source: 'orders',
    logger,
    clock,
  })
  const settlements = createSettlements({
    calls: {
      hide: (_, entries) => request('hide')(entries),
      remove: (_, entries) => request('remove')(entries),
    },
    url: () => 'url',
    lingerMs: 0,
    keeper,
    closedSignal: new AbortController().signal,
    clock,
    random: () => 0.5,
  })
  return {
    clock,
    keeper,
    settlements,
    sent,
    warnings,
    answers,
    hold() {
      const message = { ReceiptHandle: 'handle', Body: 'body' }
      const held = holdMessage(message, { source: 'orders', nowMs: clock.monotonic(), hiddenMs: timeoutMs })
      keeper.keep(held)
      return held
    },
  }
}

describe('a held message', () => {
  it('is extended well before its visibility timeout expires, for at most twelve hours in all', async () => {
    const { clock, hold, sent, warnings } = arrange()
    const held = hold()
    let endsAtMs = timeoutMs
    await clock.advance(11 * hourMs)
    for (const { atMs, hiddenS = 0 } of sent) {
      expect(endsAtMs - atMs).toBeGreaterThanOrEqual(timeoutMs / 3)
      endsAtMs = atMs + hiddenS * 1000
    }
    expect(endsAtMs).toBeGreaterThan(11 * hourMs)
    await clock.advance(2 * hourMs)
    const last = sent.at(-1)
    expect((last?.atMs ?? 0) + (last?.hiddenS ?? 0) * 1000).toBeLessThan(12 * hourMs)
    expect(held.hiddenUntilMs).toBeLessThan(clock.monotonic())
    expect(warnings).toHaveLength(1)
  })

  it('is extended again after a failed extension, but never after its visibility timeout has expired', async () => {
    const { clock, hold, sent, answers, warnings } = arrange()
    hold()
    answers.push(() => Promise.reject(new Error('no connection')))
    await clock.advance(timeoutMs)
    expect(sent.length).toBeGreaterThan(1)
    expect(warnings).toEqual([])
    answers.push(...Array.from({ length: 20 }, () => () => Promise.reject(new Error('no connection'))))
    const tried = sent.length
    await clock.advance(10 * timeoutMs)
    expect(sent.length).toBeLessThan(tried + 8)
    expect(warnings).toHaveLength(1)
  })

  it('is given its delay only after an extension that is under way has ended', async () => {
    const { clock, hold, settlements, sent, answers } = arrange()
    const held = hold()
    const extension = Promise.withResolvers<BatchAnswer>()
    answers.push(() => extension.promise)
    await clock.advance(timeoutMs / 2)
    expect(sent).toHaveLength(1)
    const returning = settlements.giveBack(held, 120_000)
    await clock.advance(1000)
    expect(sent).toHaveLength(1)
    extension.resolve({ Successful: [{ Id: '0' }] })
    await clock.advance(10 * timeoutMs)
    expect(await returning).toBe('settled')
    expect(sent.map(({ hiddenS }) => hiddenS)).toEqual([30, 120])
  })

  it('cannot be delayed beyond the twelve hours', async () => {
    const { clock, hold, settlements, sent } = arrange()
    const held = hold()
    await clock.advance(10 * hourMs)
    const returning = settlements.giveBack(held, 5 * hourMs)
    await clock.advance(0)
    expect(await returning).toBe('settled')
    expect(sent.at(-1)?.hiddenS).toBe(2 * 3600 - 60)
  })
})

describe('a settlement', () => {
  it('of a receipt handle that is not valid any more is unknown, and no exception', async () => {
    const { clock, hold, settlements, answers } = arrange()
    const held = hold()
    answers.push(() => Promise.resolve(refused))
    const removing = settlements.remove(held)
    await clock.advance(0)
    expect(await removing).toBe('unknown')
  })

  it('is unknown where the handle was lost before, even if SQS reports success', async () => {
    const { clock, hold, settlements, answers, warnings } = arrange()
    const held = hold()
    answers.push(() => Promise.resolve(refused))
    await clock.advance(timeoutMs / 2)
    expect(warnings).toHaveLength(1)
    const removing = settlements.remove(held)
    await clock.advance(0)
    expect(await removing).toBe('unknown')
  })

  it('does not requeue a visible message: an old handle could expose it to a third consumer', async () => {
    const { clock, hold, settlements, answers, sent } = arrange()
    const held = hold()
    answers.push(() => Promise.resolve(refused))
    await clock.advance(timeoutMs / 2)
    const returning = settlements.giveBack(held)
    await clock.advance(0)
    expect([await returning, sent.length]).toEqual(['unknown', 1])
  })

  it('that fails is tried again for as long as the message is hidden, and is unknown afterwards', async () => {
    const { clock, hold, settlements, answers, sent } = arrange()
    const [first, second] = [hold(), hold()]
    const fail = (): Promise<BatchAnswer> => Promise.reject(new Error('no connection'))
    answers.push(fail, fail)
    const removing = settlements.remove(first)
    await clock.advance(5000)
    expect(await removing).toBe('settled')
    answers.push(...Array.from({ length: 100 }, () => fail))
    const late = settlements.remove(second)
    await clock.advance(2 * timeoutMs)
    expect(await late).toBe('unknown')
    expect(sent.at(-1)?.atMs).toBeLessThan(2 * timeoutMs)
  })
})
