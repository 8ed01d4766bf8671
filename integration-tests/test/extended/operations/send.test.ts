import process from 'node:process'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { createOperations } from '@litebus/operations'
import {
  defineContract,
  defineHandler,
  silentLogger,
  type MessageContract,
  type SendOptions,
} from '@litebus/core'
import { cipherOf } from '@litebus/processing/internal'
import { memoryAudit } from '@litebus/redrive'
import { memoryStorage } from '@litebus/storage-memory'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import {
  checkout,
  encryption,
  notify,
  opened,
  openSendingShop,
  quote,
} from '../../../support/operations/sending-shop.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'
import { sendsOf } from '../../../support/operations/one-action.ts'

type Shop = Awaited<ReturnType<typeof openSendingShop>>

const messagesIn = async (shop: Shop, partition: 'eu' | 'us' = 'eu') =>
  (await shop.stores[partition]?.inbox.query({ limit: 1000 }))?.records.map(({ message }) => message) ?? []

/** The rows that `write` adds, without what differs between any two sends: ids, times and ciphertexts. */
async function rowsOf(shop: Shop, write: () => Promise<string>) {
  const before = new Set([...(await messagesIn(shop)), ...(await messagesIn(shop, 'us'))].map(({ id }) => id))
  const returned = await write()
  const rows = []
  for (const partition of ['eu', 'us'] as const)
    for (const message of await messagesIn(shop, partition)) {
      const { id, body, sourceId, createdAt, ...row } = message
      if (before.has(id)) continue
      // The CLI chooses the id of its job, and so gets this digest without a key too.
      if (row.idempotencyKey === undefined) delete row.sortedDigest
      const clear = await cipherOf(encryption).decryptMessage(message, 'full')
      rows.push({
        ...row,
        partition,
        isReturned: id === returned,
        hasSourceId: sourceId !== undefined,
        hasTime: typeof createdAt,
        bytes: body.byteLength,
        isEncrypted: !Buffer.from(body).equals(clear?.body ?? body),
        payload: Buffer.from(clear?.body ?? body).toString(),
      })
    }
  return rows
}

async function expectSameRows(
  shop: Shop,
  [contract, payload, options = {}]: [MessageContract<never>, unknown, SendOptions<unknown>?],
  flags: readonly string[] = [],
) {
  const expected = await rowsOf(
    shop,
    async () => (await shop.bus.send(contract, payload as never, options)).id,
  )
  const found = await rowsOf(shop, async () => {
    const { code, out, err } = await shop.send(contract.name, JSON.stringify(payload, null, 2), ...flags)
    expect(`${String(code)} ${err}`).toMatch(/^0 /u)
    return out
  })
  expect(found).toEqual(expected)
  expect(found.filter(({ isReturned }) => isReturned)).toHaveLength(1)
  return found
}

describe('litebus send, as the operator role', () => {
  let shop: Shop
  beforeAll(async () => {
    shop = await openSendingShop(databaseKind, { maxMessageBytes: 2000 })
  }, 120_000)
  afterAll(() => shop[Symbol.asyncDispose]())
  const refusalOf = async (...args: string[]) => {
    const before = (await messagesIn(shop)).length
    const { code, out, err } = await shop.send(...args)
    expect([code, out, (await messagesIn(shop)).length]).toEqual([2, '', before])
    return err
  }

  describe.each(['the reports of the instances', '--bus'])('writes the rows of bus.send from %s', (way) => {
    const flags = async () => (way === '--bus' ? ['--bus', await shop.busModule()] : [])

    test('for a plain job', async () => {
      const rows = await expectSameRows(shop, [quote as never, { items: 2, note: 'é' }], await flags())
      expect(rows).toMatchObject([{ contractVersion: 2, payload: '{"items":2,"note":"é"}' }])
    })
    test('for a keyed job', async () => {
      const options = { tenantId: 'acme', orderingKey: 'order-1' }
      const given = ['--tenant', 'acme', '--key', 'order-1', ...(await flags())]
      expect(await expectSameRows(shop, [quote as never, { items: 2 }, options], given)).toMatchObject([
        options,
      ])
    })
    test('for a workflow', async () => {
      expect(await expectSameRows(shop, [checkout as never, { order: 1 }], await flags())).toHaveLength(1)
    })
    test('for a contract with two groups', async () => {
      const rows = await expectSameRows(shop, [notify as never, 'hello'], await flags())
      expect(rows.map(({ group }) => group).sort()).toEqual(['mail', 'sms'])
    })
  })

  test('needs the bus for a saga, whose row gets the business key, and that bus does not start', async () => {
    expect(await refusalOf('opened', '{"cart":"c"}')).toContain('--bus MODULE')
    const rows = await expectSameRows(
      shop,
      [opened as never, { cart: 'c' }],
      ['--bus', await shop.busModule()],
    )
    expect(rows).toMatchObject([{ group: 'cart', orderingKey: 'c' }])
    expect(await shop.stores.eu.operations.instances()).toHaveLength(1)
  })

  test('shares its idempotency keys with the application, in each group', async () => {
    const first = await shop.send('notify', '"once"', '--idempotency-key', 'k')
    const count = (await messagesIn(shop)).length
    const second = await shop.send('notify', '"once"', '--idempotency-key', 'k')
    expect([second.code, second.out, second.err]).toEqual([0, first.out, expect.stringContaining('existed')])
    expect(await shop.bus.send(notify, 'once', { idempotency: { key: 'k' } })).toEqual({
      id: first.out,
      outcome: 'alreadySent',
    })
    expect((await shop.send('notify', '"other"', '--idempotency-key', 'k')).err).toContain(
      'has another payload',
    )
    expect(await messagesIn(shop)).toHaveLength(count)
  })

  test('says in its plan that the key has a job in that tenant, and whether the payloads differ', async () => {
    const send = (payload: string, ...flags: string[]) =>
      shop.send('notify', payload, '--idempotency-key', 'ticket', ...flags)
    const planOf = async (payload: string, tenant: string): Promise<unknown> =>
      JSON.parse((await send(payload, '--tenant', tenant, '--dry-run', '--json')).out)
    const { out: id } = await send('{"a":1,"cents":500}', '--tenant', 'acme', '--delay', '1h')
    expect([
      await planOf('{"cents":500, "a":1}', 'acme'),
      await planOf('{"a":1,"cents":700}', 'acme'),
      await planOf('{"a":1,"cents":700}', 'other'),
    ]).toMatchObject([
      { count: 0, existing: { id, payload: 'same' } },
      { count: 0, existing: { id, payload: 'different' } },
      { count: 1 },
    ])
    const corrected = await send('{"a":1,"cents":700}', '--tenant', 'acme')
    expect([corrected.code, corrected.out]).toEqual([2, ''])
    await send('1', '--wait')
    expect((await send('2')).err).toMatch(/use a new key, since that job has run.*Nothing was changed$/u)
    expect(corrected.err).toMatch(/has another payload: use a new key, or correct the payload/u)
  })

  test('shows the tenant and the keys, and warns of white space around them', async () => {
    const { code, err } = await shop.send(
      'notify',
      '1',
      '--tenant',
      'acme ',
      '--key',
      'order-7',
      '--idempotency-key',
      'k\r',
    )
    expect([code, err.match(/Warning: the .*? begins or ends with white space/gu)?.length]).toEqual([0, 2])
    expect(err).toContain('the tenant "acme ", the ordering key "order-7", and the idempotency key "k\\r"')
  })

  test('points to --file if a shell has removed the quotes of its argument', async () => {
    expect(await refusalOf('quote', '{items:3}')).toMatch(/line 1, column 2.*shell.*--file/u)
    expect(await refusalOf('quote', '{"items":3')).not.toContain('shell')
  })

  test('--wait prints the result, and exits with 3 for a job that fails or is not due', async () => {
    expect((await shop.send('quote', '{"items":3}', '--wait')).out).toMatch(
      /^[\da-f-]{36}\n\{"cents":750\}$/u,
    )
    expect(JSON.parse((await shop.send('checkout', 'null', '--json', '--wait')).out)).toMatchObject({
      count: 1,
      outcomes: [{ state: 'succeeded', result: '"paid"' }],
    })
    const failed = await shop.send('quote', '{"items":-1}', '--wait')
    expect([failed.code, failed.err]).toEqual([3, expect.stringContaining('has failed with NEGATIVE')])
    const delayed = await shop.send('quote', '{"items":1}', '--delay', '2h', '--wait', '0')
    expect([delayed.code, delayed.err]).toEqual([3, expect.stringContaining('is unfinished')])
    const details = await createOperations({ storage: shop.stores.eu }).message('inbox', delayed.out)
    expect(
      Math.round((Number(details?.message.dueAt) - Number(details?.message.createdAt)) / 3_600_000),
    ).toBe(2)
  })

  test('is audited without its payload, and as no redrive of the job', async () => {
    const { out: id } = await shop.send('quote', '{"items":1,"note":"secret"}')
    const audit = async (action: string) =>
      (await litebus(['audit', '--action', action, '--ids', '--json', ...shop.database.flags])).out
    expect((JSON.parse(await audit('send')) as { items: unknown[] }).items[0]).toMatchObject({
      ...{ action: 'send', subject: 'quote', actor: 'on-call', reason: 'a lost request' },
      ...{ count: 1, messageIds: [id] },
    })
    expect(await audit('redrive')).not.toContain(id)
    for await (const record of shop.stores.eu.redriveAudit.read({}))
      expect(JSON.stringify(record)).not.toContain('secret')
    expect((await createOperations({ storage: shop.stores.eu }).message('inbox', id))?.redrives).toEqual([])
  })

  test("stores nothing in a dry run, without a reason or a confirmation, or for the application's login", async () => {
    const before = (await messagesIn(shop)).length
    const run = (url: string, ...flags: string[]) =>
      litebus(['send', 'notify', '1', '--database', url, '--service', 'shop', ...flags], {
        env: { USER: 'me' },
      })
    const plan = await run(shop.operator.url, '--dry-run')
    expect(plan.err).toMatch(/mail, sms.*Only the JSON syntax was checked/su)
    expect((await run(shop.operator.url, '--confirm', '1')).err).toContain('expected --reason')
    expect((await run(shop.operator.url, '--reason', 'r')).err).toContain('--confirm 1')
    const refused = await run(shop.database.url, '--reason', 'r', '--confirm', '1')
    expect([refused.code, refused.err]).toEqual([2, expect.stringContaining("the application's role")])
    expect(await messagesIn(shop)).toHaveLength(before)
  })

  test('refuses an unknown contract or version, and names those that exist', async () => {
    expect(await refusalOf('qoute', '{}')).toContain('use one of checkout, notify, opened, quote')
    expect(await refusalOf('quote', '{}', '--contract-version', '1')).toContain('expected version 2 of quote')
  })

  test('validates the payload with --contracts or --bus', async () => {
    const contracts = ['--contracts', await shop.moduleOf('quote', () => quote)]
    for (const flags of [contracts, ['--bus', await shop.busModule()]]) {
      expect(await refusalOf('quote', '{"items":"secret"}', ...flags)).toContain('items')
      expect((await shop.send('quote', '{"items":1}', ...flags)).err).not.toContain('Only the JSON syntax')
    }
  })

  test.each([
    ['malformed JSON', '{"secret":\n 1,}', 'a syntax error at line 2, column 4'],
    ['an empty file', '', 'empty input'],
    ['a repeated field', '{"secret":1,"secret":2}', 'a repeated field at line 1, column 13'],
    ['Latin-1', Buffer.from('"secret\xe9"', 'latin1'), 'bytes that are not UTF-8'],
    ['a payload above the limit', `"secret${'x'.repeat(2000)}"`, 'at most 2000 bytes, found 2008'],
    ['an integer that would be rounded', '{"secret":9007199254740993}', 'would round'],
    ['deep nesting', `${'{"0":'.repeat(100_000)}1${'}'.repeat(100_000)}`, 'nested too deeply'],
  ])('refuses %s without quoting it', async (_, content, expected) => {
    const error = await refusalOf('notify', '--file', await shop.file(content))
    expect(error).toContain(expected)
    expect(error).not.toContain('secret')
  })

  test('takes exactly one payload, also from standard input or a file with a byte order mark', async () => {
    expect(await refusalOf('notify')).toContain('found neither')
    expect(await refusalOf('notify', '1', '--file', '-')).toContain('found both')
    expect(await refusalOf('notify', '--file', 'missing.json')).toContain('none that can be read')
    const stdin = jest
      .spyOn(process, 'stdin', 'get')
      .mockReturnValue(Readable.from(['{"items"', ':4}']) as never)
    try {
      for (const path of ['-', await shop.file('\ufeff{ "items": 4 }\r\n')]) {
        const rows = await rowsOf(shop, async () => (await shop.send('quote', '--file', path)).out)
        expect(rows).toMatchObject([{ payload: '{"items":4}' }])
      }
    } finally {
      stdin.mockRestore()
    }
  })

  test('keeps markup and SQL in every field as text', async () => {
    const text = `<b>'); drop table x; --"\\`
    const flags = ['--tenant', text, '--key', text, '--idempotency-key', text]
    const rows = await rowsOf(
      shop,
      async () => (await shop.send('quote', JSON.stringify({ items: 1, note: text }), ...flags)).out,
    )
    expect(rows).toMatchObject([{ tenantId: text, orderingKey: text, idempotencyKey: text }])
  })
})

test('an encrypting service gets encrypted rows, and none without the module of its keys', async () => {
  await using shop = await openSendingShop(databaseKind, { encryption })
  const refused = await shop.send('quote', '{"items":1}')
  expect([refused.code, refused.err]).toEqual([2, expect.stringContaining('--encryption MODULE')])
  expect(await messagesIn(shop)).toEqual([])
  for (const flags of [
    ['--encryption', await shop.moduleOf('encryption', () => encryption)],
    ['--bus', await shop.busModule()],
  ]) {
    const rows = await expectSameRows(shop, [notify as never, 'secret'], flags)
    expect(rows.map(({ isEncrypted }) => isEncrypted)).toEqual([true, true])
    expect((await shop.send('quote', '{"items":1}', ...flags, '--wait')).out).toContain('{"cents":250}')
    const keyed = [...flags, '--idempotency-key', `key${String(flags[0])}`]
    await shop.send('quote', '{"items":1}', ...keyed)
    expect((await shop.send('quote', '{"items":1}', ...keyed)).err).toContain('has the same payload')
  }
}, 120_000)

test('a service with send middleware needs its bus, also if it requires transactions', async () => {
  await using shop = await openSendingShop(databaseKind, {
    requireTransaction: true,
    sendMiddleware: [(_, next) => next({ headers: { region: 'eu' } })],
  })
  expect((await shop.send('quote', '{"items":1}')).err).toContain('--bus MODULE')
  await shop.send('quote', '{"items":1}', '--bus', await shop.busModule())
  expect(await messagesIn(shop)).toMatchObject([{ headers: { region: 'eu' } }])
}, 120_000)

test('a partitioned service gets each job in the partition of its tenant', async () => {
  await using shop = await openSendingShop('PostgreSQL', {}, { isPartitioned: true })
  expect((await shop.send('quote', '{"items":1}', '--tenant', 'us:new', '--wait')).out).toContain('250')
  expect(await shop.stores.us?.inbox.partition?.tenants({ limit: 9 })).toEqual(['us:new'])
  for (const flags of [[], ['--bus', await shop.busModule()]]) {
    const given = ['--tenant', 'us:acme', ...flags]
    const rows = await expectSameRows(shop, [notify as never, 1, { tenantId: 'us:acme' }], given)
    expect(rows.map(({ partition }) => partition)).toEqual(['us', 'us'])
    expect(await expectSameRows(shop, [checkout as never, 1], flags)).toMatchObject([{ partition: 'eu' }])
  }
  expect((await shop.send('notify', '1', '--tenant', 'asia:x')).err).toContain(
    'a tenant that has a partition',
  )
  expect((await shop.send('notify', '1', '--tenant', 'us:x', '--partition', 'eu')).code).toBe(2)
  const alone = await litebus(['send', 'notify', '1', '--dry-run', ...shop.database.flags])
  expect([alone.code, alone.err]).toEqual([2, expect.stringContaining('--storage MODULE')])
}, 120_000)

describe('the action send', () => {
  const task = defineContract<number>({ name: 'task', version: 1 })
  const approval = { actor: 'on-call', reason: 'a trial' }
  const login = { principal: 'operator', credentials: { application: ['app'] } }
  const report = { encrypts: false, maxMessageBytes: 0 }
  const instance = {
    sources: [],
    sends: [],
    handles: ['task'],
    subscriptions: [{ contract: 'task', group: 'a' }],
  }
  const reporting = (version: number, lineages: Record<string, string>) => ({
    localSends: { ...report, contracts: [{ name: 'task', version, lineages }] },
  })

  test.each([
    ['an instance without a report', [{}], 'found none'],
    ['a handler of an event', [{ localSends: { ...report, contracts: [] } }], "service's own handlers"],
    ['a moving handler', [reporting(1, { a: 'a' }), reporting(1, { b: 'a' })], 'agree on the handler groups'],
    ['two versions', [reporting(1, { a: 'a' }), reporting(2, { a: 'a' })], 'expected version 2 or 1'],
  ])('does not guess the rows beside %s', async (_, instances, expected) => {
    const storage = memoryStorage()
    for (const [index, more] of instances.entries())
      await storage.instances.announce({ ...instance, ...more, id: String(index) }, 600_000)
    await expect(
      sendsOf({ storage, ...login }).act({ contract: 'task', body: '1' }, approval),
    ).rejects.toThrow(expected)
    expect((await storage.inbox.query({})).records).toEqual([])
  })

  test.each([
    ['its keys', { ...reporting(1, { a: 'a' }).localSends, encrypts: true }, 'expected a bus that encrypts'],
    ['its transport', { ...report, contracts: [] }, "service's own handlers"],
  ])('refuses a bus that lacks %s, unlike the running instances', async (_, localSends, expected) => {
    const storage = memoryStorage()
    await storage.instances.announce({ ...instance, localSends, id: '1' }, 600_000)
    const handlers = [defineHandler({ contract: task, handle: () => undefined })]
    const bus = createBus({ storage: memoryStorage(), handlers, logger: silentLogger })
    await expect(sendsOf({ storage, bus }).preview({ contract: 'task', body: '1' })).rejects.toThrow(expected)
  })

  test('refuses the bus of another service, and stores no job that it cannot audit', async () => {
    const storage = memoryStorage()
    await storage.instances.announce(
      { ...instance, ...reporting(1, { a: 'a' }), service: 'shop', id: '1' },
      600_000,
    )
    const handlers = [defineHandler({ contract: task, handle: () => undefined })]
    const bus = createBus({ service: 'billing', storage: memoryStorage(), handlers, logger: silentLogger })
    const request = { contract: 'task', body: '1' }
    await expect(sendsOf({ storage, bus, ...login }).act(request, approval)).rejects.toThrow('service shop')
    const redriveAudit = { ...memoryAudit(), append: () => Promise.reject(new Error('no audit')) }
    await expect(
      sendsOf({ storage: { ...storage, redriveAudit }, ...login }).act(request, approval),
    ).rejects.toThrow('no audit')
    expect((await createOperations({ storage }).messages({})).items).toEqual([])
  })
})
