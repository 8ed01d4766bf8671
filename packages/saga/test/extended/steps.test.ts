import { describe, expect, it } from '@jest/globals'
import { createBus, sendBatch } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineJob,
  postpone,
  reject,
  retry,
  silentLogger,
} from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { defineSaga, readSaga } from '../../src/index.ts'
import { z } from 'zod'
import { by } from '../../../../integration-tests/support/operations/in-memory.ts'
import {
  journalSaga,
  noted,
  opened,
  work,
  type Note,
} from '../../../../integration-tests/support/sagas/journal-saga.ts'
import { eventually, until } from '../../../../integration-tests/support/services/index.ts'
import { storageKinds, testStorage } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { hour, id, openSaga, working, type Options } from '../integration/open-saga.ts'

describe.each(storageKinds)('a saga in %s', (kind) => {
  const open = openSaga.bind(undefined, kind)
  async function service() {
    const scope = new AsyncDisposableStack()
    const storage = scope.use(await testStorage(kind)).open
    const create = (options: Options) =>
      scope.use(createBus({ storage: storage(), logger: silentLogger, handlers: [working], ...options }))
    return Object.assign(scope, { create })
  }

  it('starts once per tenant and loses no update, even without the order of a key', async () => {
    await using bus = await open()
    const delayed = { visibility: { afterMs: 0 } }
    for (const contract of [opened, noted])
      for (let n = 0; n < 6; n++) await bus.send(contract, { id, text: contract.name }, delayed)
    await bus.deliver(opened, { id, text: 'other' }, { tenantId: 't' })
    expect(await bus.state()).toEqual(['opened', ...Array<string>(6).fill('noted')])
    expect(await bus.state('t')).toEqual(['other'])
  })

  it('runs early messages after the start, ahead of later ones and each with its own failure', async () => {
    await using bus = await open(journalSaga({ after: (text, { headers }) => headers.fails !== text }))
    for (const text of ['a', 'b', 'c']) await bus.deliver(noted, { id, text }, { headers: { fails: 'b' } })
    expect(await bus.state()).toBeUndefined()
    await bus.send(opened, { id, text: 'start', timeoutMs: 0 })
    await bus.note('d')
    await bus.advance(48 * hour)
    expect(await bus.state()).toEqual(['start', 'a', 'c', 'd', 'due'])
    expect(await bus.deadLetters()).toMatchObject([{ contract: 'noted', code: 'PLANNED' }])
  })

  it('dead-letters too many early messages at once, and the others after the deadline', async () => {
    await using bus = await open()
    await sendBatch(
      bus,
      noted,
      Array.from({ length: 101 }, () => ({ message: { id, text: 'a' } })),
    )
    await bus.advance(23 * hour)
    expect(await bus.codes()).toEqual(['SAGA_NOT_STARTED'])
    await bus.advance(hour)
    expect(await bus.codes()).toHaveLength(101)
    expect(await bus.storage.inbox.sagas.list({}, { limit: 1 })).toEqual([])
    await bus.begin()
    await bus.redrive()
    expect(await bus.state()).toHaveLength(102)
  })

  it.each([
    [{ does: 'clear' }, []],
    [{ does: 'complete' }, []],
    [{ timeoutMs: hour }, ['due']],
  ] as const)('skips a timeout that can no longer be cancelled after %j', async (note, later) => {
    let runs = 0
    await using bus = await open(journalSaga({ after: (text) => text !== 'due' || (runs += 1) > 1 }))
    await bus.begin({ timeoutMs: hour })
    await bus.advance(hour)
    await bus.note('a', note)
    await bus.redrive()
    expect([await bus.state(), await bus.codes()]).toEqual([['start', 'a'], []])
    await bus.advance(hour)
    expect(await bus.state()).toEqual(['start', 'a', ...later])
  })

  it('lets either a cancellation or a simultaneous timeout end an instance', async () => {
    const saga = journalSaga({
      after(text, { complete }) {
        if (text !== 'start') complete()
      },
    })
    await using bus = await open(saga)
    const keys = Array.from({ length: 10 }, (_, n) => String(n))
    const at = new Date(bus.now().getTime() + hour)
    for (const key of keys) {
      await bus.send(noted, { id: key, text: 'cancel' }, { at })
      await bus.send(opened, { id: key, text: 'start', timeoutMs: hour - 10 * Number(key) })
    }
    await bus.advance(2 * hour)
    for (const key of keys)
      expect(['start,cancel', 'start,due,late cancel']).toContain(
        (await readSaga(bus, saga, key))?.state.join(),
      )
  })

  it('rolls a rejected step back, and times out behind its dead letter', async () => {
    await using bus = await open(journalSaga({ after: (text) => text !== 'a' }))
    await bus.begin({ timeoutMs: hour })
    await bus.note('a', { timeoutMs: 9 * hour, does: 'sendJob' })
    await bus.advance(hour)
    expect([await bus.state(), await bus.codes(), await bus.sent(work)]).toEqual([
      ['start', 'due'],
      ['PLANNED'],
      [],
    ])
  })

  it('lets a punctual message without an ordering key precede its timeout, however long it takes', async () => {
    const saga = journalSaga({
      after: (text, { attempt }) => text !== 'a' || attempt > 2 || Promise.reject(new Error('planned')),
    })
    await using bus = await open(saga, {
      groups: { journal: { backoff: { initialDelayMs: hour, maxDelayMs: hour, jitter: 'none' } } },
    })
    await bus.begin({ timeoutMs: 60_000 })
    await bus.note('a', { does: 'complete' })
    await bus.advance(5 * hour)
    expect(await bus.state()).toEqual(['start', 'a'])
  })

  it('gives what follows the end to late, or dead-letters it', async () => {
    await using bus = await open()
    await bus.send(opened, { id, text: 'start', does: 'sendJob', timeoutMs: hour })
    await bus.note('end', { does: 'complete' })
    await bus.note('a')
    expect([await bus.state(), await bus.codes()]).toEqual([['start', 'end', 'late a'], ['SAGA_ENDED']])
    expect((await bus.storage.timers.state()).nextTimerAt).toBeUndefined()
  })

  it('names an invalid key or state, and keeps the state', async () => {
    const values: Record<string, unknown> = {
      none: undefined,
      number: [1],
      map: [new Map([[1, 2]])],
      big: [1n],
      long: ['x'.repeat(300_000)],
    }
    const key = (note: Note) => note.id.trim()
    await using bus = await open(
      journalSaga({
        state: defineContract({ name: 'journal', version: 1, schema: z.array(z.string()) }),
        steps: ({ start, on }) => [
          start(opened, { key, handle: () => ['start'] }),
          on(noted, { key, handle: ({ text }) => values[text] as string[] }),
        ],
      }),
    )
    await bus.begin()
    for (const text of Object.keys(values)) await bus.note(text)
    for (const bad of [undefined, '', 'x'.repeat(401), '\0']) await bus.note('a', { id: bad as never })
    expect(await bus.codes()).toEqual([
      ...Array<string>(4).fill('SAGA_STATE_INVALID'),
      'SAGA_STATE_TOO_LARGE',
      ...Array<string>(4).fill('SAGA_KEY_INVALID'),
    ])
    expect((await bus.deadLetters())[0]?.error).toContain('return it from the step')
    expect(await bus.state()).toEqual(['start'])
  })

  it('hears once of the result and the final failure of a job', async () => {
    await using bus = await open()
    await bus.begin({ does: 'sendJob' })
    await bus.note('bad', { does: 'sendJob' })
    await bus.redrive()
    await bus.deliver(work, 'foreign')
    expect(await bus.state()).toEqual(['start', 'start 5', 'bad', 'bad BAD'])
  })

  it('is shown to operators, who can cancel its job and end it', async () => {
    await using bus = await open(
      journalSaga({
        after: (text, saga) => text !== 'start' || saga.send(work, 'slow', { visibility: { afterMs: hour } }),
      }),
    )
    const operations = createOperations({ storage: bus.storage })
    const instance = { saga: 'journal', key: id }
    const { id: messageId } = await bus.begin({ timeoutMs: hour })
    expect(await operations.saga(instance)).toMatchObject({
      pendingJobs: 1,
      steps: [{ name: 'opened', messageId }],
      timeouts: [{ name: 'due', timer: { key: 'due:7' } }],
    })
    await operations.act({ action: 'cancel', contract: 'work' }, by)
    await bus.runUntilIdle()
    await operations.act({ action: 'endSaga', ...instance }, by)
    await expect(operations.act({ action: 'endSaga', ...instance }, by)).rejects.toThrow('is not running')
    expect([(await operations.timers()).items, (await operations.sagas()).items]).toEqual([[], []])
    await bus.note('a')
    expect(await bus.state()).toEqual(['start', 'slow cancelled', 'late a'])
    expect((await operations.sagas({ key: id })).items).toMatchObject([{ status: 'aborted', pendingJobs: 0 }])
    expect((await operations.auditTrail()).items[0]).toMatchObject({ action: 'endSaga', ...by })
  })

  it('upcasts older state, and leaves newer state to a release that knows it', async () => {
    await using releases = await service()
    const newer = journalSaga({
      state: defineContract({
        name: 'journal',
        version: 2,
        upcast: { 1: (old) => [...(old as string[]), 'upcast'] },
      }),
    })
    const attempts: number[] = []
    const older = journalSaga()
    for (const [saga, contract, text] of [
      [older, opened, 'start'],
      [newer, noted, 'a'],
      [older, noted, 'b'],
    ] as const) {
      await using bus = releases.create({ sagas: [saga] })
      await bus.prepare()
      await bus.send(contract, { id, text })
      await bus.drain()
    }
    const bus = releases.create({
      sagas: [newer],
      middleware: [({ attempt }, next) => (attempts.push(attempt), next())],
    })
    await bus.start()
    await until(async () => (await readSaga(bus, newer, id))?.state.join() === 'start,upcast,a,b')
    expect(attempts).toEqual([1])
  })

  it.each(
    [{}, { orderingKey: 'payment' }].flatMap((options) =>
      [retry({ code: 'BUSY', afterMs: hour }), postpone({ afterMs: hour })].map((wait) => ({
        options,
        wait,
      })),
    ),
  )(
    'holds a timeout for a message without its business key, for a limited time: %j',
    async ({ options, wait }) => {
      await using bus = await open(journalSaga(), {
        middleware: [({ contract }, next) => (contract.name === noted.name ? wait : next())],
      })
      await bus.send(noted, { id, text: 'a' }, { ...options, afterMs: 0 })
      await bus.send(noted, { id, text: 'not due' }, { ...options, afterMs: hour, tenantId: 't' })
      for (const contract of [opened, noted])
        await bus.deliver(contract, { id: 'other', text: 'keyed' }, { tenantId: 't' })
      for (const tenant of [{}, { tenantId: 't' }])
        await bus.deliver(opened, { id, text: 'start', timeoutMs: 30_000 }, tenant)
      await bus.advance(60_000)
      expect([await bus.state(), await bus.state('t')]).toEqual([['start'], ['start', 'due']])
      await bus.advance(hour / 3)
      expect(await bus.state()).toEqual(['start', 'due'])
    },
  )

  it('takes only headers from send middleware for its timeouts', async () => {
    const saga = journalSaga({ after: (text, { headers }) => text !== 'due' || headers.added === 'yes' })
    await using bus = await open(saga, {
      sendMiddleware: [
        ({ kind }, next) => next(kind === 'schedule' ? { tenantId: 'other', headers: { added: 'yes' } } : {}),
      ],
    })
    await bus.begin({ timeoutMs: hour })
    await bus.advance(hour)
    expect(await bus.state()).toEqual(['start', 'due'])
  })

  it('does not count a job whose savepoint rolls back', async () => {
    const counts: number[] = []
    const saga = journalSaga({
      async after(text, step): Promise<void> {
        const send = (payload: string) => bus.transaction(() => step.send(work, payload))
        const failing = () => send('undone').then(() => Promise.reject(new Error('planned')))
        if (text === 'start') await send('kept').then(() => bus.transaction(failing).catch(() => undefined))
        counts.push(step.pendingJobs)
        // The bus does not see this savepoint, like one of an ORM.
        if (text === 'start') await bus.storage.savepoint?.(step.transaction, failing)?.catch(() => undefined)
      },
    })
    await using bus = await open(saga)
    await bus.begin()
    expect(counts).toEqual([1, 0])
  })

  it('hears of a job whose payload has become invalid', async () => {
    let isValid = true
    const job = defineJob({ name: 'strict', version: 1, schema: z.string().refine(() => isValid) })
    const saga = journalSaga({
      steps: ({ start, onJob }) => [
        start(opened, {
          key: () => id,
          handle: (_, { send }) => send(job, 'a', { afterMs: hour }).then(() => []),
        }),
        onJob(job, { handle: ({ state, message }) => [state, typeof message] }),
      ],
    })
    await using bus = await open(saga, {
      handlers: [defineHandler({ contract: job, handle: () => undefined })],
    })
    await bus.begin()
    isValid = false
    await bus.advance(hour)
    expect(await bus.state()).toEqual(['failed', 'undefined'])
  })

  it('keeps the order of early messages if the start is queued behind their deadline', async () => {
    let isHeld = false
    await using bus = await open(journalSaga({ startWaitMs: hour }), {
      middleware: [(_, next) => (isHeld ? postpone({ afterMs: hour }) : next())],
    })
    await bus.note('a')
    isHeld = true
    await bus.advance(hour)
    await bus.begin()
    await bus.note('b')
    isHeld = false
    await bus.advance(hour)
    expect(await bus.state()).toEqual(['start', 'a', 'b'])
  })

  const rows = process.env.LITEBUS_LONG === '1' ? 5000 : 400
  it(`ends an import of ${String(rows)} rows once, and lets another instance pass its reports`, async () => {
    const upload = defineContract<number>({ name: 'upload', version: 1 })
    const row = defineJob<number>({ name: 'row', version: 1 })
    const summary = defineContract<{ good: number; bad: number }>({ name: 'summary', version: 1 })
    const saga = defineSaga({
      state: { ...summary, name: 'import' },
      steps: ({ start, onJob }) => [
        start(upload, {
          key: String,
          async handle(length, context) {
            await sendBatch(
              context,
              row,
              Array.from({ length }, (_, message) => ({ message })),
            )
            return { good: 0, bad: 0 }
          },
        }),
        onJob(row, {
          async handle(job, state, context) {
            state[job.state === 'succeeded' ? 'good' : 'bad'] += 1
            if (state.good + state.bad === rows / 2) await context.send(upload, 1)
            if (context.pendingJobs > 0) return state
            await context.send(summary, state)
            context.complete()
            return state
          },
        }),
      ],
    })
    const summaries: unknown[] = []
    await using instances = await service()
    const bus = instances.create({
      sagas: [saga],
      handlers: [
        defineHandler({
          contract: row,
          handle: (n) => ([7, 70, rows - 1].includes(n) ? reject({ code: 'BAD' }) : undefined),
        }),
        defineHandler({ contract: summary, handle: (counts) => void summaries.push(counts) }),
      ],
    })
    await bus.start()
    await bus.send(upload, rows)
    await eventually(
      () => {
        expect(summaries).toHaveLength(2)
      },
      { expectation: 'both summaries', timeoutMs: 100_000 },
    )
    await bus.drain()
    expect(summaries).toEqual([
      { good: 1, bad: 0 },
      { good: rows - 3, bad: 3 },
    ])
  }, 120_000)
})
