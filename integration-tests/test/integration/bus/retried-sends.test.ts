import { describe, expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, retry, silentLogger, type BusContext } from '@litebus/core'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const hour = 3_600_000
const task = defineContract<string>({ name: 'task', version: 1 })
const job = defineContract<string>({ name: 'job', version: 1 })
const timer = { key: 'k', afterMs: 60_000 }

type Step = (context: BusContext) => Promise<unknown>
const set =
  (text: string, options = {}): Step =>
  (context) =>
    context.schedule(job, text, { ...timer, ...options })
const send =
  (text: string, options = {}): Step =>
  (context) =>
    context.send(job, text, options)
const cancel: Step = (context) => context.cancel(job, { key: timer.key })
const rolledBack =
  (step: Step): Step =>
  async (context) => {
    await step(context)
    throw new RangeError('rolled back')
  }
const [seat, unique] = [send('seat'), send('unique', { uniqueKey: timer.key })]
const page = (sendKey: string): Step => set(sendKey, { sendKey })
const keyed = send('keyed', { uniqueKey: timer.key, sendKey: 'step' })
const debounce = set('debounced', { maxWaitMs: hour })

/** The transactions of two attempts, and the jobs that run. */
const cases: [string, Step[], Step[], string[]][] = [
  ['sends nothing again after a repeated transaction', [rolledBack(seat), seat], [seat], ['seat']],
  [
    'sends an equal message after it has rolled back a repeat',
    [seat],
    [rolledBack(seat), seat, seat],
    ['seat', 'seat', 'seat'],
  ],
  [
    'sets a timer after it has rolled back a repeat',
    [set('a')],
    [rolledBack(set('a')), set('b')],
    ['a', 'b'],
  ],
  ['sets a timer under a new sendKey', [page('1')], [page('2')], ['1', '2']],
  ['sets no timer under a known sendKey', [page('1'), page('2')], [page('2'), page('1')], ['2']],
  ['sets a timer with a sendKey that it had cancelled', [page('1'), cancel], [page('1')], ['1']],
  [
    'repeats each of two calls with one sendKey',
    [page('1'), set('moved', { sendKey: '1' })],
    [page('1'), set('moved', { sendKey: '1' })],
    ['moved'],
  ],
  ['requests a run with the second use of a sendKey', [keyed], [keyed, keyed], ['keyed', 'keyed']],
  ['requests no run after a rollback of a known sendKey', [keyed], [rolledBack(keyed), keyed], ['keyed']],
  ['cancels its trigger again', [unique, cancel], [unique, cancel], []],
  ['replaces its trigger again', [debounce, set('a')], [debounce, set('a')], ['a', 'a']],
  [
    'does not repeat the timer beside a unique send',
    [unique, set('a')],
    [unique, set('a')],
    ['unique', 'a', 'unique'],
  ],
]

describe.each(storageKinds)('in %s, a retry', (kind) => {
  it.each(cases)('%s', async (_, first, second, expected) => {
    await using data = await testStorage(kind)
    const seen: string[] = []
    const handlers = [
      defineHandler({ contract: job, handle: (text) => void seen.push(text) }),
      defineHandler({
        contract: task,
        async handle(_, context) {
          for (const step of context.attempt === 1 ? first : second) await transact(() => step(context))
          return context.attempt === 1 ? retry({ code: 'AGAIN', afterMs: hour }) : undefined
        },
      }),
    ]
    await using bus = await createTestBus({ handlers, logger: silentLogger, ...data.forTestBus() })
    const transact = (work: () => Promise<unknown>): Promise<unknown> =>
      bus.transaction(work).catch((error: unknown) => {
        if (!(error instanceof RangeError)) throw error
      })
    await bus.send(task, '')
    await bus.advance(2 * hour)
    expect([seen, await bus.deadLetters()]).toEqual([expected, []])
  })
})
