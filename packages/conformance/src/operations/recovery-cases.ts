import { deepStrictEqual, ok } from 'node:assert/strict'
import type { ErasureTrail } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import { aLease } from '../bus/support.ts'
import { aMessage, messages, only } from '../store/support.ts'
import { readAll, type OperationsCase, type OperationsFixture } from './operations-fixture.ts'

const note = { actor: 'on-call', reason: 'incident', subject: 'test' }
const due = { afterMs: 3_600_000 }
const encryptedWith = (keyId: string) => aMessage({ body: Buffer.from(`litebus-enc1~~${keyId}~AAAA`) })

const cases: Readonly<Record<string, (fixture: OperationsFixture) => Promise<void>>> = {
  async 'a trail has the follow-ups within its tenant, also after their links are erased'({
    inbox,
    outbox,
    timers,
    operations: { work },
  }) {
    const first = aMessage({ tenantId: 't', orderingKey: 'k' })
    const second = aMessage({ tenantId: 't', causationId: first.id })
    const third = aMessage({ tenantId: 't', causationId: second.id })
    await inbox.append([first, second, aMessage({ tenantId: 't' }), aMessage({ causationId: first.id })])
    await outbox.append([third])
    await timers.set({ key: 'other', due, message: aMessage({ tenantId: 't', causationId: second.id }) })
    const selection = { tenant: 't', orderingKey: 'k' }
    const ids = [first.id, second.id, third.id].sort()
    deepStrictEqual(await work.trailOf(selection, 1), undefined)
    for (const followUps of [false, true]) {
      const trail: ErasureTrail | undefined = await work.trailOf(selection, 100)
      ok(trail !== undefined)
      deepStrictEqual([[...trail.ids].sort(), trail.published], [ids, [third.id]])
      const erased = await work.erase(
        { ...selection, trail: trail.ids, followUps, cancelUnfinished: true },
        note,
      )
      deepStrictEqual([erased.unfinishedMessages, erased.timers ?? 0], followUps ? [2, 1] : [1, 0])
    }
  },
  async 'an erasure selects by id and by encryption key'({ inbox, operations: { work } }) {
    const named = aMessage()
    const all = [named, encryptedWith('k1'), encryptedWith('k10')]
    await inbox.append(all)
    for (const selection of [{ ids: [named.id] }, { encryptionKey: 'k1' }]) {
      deepStrictEqual((await work.countErasable(selection)).unfinishedMessages, 1)
      await work.erase({ ...selection, cancelUnfinished: true }, note)
    }
    const payloads = await Promise.all(all.map(async ({ id }) => (await inbox.get(id))?.payload))
    deepStrictEqual(payloads, ['deleted', 'deleted', 'stored'])
  },
  async 'a new storage keeps no samples of content'({ operations: { work } }) {
    deepStrictEqual((await work.sampledColumns?.()) ?? [], [])
  },
  async 'the batches of an action are one record'({ inbox, operations: { work } }) {
    const all = messages(4, () => ({}))
    await inbox.append(all)
    const actionId = uuidV7()
    for (const [index, { id }] of all.entries())
      await work.changeMessages(
        { action: 'cancel', axis: 'inbox', filter: { ids: [id] } },
        index < 2 ? { ...note, actionId } : note,
        { limit: 1 },
      )
    const records = await readAll((range) => work.wholeActions(range))
    deepStrictEqual(
      records.map(({ messageIds, count = messageIds.length }) => count),
      [1, 1, 2],
    )
  },
  async 'a timer names its encryption key'({ timers, operations }) {
    await timers.set({ key: 'k', due, message: encryptedWith('k1') })
    deepStrictEqual(only(await readAll((range) => operations.timers('k', range))).encryptionKey, 'k1')
  },
  async 'sagas are found by their steps and by their encryption key'({ inbox, operations }) {
    const { sagas } = inbox
    const { work } = operations
    const messageId = uuidV7()
    await inbox.completeInTransaction(await aLease(inbox), async (transaction) => {
      for (const key of ['k1', 'k10']) {
        const steps = [{ name: 'start', messageId: key === 'k1' ? messageId : uuidV7(), at: 0 }]
        const progress = { timeouts: {}, pendingJobs: 0, steps }
        const { id, body } = encryptedWith(key)
        const record = { saga: 's', key, id, body, progress, version: 1, correlationId: 'c' }
        await sagas.lock(record, transaction)
        await sagas.save({ ...record, status: 'running' }, [], transaction)
      }
    })
    deepStrictEqual(only(await readAll((range) => sagas.list({ encryptionKey: 'k1' }, range))).key, 'k1')
    const keys: string[] = []
    for await (const { key } of work.sagasChangedBy(new Set([messageId]))) keys.push(key)
    deepStrictEqual(keys, ['k1'])
  },
}

/** The cases of erasures, encryption keys and the audit. */
export const recoveryCases: readonly OperationsCase[] = Object.entries(cases).map(([title, run]) => ({
  concern: 'recovery',
  title,
  run,
}))
