import { describe, expect, it } from '@jest/globals'
import {
  defineContract,
  defineHandler,
  defineJob,
  defineTransactionalHandler,
  failureOf,
  reject,
} from '@litebus/core'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import { createOperations } from '@litebus/operations'
import { z } from 'zod'
import { journalSaga, noted, opened, work } from '../../../../integration-tests/support/sagas/journal-saga.ts'
import { storageKinds } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { defineSaga } from '../../src/index.ts'
import { hour, id, openSaga, working } from './open-saga.ts'

const command = defineContract<string>({ name: 'command', version: 1 })
const key = () => id

describe.each(storageKinds)('a saga in %s', (kind) => {
  const open = openSaga.bind(undefined, kind)

  it.each([
    [
      'compensates behind a command whose failure it has heard of',
      { hears: true, orderingKey: id },
      ['next', 'undo'],
    ],
    ['leaves its key blocked if only a handler hears of the failure', { hears: false, orderingKey: id }, []],
    ['leaves a key blocked that is not its own', { hears: true, orderingKey: 'account' }, []],
  ])('%s', async (_, { hears, orderingKey }, expected) => {
    const saga = journalSaga({
      steps: ({ start, on }) => [
        start(opened, {
          key,
          async handle(_, { send }) {
            for (const text of ['bad', 'next']) await send(command, text, { orderingKey })
            return []
          },
        }),
        on(failureOf(hears ? command : work), {
          key,
          handle: (_, state, { send }) => send(command, 'undo', { orderingKey }).then(() => state),
        }),
      ],
    })
    const ran: string[] = []
    await using bus = await open(saga, {
      handlers: [
        defineHandler({
          contract: command,
          handle: (text) => (text === 'bad' ? reject({ code: 'BAD' }) : void ran.push(text)),
        }),
        defineHandler({ contract: failureOf(command), handle: () => undefined }),
      ],
    })
    await bus.deliver(opened, { id, text: 'start' }, { tenantId: 't' })
    expect([ran, await bus.codes()]).toEqual([expected, ['BAD']])
  })

  it('leaves the key of a command blocked that it has not sent', async () => {
    const saga = journalSaga({
      steps: ({ start, on }) => [
        start(opened, { key, handle: () => [] }),
        on(failureOf(command), { key, handle: (_, state) => state }),
      ],
    })
    await using bus = await open(saga, {
      handlers: [defineHandler({ contract: command, handle: (code) => reject({ code }) })],
    })
    await bus.begin()
    for (const code of ['FIRST', 'SECOND'])
      await bus.deliver(command, code, { orderingKey: id, causationId: 'no uuid' })
    expect(await bus.codes()).toEqual(['FIRST'])
  })

  it('is not stuck because a message was late for its predecessor', async () => {
    const saga = journalSaga({
      steps: ({ start, on }) => [
        start(opened, { key, restart: true, handle: () => [] }),
        on(noted, { key, instance: 'current', handle: (_, state, { complete }) => (complete(), state) }),
      ],
    })
    await using bus = await open(saga)
    await bus.begin()
    for (const text of ['end', 'late']) await bus.note(text)
    await bus.begin()
    const { items } = await createOperations({ storage: bus.storage }).sagas({ stuck: true })
    expect([items, await bus.codes()]).toEqual([[], ['SAGA_ENDED']])
  })

  it('compensates behind a failed job with an ordering key', async () => {
    const jobAfter: Record<string, string> = { start: 'bad', 'bad BAD': 'undo' }
    await using bus = await open(
      journalSaga({
        after: (text, { send }) => jobAfter[text] && send(work, jobAfter[text], { orderingKey: 'account' }),
      }),
    )
    await bus.begin()
    expect([await bus.state(), await bus.codes()]).toEqual([['start', 'bad BAD', 'undo 4'], ['BAD']])
  })

  it.each([
    ['succeeded', z.undefined()],
    ['RESULT_MISSING', z.number()],
  ])('hears of a job that is completed without a result: %s', async (expected, result: z.ZodType) => {
    const job = defineJob<string, unknown>({ name: 'command', version: 1, result })
    const saga = journalSaga({
      steps: ({ start, onJob }) => [
        start(opened, { key, handle: (_, { send }) => send(job, 'a').then(() => []) }),
        onJob(job, {
          handle: (end, state) => [...state, end.state === 'failed' ? end.failure.code : end.state],
        }),
      ],
    })
    await using bus = await open(saga, {
      handlers: [defineHandler({ contract: job, handle: () => reject({ code: 'UNREACHED' }) })],
      middleware: [({ contract }, next) => (contract.name === job.name ? undefined : next())],
    })
    await bus.begin()
    expect([await bus.state(), await bus.codes()]).toEqual([[expected], []])
  })

  it('is stuck with a dead letter or a lost report, but not while it waits', async () => {
    await using bus = await open(
      journalSaga({
        after: (text, { send }) =>
          text === 'start' ? send(work, 'slow', { afterMs: hour }) : text !== 'bad',
      }),
    )
    const { inbox } = bus.storage
    const operations = createOperations({ storage: bus.storage })
    const stuck = async () => (await operations.sagas({ stuck: true })).items.map(({ tenant }) => tenant)
    for (const tenantId of ['a😀', 'b']) await bus.deliver(opened, { id, text: 'start' }, { tenantId })
    await bus.deliver(noted, { id, text: 'bad' }, { tenantId: 'a😀' })
    expect(await stuck()).toEqual(['a😀'])
    expect((await operations.sagas()).items.map(({ isStuck }) => isStuck)).toEqual([true, undefined])
    const awaits = [{ contractName: 'work' }]
    const read = (tenant: string) => operations.saga({ saga: 'journal', key: id, tenant })
    expect(await read('a😀')).toMatchObject({
      isStuck: true,
      awaits,
      deadLetters: [{ contractName: 'noted' }],
    })
    expect(await read('b')).toMatchObject({ isStuck: false, awaits, deadLetters: [] })
    await inbox.purge({ contracts: [noted.name, work.name] })
    expect(await stuck()).toEqual([])
    await inbox.purge({ contracts: ['litebus.saga:journal:work'] })
    expect((await stuck()).sort()).toEqual(['a😀', 'b'])
  })

  it('hears once of a job that is purged, before or after its end', async () => {
    await using bus = await open(
      journalSaga({ after: (text, { send }) => text !== 'bad' || send(work, 'slow', { afterMs: hour }) }),
    )
    await bus.begin({ text: 'bad', does: 'sendJob' })
    expect(await bus.storage.inbox.purge({ states: ['awaiting', 'parked'] })).toBe(2)
    await bus.advance(hour)
    expect(await bus.state()).toEqual(['bad', 'bad BAD', 'slow cancelled'])
    expect((await bus.storage.inbox.query({ contracts: [work.name] })).records).toEqual([])
  })
})

it('reports the result of a job whose handler makes all constraints immediate', async () => {
  const handler = defineTransactionalHandler({
    contract: work,
    handle: (_, { transaction }) =>
      (transaction as PostgresTransaction).query('set constraints all immediate').then(() => 3),
  })
  await using bus = await openSaga('PostgreSQL', journalSaga(), { handlers: [handler] })
  await bus.begin({ does: 'sendJob' })
  expect(await bus.state()).toEqual(['start', 'start 3'])
})

it('refuses uniqueKey for a job that reports, and gives no unique command the business key', async () => {
  const unique = { uniqueKey: 'k' }
  const saga = defineSaga({
    state: defineContract<string[]>({ name: 'journal', version: 1 }),
    steps: ({ start, onJob }) => [
      start(opened, {
        key,
        async handle(_, { send, sendBatch }) {
          await send(command, 'a', unique)
          const sends = [send(work, 'a', unique), sendBatch(work, [{ message: 'a', options: unique }])]
          return Promise.all(sends.map((sent) => sent.then(() => 'sent', String)))
        },
      }),
      onJob(work, { handle: (_, state) => state }),
    ],
  })
  const keys: unknown[] = []
  const handler = defineHandler({
    contract: command,
    handle: (_, { orderingKey }) => void keys.push(orderingKey),
  })
  await using bus = await openSaga('memory', saga, { handlers: [working, handler] })
  await bus.begin()
  expect(await bus.state()).toEqual(Array(2).fill(expect.stringContaining('remove uniqueKey or onJob')))
  expect(keys).toEqual(['unique:command:k'])
})
