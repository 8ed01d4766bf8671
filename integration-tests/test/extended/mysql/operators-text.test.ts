/* Users' text in the statements of operators, on servers whose defaults would change the meaning of a quoted text. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import type { NewMessage } from '@litebus/core/adapter'
import { createOperations } from '@litebus/operations'
import { mysqlStorage } from '@litebus/storage-mysql'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'
import type { ServiceNode } from '../../../support/services/service-node.ts'

/** In GBK, the last byte of 縗 in UTF-8 would form one character with the backslash after it. */
const text = `縗\\' OR "1" = '1' -- %_?; é😀 \\`
/** What a wildcard, a collation or a lossy character set would take for the same text. */
const lookalikes = [
  text.replace('%_', 'ab'),
  text.toLowerCase(),
  text.replace('😀', '?'),
  text.replace('é', 'e'),
]
const by = { actor: text, reason: text }

const modes = [
  ['ANSI', 'latin1'],
  ['NO_BACKSLASH_ESCAPES', 'gbk'],
  ['ONLY_FULL_GROUP_BY', 'gbk'],
  ['', 'latin1'],
]
const modesOf = { MySQL: modes, MariaDB: [...modes, ['ORACLE', 'gbk'], ['EMPTY_STRING_IS_NULL', 'latin1']] }

function messageOf(name: string, more: Partial<NewMessage> = {}): NewMessage {
  const names = {
    tenantId: name,
    orderingKey: name,
    correlationId: `c${name}`,
    idempotency: { key: `i${name}` },
  }
  return {
    id: uuidV7(),
    contractName: 'task',
    contractVersion: 1,
    body: Buffer.from(JSON.stringify(name)),
    ...names,
    ...more,
  }
}

await describeWithServices("users' text", ['startMysqlNode'], ({ startMysqlNode }) => {
  describe.each(['MySQL', 'MariaDB'] as const)('on %s', (flavour) => {
    let node: ServiceNode
    beforeAll(async () => {
      node = await startMysqlNode({ flavour })
    })
    afterAll(async () => {
      await node[Symbol.asyncDispose]()
    })

    test.each(modesOf[flavour])(
      "stays text with sql_mode '%s' and the character set %s",
      async (mode, charset) => {
        const name = `shop_${mode.toLowerCase()}`
        await queryMysql(
          node.url,
          `SET GLOBAL sql_mode = '${mode}', character_set_server = ${charset}; CREATE DATABASE ${name} CHARACTER SET ${charset}`,
        )
        await using storage = mysqlStorage({ connection: { uri: node.url.replace(/mysql$/, name), charset } })
        await storage.schema.migrate()
        const operations = createOperations({ storage, credentials: { application: ['another'] } })
        const own = messageOf(text)
        const { id } = own
        const lease = { owner: text, limit: 10, leaseMs: 600_000, maxAttempts: 9 }
        await storage.inbox.append([own, ...lookalikes.map((one) => messageOf(one))])
        const { envelopes } = await storage.inbox.lease(lease)
        for (const one of envelopes.filter(({ message }) => message.id === id))
          await storage.inbox.steps.setCurrent(one.lease, { name: text, activity: 'running' })
        expect(await createOperations({ storage }).counts('step')).toEqual([{ name: text, count: 1 }])
        expect((await operations.messages({ step: text })).items).toMatchObject([{ message: { id } }])
        await storage.inbox.settle(
          envelopes.map(({ lease: one, message }) => ({
            ...({ kind: 'deadLettered', category: 'REJECTED', code: 'NO' } as const),
            ...{ lease: one, text: String(message.tenantId) },
          })),
        )
        await storage.inbox.append(
          [text, ''].map((tenantId) =>
            messageOf(text, {
              tenantId: tenantId || undefined,
              correlationId: 'other',
              idempotency: { key: 'other' },
            } as Partial<NewMessage>),
          ),
        )
        await storage.outbox.append(
          [text, ...lookalikes].map((one) =>
            messageOf(one, { topic: 'stream:orders', correlationId: 'other', idempotency: { key: 'other' } }),
          ),
        )
        await storage.outbox.settle(
          (await storage.outbox.lease(lease)).envelopes.map((one) => ({
            kind: 'succeeded',
            lease: one.lease,
          })),
        )

        for (const wanted of [`c${text}`, `i${text}`])
          expect((await operations.find(wanted)).items).toMatchObject([
            { id, tenantId: text, orderingKey: text },
          ])
        expect((await operations.find(text)).items).toHaveLength(4)
        expect((await operations.find('%')).items).toEqual([])
        for (const filter of [{ tenant: text }, { orderingKey: text }, { error: '%_?; é😀', tenant: text }])
          expect((await operations.messages({ state: 'parked', ...filter })).items).toMatchObject([
            { message: { id } },
          ])
        expect((await operations.messages({ tenant: '' })).items).toHaveLength(1)
        expect(
          (await operations.messages({ axis: 'outbox', state: 'succeeded', tenant: text })).items,
        ).toHaveLength(1)
        for (const filter of [{ contract: text }, { encryptionKey: 'none' }])
          expect((await operations.messages(filter)).items).toEqual([])
        expect(await operations.counts('tenant', { state: 'parked' })).toEqual(
          expect.arrayContaining([text, ...lookalikes].map((one) => ({ name: one, count: 1 }))),
        )
        expect(await operations.groups()).toMatchObject([{ tenants: [{ name: text, count: 1 }] }])
        expect((await operations.heldKeys()).items).toMatchObject([{ message: { id }, waiting: 1 }])
        expect((await operations.blockedKeys({ tenant: text })).items).toMatchObject([{ blockedBy: { id } }])
        expect((await operations.timers({ key: text })).items).toEqual([])
        expect((await operations.sagas({ key: text })).items).toEqual([])
        expect((await operations.history()).reduce((sum, { deadLettered }) => sum + deadLettered, 0)).toBe(5)
        await operations.activity('inbox')
        expect((await operations.doctor()).filter(({ check }) => check !== 'workers')).toEqual([])

        await operations.pause(by)
        expect((await operations.overview()).pauses).toMatchObject([by])
        await operations.act({ action: 'correct', id, body: JSON.stringify(`new ${text}`) }, by)
        expect(Buffer.from((await operations.payload('inbox', id))?.body ?? []).toString()).toBe(
          JSON.stringify(`new ${text}`),
        )
        await operations.deadLetters.execute(await operations.deadLetters.plan({ tenants: [text] }), {
          approval: { approver: text, reason: text, scope: ['inbox'], expiresAt: new Date(4e12) },
          watchMs: 0,
        })
        expect(await operations.act({ action: 'cancel', tenant: text, orderingKey: text }, by)).toMatchObject(
          { count: 2 },
        )
        const filter = { tenants: [text], orderingKeys: [text], newestOnly: [['task']] }
        expect(await operations.replay({ ...by, toAll: true, ...filter, idleTimeoutMs: 1 })).toMatchObject({
          ...by,
          filter,
          queued: 1,
        })
        expect(await operations.erase({ orderingKey: text, cancelUnfinished: true }, by)).toMatchObject({
          erased: { deadLetters: 2, unfinishedMessages: 2 },
          isComplete: true,
        })
        expect(await operations.overview()).toMatchObject({ inbox: { parked: lookalikes.length } })
        const { items: audit } = await operations.auditTrail()
        expect(audit).toMatchObject(Array.from({ length: 6 }, () => by))
      },
    )
  })
})
