import { describe, expect, it, jest } from '@jest/globals'
import { partitionedStorage, sendSignal } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { reject, silentLogger as logger } from '@litebus/core'
import {
  by,
  child,
  hour,
  note,
  open,
  parent as job,
  succeeded,
  workflow,
  type Flow,
} from '../../../support/storages/workflow-service.ts'
import { canPartition, storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { signalsOf } from '../../../support/operations/one-action.ts'

const waits: Flow = ({ receive }) => receive('answer', note, { timeoutMs: hour })
const got = (payload: unknown) => succeeded({ state: 'received', payload })

describe.each(storageKinds)('a job in %s', (kind) => {
  it.each([
    ['default', 'order 1'],
    ['orders', 'order 1'],
    ['orders', 'k'.repeat(250)],
  ])(
    'is found by its idempotency key in the group %s, also in the transaction that sends it (%#)',
    async (group, idempotencyKey) => {
      await using service = await open(kind, workflow(waits, { group }))
      const { bus } = service
      const found = bus.jobOf(job, { idempotencyKey })
      const send = (more = {}) => sendSignal(bus, note, 'paid', { job, idempotencyKey, ...more })
      expect([
        await send(),
        await found.status(),
        await found.cancel(),
        await found.wait({ timeoutMs: hour }),
      ]).toEqual(['notFound', { state: 'unknown' }, 'notFound', { state: 'unknown' }])
      await bus.transaction(async () => {
        await bus.send(job, 1, { idempotency: { key: idempotencyKey } })
        expect(await send()).toBe('sent')
      })
      expect([
        await send({ tenantId: 'other' }),
        await send({ job: child }),
        await send({ idempotencyKey: '\0' }),
      ]).toEqual(['notFound', 'notFound', 'notFound'])
      expect([await found.wait({ timeoutMs: hour }), await send()]).toEqual([got('paid'), 'alreadyEnded'])
      await expect(send({ id: crypto.randomUUID() })).rejects.toThrow('found both')
    },
  )

  it('is not missed in silence by a signal without its tenant, however many tenants have keys', async () => {
    await using storage = await testStorage(kind)
    await using bus = await createTestBus({ ...storage.forTestBus(), handlers: [workflow(waits)] })
    const keyOf = (n: number) => ({ tenantId: String(1e4 + n), idempotency: { key: String(n) } })
    await bus.sendBatch(
      job,
      Array.from({ length: 1001 }, (_, message) => ({ message, options: keyOf(message) })),
    )
    await expect(sendSignal(bus, note, 'paid', { job, idempotencyKey: '1000' })).rejects.toThrow(
      'only a tenant has this key',
    )
  })

  if (canPartition(kind))
    it('is found by its key in the partition of its tenant', async () => {
      await using home = await testStorage(kind)
      await using east = await testStorage(kind)
      const partitions = { home: home.open(), east: east.open() }
      const storage = partitionedStorage({ partitions, home: 'home', partitionOf: () => 'east' })
      await using bus = await createTestBus({ storage, handlers: [workflow(waits)] })
      const key = { idempotencyKey: 'order 1', tenantId: 'acme' }
      await bus.deliver(job, 1, { tenantId: 'acme', idempotency: { key: 'order 1' } })
      await bus.schedule(job, 2, { key: 'k', tenantId: 'acme', afterMs: 100 * hour })
      for (const withoutTenant of [
        () => sendSignal(bus, note, 'paid', { job, idempotencyKey: 'order 1' }),
        () => bus.jobOf(job, { idempotencyKey: 'order 1' }).status(),
        () => bus.cancel(job, { key: 'k' }),
      ])
        await expect(withoutTenant()).rejects.toThrow('only a tenant has this key')
      expect(await bus.cancel(job, { key: 'k', tenantId: 'acme' })).toBe('cancelled')
      expect(await sendSignal(bus, note, 'paid', { job, ...key })).toBe('sent')
      await bus.runUntilIdle()
      expect(await bus.jobOf(job, key).status()).toEqual(got('paid'))
      expect(await bus.jobOf(job, { ...key, tenantId: 'other' }).status()).toEqual({ state: 'unknown' })
    })

  async function deadLetter() {
    let isBroken = true
    const service = await open(
      kind,
      workflow(async (context, n) => {
        await context.step('issue', () => (isBroken ? reject({ code: 'BROKEN' }) : undefined))
        return waits(context, n)
      }),
    )
    const sent = await service.start()
    const redrive = async () => {
      isBroken = false
      await service.redrive(job.name)
      return sent.status()
    }
    return {
      bus: service.bus,
      id: sent.id,
      redrive,
      [Symbol.asyncDispose]: () => service[Symbol.asyncDispose](),
    }
  }

  it('keeps a signal of the application as a dead letter, on request', async () => {
    await using letter = await deadLetter()
    const { bus, id } = letter
    expect(await sendSignal(bus, note, 'lost', { job, id })).toBe('alreadyEnded')
    expect(await sendSignal(bus, note, 'paid', { job, id, keepIfFailed: true })).toBe('sent')
    expect(await letter.redrive()).toEqual(got('paid'))
  })

  it('keeps no signal after an operator has cancelled it', async () => {
    await using service = await open(kind, workflow(waits))
    const { id } = await service.start()
    await service.act({ action: 'cancel', ids: [id] })
    expect(await sendSignal(service.bus, note, 'paid', { job, id, keepIfFailed: true })).toBe('alreadyEnded')
  })

  it('keeps a signal of an operator as a dead letter, on request', async () => {
    await using letter = await deadLetter()
    const signals = signalsOf({
      storage: letter.bus.storage,
      logger,
      principal: 'on-call',
      credentials: { application: ['app'] },
    })
    const request = { id: letter.id, signal: note.name, version: 1, body: '"paid"' }
    await expect(signals.act(request, by)).rejects.toThrow('pass keepIfFailed')
    for (const count of [1, 0])
      expect(await signals.act({ ...request, keepIfFailed: true }, by)).toMatchObject({ count })
    expect(await letter.redrive()).toEqual(got('paid'))
  })

  it('stores progress of 64 KiB, and skips more with a warning', async () => {
    const warn = jest.fn()
    await using service = await open(
      kind,
      workflow((context, length) => {
        context.reportProgress('x'.repeat(length))
        return waits(context, length)
      }),
      { logger: { ...logger, warn } },
    )
    const [fits, exceeds] = [await service.start(65_534), await service.start(65_535)]
    expect(await fits.status()).toEqual({ state: 'waiting', progress: 'x'.repeat(65_534) })
    expect(await exceeds.status()).toEqual({ state: 'waiting' })
    expect(warn).toHaveBeenCalledWith(
      expect.stringContaining('skipped'),
      expect.objectContaining({ messageId: exceeds.id }),
    )
  })
})
