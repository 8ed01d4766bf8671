import { randomBytes, randomUUID } from 'node:crypto'
import { describe, expect, it, jest } from '@jest/globals'
import { createBus, partitionedStorage, sendSignal, waitForProgress } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, retry, silentLogger as logger } from '@litebus/core'
import { z } from 'zod'
import {
  by,
  child,
  hour,
  note,
  open,
  parent as job,
  succeeded,
  workflow,
} from '../../../support/storages/workflow-service.ts'
import { canPartition, storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { rerunsOf } from '../../../support/operations/one-action.ts'

const amount = defineContract({ name: 'amount', version: 1, schema: z.number() })
const waiting = workflow(({ receive }) => receive('answer', note, { timeoutMs: hour }))
const got = (payload: unknown) => succeeded({ state: 'received', payload })

describe.each(storageKinds)('a signal in %s', (kind) => {
  it('commits with its sender, counts once per key, and tells of an ended job', async () => {
    const warn = jest.fn()
    await using service = await open(kind, waiting, { logger: { ...logger, warn } })
    const { bus } = service
    const sent = await service.start()
    const { id } = sent
    const send = (text: string, more = {}) => sendSignal(bus, note, text, { job, id, key: 'k', ...more })
    await expect(
      bus.transaction(() => send('undone').then(() => Promise.reject(new Error('no')))),
    ).rejects.toThrow('no')
    expect((await Promise.all([send('kept'), bus.transaction(() => send('kept'))])).sort()).toEqual([
      'alreadySent',
      'sent',
    ])
    await send('spare', { key: 'other' })
    await bus.runUntilIdle()
    expect(await sent.status()).toEqual(got('kept'))
    expect(warn).toHaveBeenCalledWith(
      'messages became dead letters',
      expect.objectContaining({ code: 'SIGNAL_NOT_RECEIVED' }),
    )
    expect(
      await Promise.all(
        [{}, { key: 'new' }, { id: randomUUID() }, { id: "'" }, { job: child }].map((more) =>
          send('late', more),
        ),
      ),
    ).toEqual(['alreadySent', 'alreadyEnded', 'notFound', 'notFound', 'notFound'])
    expect((await service.operations.message('inbox', id))?.steps).toMatchObject([
      { text: 'received its signal' },
      { name: 'note', text: 'a signal that no step has received' },
    ])
  })

  it('can be sent with its job, and does not end the delay of that', async () => {
    await using service = await open(kind, waiting)
    const { bus } = service
    const sent = await bus.transaction(async () => {
      const { id } = await bus.send(job, 1, { afterMs: hour })
      await sendSignal(bus, note, 'early', { job, id })
      return bus.jobOf(job, id)
    })
    await bus.advance(hour / 2)
    expect(await sent.status()).toEqual({ state: 'waiting' })
    await bus.advance(hour)
    expect(await sent.status()).toEqual(got('early'))
  })

  it('wakes a job that is between its last read and its release', async () => {
    await using service = await open(kind, waiting, {
      middleware: [
        async (context, next) => {
          const result = await next()
          await sendSignal(context as never, note, 'just now', { job, id: context.messageId })
          // Another worker polls meanwhile.
          await service.bus.storage.inbox.lease({ owner: 'other', limit: 1, leaseMs: hour, maxAttempts: 10 })
          return result
        },
      ],
    })
    expect(await (await service.start()).status()).toEqual(got('just now'))
  })

  it('lets the ordering key of its job continue', async () => {
    await using service = await open(
      kind,
      workflow(({ receive }) => receive('answer', note, { timeoutMs: hour }), { onWait: 'holdKey' }),
    )
    const { id } = await service.bus.send(job, 1, { orderingKey: 'k' })
    await service.bus.deliver(note, 'behind', { orderingKey: 'k' })
    expect(service.notes).toEqual([])
    await sendSignal(service.bus, note, 'go', { job, id })
    await service.bus.runUntilIdle()
    expect(service.notes).toEqual(['behind'])
  })

  it('holds back the timeout until its sender has committed', async () => {
    await using data = await testStorage(kind)
    const handler = workflow(async ({ receive, step }) => {
      await step('first', () => 1)
      started.resolve(undefined)
      await sent.promise
      return receive('answer', note, { timeoutMs: 0 })
    })
    const [started, sent, ran] = [Promise.withResolvers(), Promise.withResolvers(), Promise.withResolvers()]
    await using bus = createBus({
      storage: data.open(),
      handlers: [handler],
      logger,
      middleware: [(_, next) => next().finally(ran.resolve.bind(undefined, 1))],
    })
    await bus.start()
    const { id } = await bus.send(job, 1)
    await started.promise
    await bus.transaction(() =>
      sendSignal(bus, note, 'in time', { job, id })
        .then(sent.resolve)
        .then(() => ran.promise),
    )
    expect(await bus.jobOf(job, id).wait({ timeoutMs: 25_000 })).toEqual(got('in time'))
  })

  it.each([[[]], [['early']]])('is not lost beside a last receive that has %j', async (before) => {
    await using data = await testStorage(kind)
    const handler = workflow(async ({ receive, step }) => {
      await step('first', () => 1)
      started.resolve(undefined)
      await sent.promise
      const payloads: string[] = []
      for (;;) {
        const answer = await receive(String(payloads.length), note, { timeoutMs: 0, last: true })
        if (answer.state === 'timedOut') return payloads
        payloads.push(answer.payload)
      }
    })
    const [started, sent, ran] = [Promise.withResolvers(), Promise.withResolvers(), Promise.withResolvers()]
    await using bus = createBus({
      storage: data.open(),
      handlers: [handler],
      logger,
      middleware: [(_, next) => next().finally(ran.resolve.bind(undefined, 1))],
    })
    await bus.start()
    const { id } = await bus.send(job, 1)
    await started.promise
    for (const text of before) await sendSignal(bus, note, text, { job, id })
    await bus.transaction(async () => {
      sent.resolve(await sendSignal(bus, note, 'open', { job, id }))
      await ran.promise
    })
    expect([await sent.promise, await bus.jobOf(job, id).wait({ timeoutMs: 25_000 })]).toEqual([
      'sent',
      succeeded([...before, 'open']),
    ])
  })

  it('is received in order among several kinds, and once from a retried step', async () => {
    await using service = await open(
      kind,
      workflow(async ({ step, receive, messageId: id }) => {
        await step('send', async (own) => {
          await sendSignal(own, amount, 5, { job, id })
          await sendSignal(own, note, 'text', { job, id })
          return own.attempt === 1 && retry({ code: 'AGAIN' })
        })
        const next = async (name: string) => {
          const one = await receive(name, { note, amount }, { timeoutMs: 0 })
          return one.state === 'timedOut'
            ? one.state
            : one.signal === 'amount'
              ? one.payload + 1
              : one.payload.toUpperCase()
        }
        return [await next('a'), await next('b'), await next('c')]
      }),
    )
    const sent = await service.start()
    await service.bus.advance(hour)
    expect(await sent.status()).toEqual(succeeded([6, 'TEXT', 'timedOut']))
  })

  it('is refused if it is invalid, too much, or for a timer', async () => {
    await using service = await open(kind, waiting)
    const { bus } = service
    const { id } = await service.start()
    const send = (length: number) => sendSignal(bus, note, 'x'.repeat(length), { job, id })
    await expect(sendSignal(bus, amount, 'five' as never, { job, id })).rejects.toMatchObject({
      code: 'PAYLOAD_INVALID',
    })
    await expect(send(2 ** 22)).rejects.toThrow('at most 4194304 bytes')
    for (let n = 0; n < 3; n++) await send(4_000_000)
    await expect(send(4_000_000)).rejects.toThrow('limit of 1000 signals')
    const timer = await bus.schedule(job, 1, { key: 'k', afterMs: hour })
    await expect(sendSignal(bus, note, 'x', { job, id: timer.id })).rejects.toThrow('still a timer')
    await bus.advance(1.5 * hour)
    expect(await sendSignal(bus, note, 'x', { job, id: timer.id })).toBe('sent')
  })

  it('is encrypted, keeps its job out of a whole rerun, and is deleted with the payload', async () => {
    const encryption = {
      currentKey: 'k1',
      identityKey: 'k1',
      keys: { k1: randomBytes(32).toString('base64') },
    }
    await using service = await open(kind, waiting, { encryption })
    const { bus } = service
    const sent = await service.start()
    const { id } = sent
    const stored = () => bus.storage.inbox.steps.workflows.readSignals(id, { limit: 9 })
    for (const text of ['secret', 'spare']) await sendSignal(bus, note, text, { job, id })
    await bus.runUntilIdle()
    expect([await sent.status(), await stored()]).toMatchObject([
      got('secret'),
      [{ value: expect.not.stringContaining('"body"') }],
    ])
    const { count } = await rerunsOf({
      principal: 'on-call',
      credentials: { application: ['app'] },
      storage: bus.storage,
      logger,
      encryption,
    }).act({ ids: [id], sends: [] }, by)
    await bus.advance(2 * hour)
    expect([count, await sent.status()]).toEqual([0, got('secret')])
    await bus.storage.inbox.runRetention({ retentionMs: 0 })
    expect(await stored()).toEqual([])
  })

  if (canPartition(kind))
    it('reaches the partition of its tenant', async () => {
      await using home = await testStorage(kind)
      await using east = await testStorage(kind)
      const storage = partitionedStorage({
        partitions: { home: home.open(), east: east.open() },
        home: 'home',
        partitionOf: () => 'east',
      })
      await using bus = await createTestBus({ storage, handlers: [waiting] })
      const { id } = await bus.deliver(job, 1, { tenantId: 'acme' })
      for (const tenantId of [undefined, 'other'])
        await expect(sendSignal(bus, note, 'no', { job, id, tenantId })).rejects.toThrow('pass its tenantId')
      await bus.transaction(() => sendSignal(bus, note, 'yes', { job, id, tenantId: 'acme' }), {
        tenantId: 'acme',
      })
      expect(await waitForProgress(bus.jobOf(job, id), () => true, { timeoutMs: 25_000 })).toEqual(got('yes'))
    })
})

it('a caller waits for progress, which a replay does not move backwards', async () => {
  await using service = await open(
    'memory',
    workflow(async ({ reportProgress, receive }) => {
      for (const page of [1, 2, 3]) {
        reportProgress(page)
        await receive(String(page), note, { timeoutMs: hour })
      }
    }),
  )
  const written: string[] = []
  const { jobs } = service.bus.storage.inbox
  const setProgress = jobs.setProgress.bind(jobs)
  Object.assign(jobs, {
    setProgress: (lease: never, text: string) => (written.push(text), setProgress(lease, text)),
  })
  const started = await service.start()
  const third = waitForProgress(started, (page) => page === 3, { timeoutMs: 25_000 })
  await service.bus.advance(2.5 * hour)
  expect(await third).toMatchObject({ progress: 3 })
  expect(written).toEqual(written.toSorted())
})
