/* What an operator types is what runs, or the plan says why not. */
import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { by, idle, inMemory, minute } from '../../../support/operations/in-memory.ts'
import { job } from '../../../support/operations/installation.ts'
import { eventually } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { signalsOf } from '../../../support/operations/one-action.ts'
import { textOf } from '../../../support/operations/notes.ts'

const hour = 60 * minute
const access = { principal: 'on-call', credentials: { application: ['app'] }, logger }

describe('the plan of an extra run of a schedule', () => {
  const notesOf = async ({ operations }: Awaited<ReturnType<typeof inMemory>>) => {
    const plan = await operations.preview({ action: 'runSchedule', name: 'payout' })
    return textOf(plan) + (plan.refusal === undefined ? '' : '\nrefused')
  }
  const schedules = (cron: string) => [
    { name: 'payout', contract: job, cron, missed: 'all' as const, timeZone: 'UTC', message: () => 'payout' },
  ]

  it('shows the last run, and is refused only on the day after it', async () => {
    await using service = await inMemory({
      schedules: schedules('0 1 1 * *'),
      worker: { pollMs: 10 * minute },
    })
    await service.clock.advance(minute)
    expect(await notesOf(service)).toBe(
      'The schedule has not run yet.\nIts next tick is at 2026-01-01T01:00:00Z.',
    )
    await service.clock.advance(2 * hour)
    expect(await notesOf(service)).toMatch(
      /tick of 2026-01-01T01:00:00Z[^]*succeeded[^]*it has run within.*\nrefused/u,
    )
    await service.clock.advance(24 * hour)
    expect(await notesOf(service)).not.toContain('refused')
    await service.operations.act({ action: 'runSchedule', name: 'payout' }, by)
    expect(await notesOf(service)).toMatch(/an extra run has been requested already.*\nrefused/u)
  })

  it('is refused after a tick that was caught up', async () => {
    const options = { schedules: schedules('0 1 1 * *'), handlers: [idle] }
    await using service = await inMemory(options)
    await service.clock.advance(minute)
    await Promise.all([service.bus.stop(), service.clock.advance(3 * hour)])
    const restarted = await service.another(options)
    await service.clock.advance(minute)
    expect(await notesOf(service)).toMatch(/its last tick was missed, and has been caught up.*\nrefused/u)
    await Promise.all([restarted.stop(), service.clock.advance(minute)])
  })
})

describe.each(storageKinds)('in %s', (kind) => {
  const trial = defineJob<unknown, unknown>({ name: 'trial', version: 1 })
  const note = defineContract<unknown>({ name: 'note', version: 1 })
  const paid = defineContract<unknown>({ name: 'paid', version: 1 })

  /** A workflow that waits for a signal, and a message behind it. */
  async function open() {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const workflow = defineWorkflow({
      contract: trial,
      onCancel: 'stop',
      onWait: 'holdKey',
      handle: (_, { receive }) => receive('payment', paid, { timeoutMs: 24 * hour }),
    })
    const handlers = [workflow, defineHandler({ contract: note, handle: () => undefined })]
    const bus = scope.use(createBus({ storage: data.open(), logger, handlers }))
    await bus.start()
    const { id } = await bus.send(trial, null, { orderingKey: 'a' })
    const { id: behind } = await bus.send(note, null, { orderingKey: 'a' })
    const options = { ...access, storage: bus.storage }
    const operations = createOperations(options)
    await eventually(
      async () => {
        const { items } = await operations.messages({ state: 'awaiting' })
        expect(items.map(({ message }) => message.step?.activity ?? message.id).sort()).toEqual([
          behind,
          'signal',
        ])
      },
      { expectation: 'the workflow waits' },
    )
    return { bus, id, behind, options, operations, [Symbol.asyncDispose]: () => scope.disposeAsync() }
  }

  it('a message behind a waiting workflow does not raise the age', async () => {
    await using service = await open()
    const { inbox } = service.bus.storage
    await eventually(
      async () => {
        const all = [await inbox.statusCounts(), await inbox.queueStatistics()]
        expect(all.map((counts) => counts && counts.oldestDueAgeMs !== undefined)).toEqual([false, false])
      },
      { expectation: 'the counts', timeoutMs: 30_000 },
    )
  })

  it('a correction and a signal refuse a repeated field, UTF-16 and a rounded integer, and warn of rounded decimals', async () => {
    await using service = await open()
    const { operations, id, behind } = service
    const signals = signalsOf(service.options)
    const plans = [
      (body: string | Uint8Array) => operations.preview({ action: 'correct', id: behind, body }),
      (body: string | Uint8Array) => signals.preview({ id, signal: 'paid', version: 1, body }),
    ]
    for (const plan of plans) {
      await expect(plan('{"a":1,"a":2}')).rejects.toThrow('a repeated field at line 1, column 8')
      await expect(plan(Buffer.from('\uFEFF"Zoë"', 'utf16le'))).rejects.toThrow('save the file as UTF-8')
      await expect(plan('{"id":9007199254740993}')).rejects.toThrow('at message.id that it would round')
      expect(textOf(await plan('[0.12345678901234567890]'))).toContain('The first is at line 1, column 2')
    }
    const body = Buffer.from('"Zoë"')
    await operations.act({ action: 'correct', id: behind, body }, by)
    expect(Buffer.from((await operations.payload('inbox', behind))?.body ?? []).toString()).toBe('"Zoë"')
    await signals.act({ id, signal: 'paid', version: 1, body }, by)
    expect(JSON.stringify(await service.bus.jobOf(trial, id).wait({ timeoutMs: 30_000 }))).toContain('Zoë')
  })
})
