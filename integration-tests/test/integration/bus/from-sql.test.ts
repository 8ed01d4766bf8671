import { randomBytes } from 'node:crypto'
import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { prismaStorage } from '@litebus/storage-postgres/prisma'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { z } from 'zod'
import { writeGrants } from '../../../support/operations/installation.ts'
import { arrange, placed, until } from '../../../support/operations/sql-caller.ts'

it('sends committed requests once and in key order on two instances, beside an open transaction', async () => {
  await using test = await arrange()
  await Promise.all([test.start(), test.start()])
  const bulk = (range: string) =>
    `select enqueue('placed', json_build_object('n', n), ordering_key => 'k' || n % 5, idempotency_key => 'o' || n)
    from generate_series(${range}) n`
  const open = await test.connect()
  await open.query(`begin; ${bulk('51, 150')}`)
  const locks = await open.query(
    "select from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()",
  )
  expect(locks.rowCount).toBe(0)
  await test.caller.query(`${bulk('1, 100')}; ${bulk('1, 20')}`)
  await test.untilIdle()
  await open.query('rollback')

  const byKey = (numbers: number[]) => Map.groupBy(numbers, (n) => n % 5)
  expect(byKey(test.numbers())).toEqual(byKey(Array.from({ length: 100 }, (_, n) => n + 1)))
  expect([...(await test.rowsOf('inbox_queue')), ...(await test.rowsOf('inbox_dead'))]).toEqual([])
})

it('sends only the declared fields of a request, with the defaults of the schema', async () => {
  await using test = await arrange()
  const schema = z.object({ n: z.number(), id: z.string().default(() => crypto.randomUUID()) })
  const contract = defineContract({ name: 'placed', version: 1, schema })
  const ids: string[] = []
  await test.enqueue(`'placed', '{"n":1,"passwordHash":"secret"}'`)
  const handlers = [defineHandler({ contract, handle: ({ id }) => void ids.push(id) })]
  const bus = await test.start({ fromSql: [contract], handlers })
  await test.untilIdle()
  const { records } = await bus.storage.inbox.query({})
  const sent = records.filter(({ message }) => message.contractName === 'placed')
  expect(sent.map(({ message }) => JSON.parse(Buffer.from(message.body).toString()) as unknown)).toEqual([
    { n: 1, id: ids[0] },
  ])
})

it('lets another contract, and a higher priority, pass the bulks of two contracts', async () => {
  await using test = await arrange()
  const contracts = ['first', 'second', 'login'].map((name) => defineContract<number>({ name, version: 1 }))
  for (const name of ['first', 'second'])
    await test.caller.query(`select count(enqueue($1, '0')) from generate_series(1, 1500)`, [name])
  await test.enqueue(`'login', '1'`)
  await test.enqueue(`'second', '2', options => '{"priority":"high"}'`)
  const sent: unknown[] = []
  await test.start({
    fromSql: contracts,
    handlers: contracts.map((contract) => defineHandler({ contract, handle: () => undefined })),
    sendMiddleware: [
      ({ message }, next) => {
        sent.push(message)
        return next()
      },
    ],
  })
  await until(() => {
    expect(sent).toEqual(expect.arrayContaining([1, 2]))
  })
  expect(Math.max(sent.indexOf(1), sent.indexOf(2))).toBeLessThan(1000)
})

it('merges the jsonb calls of a unique key into one message of their priority', async () => {
  await using test = await arrange()
  const reindex = defineJob<number, undefined>({ name: 'reindex', version: 1 })
  const bus = await test.start({
    fromSql: [reindex, placed],
    handlers: [defineHandler({ contract: reindex, handle: () => undefined })],
  })
  const options = `options => jsonb_build_object('uniqueKey', 7, 'priority', 'low')`
  await test.caller.query(
    `select enqueue_jsonb('reindex', to_jsonb(n), run_at => '2100-01-01', ${options}) from generate_series(1, 5) n`,
  )
  await test.caller.query(`select enqueue_jsonb('placed', $1, ${options})`, [{ n: 1 }])
  await bus.drain()
  expect(JSON.stringify(await test.rowsOf('inbox_dead'))).toContain('uniqueKey only for send')
  expect(await test.rowsOf('timer')).toMatchObject([{ key: 'uniqueKey:7' }])
  expect(JSON.stringify(await test.rowsOf('timer'))).toMatch(/priority\W+low/)
})

it('warns the caller and doctor of an omitted version, only above version 1', async () => {
  await using test = await arrange()
  const warnings: unknown[] = []
  test.caller.on('notice', ({ message }) => warnings.push(message))
  const price = defineContract<number>({ name: 'price', version: 2, upcast: { 1: Number } })
  const bus = await test.start({ publishes: [placed, price], fromSql: [placed, price] })
  for (const call of [`'placed', '{"n":1}'`, `'price', '1', 1`, `'price', '1', 2`]) await test.enqueue(call)
  await bus.drain()
  expect([warnings, (await test.cli('doctor')).out]).toEqual([
    [],
    expect.not.stringContaining('without a version'),
  ])
  await test.enqueue(`'price', '1'`)
  await bus.drain()
  await bus.stop()
  await test.caller.query(`select enqueue('price', '1') from generate_series(1, 3)`)
  expect(warnings).toEqual(Array(2).fill(expect.stringContaining('a version for price')))
  expect((await test.cli('doctor')).out).toContain('price without a version')
})

it('starts and sends although the versions of its contracts cannot be recorded', async () => {
  await using test = await arrange()
  await test.sql('alter table stream_note add check (false) not valid')
  await test.enqueue(`'placed', '{"n":1}'`)
  await (await test.start()).drain()
  expect(test.numbers()).toEqual([1])
})

it('passes every argument unchanged through the send middleware, under the returned id', async () => {
  await using test = await arrange()
  await test.start({ sendMiddleware: [({ kind }, next) => next({ headers: { kind } })] })
  const text = `'"\\ $litebus$ %\n😀`
  const messageId = await test.enqueue(
    `'placed', $1, ordering_key => $2, tenant_id => $2, correlation_id => $2, headers => $3`,
    [JSON.stringify({ n: 1, text: `${text}\0` }), text, JSON.stringify({ note: text })],
  )
  await test.untilIdle()
  const headers = { note: text, kind: 'publish' }
  expect(test.seen).toMatchObject([
    {
      text: `${text}\0`,
      context: { messageId, orderingKey: text, tenantId: text, correlationId: text, headers },
    },
  ])
  expect((await test.cli('find', messageId)).out).toContain('litebus.sql:placed')
})

it.each(['ids', 'correlationId'])('erases the request with its message, by %s', async (field) => {
  await using test = await arrange()
  await test.start()
  const id = await test.enqueue(`'placed', '{"n":1}', correlation_id => 'c'`)
  await test.untilIdle()
  const { url: connection } = await test.createRole(writeGrants)
  await using storage = postgresStorage({ connection, schema: 'litebus_billing' })
  await createOperations({ storage }).erase(field === 'ids' ? { ids: [id] } : { correlationId: 'c' }, {
    actor: 'test',
    reason: 'request',
  })
  expect(await test.rowsOf('inbox_message')).toMatchObject([{ body: null }, { body: null }])
})

it('delays the message until run_at', async () => {
  await using test = await arrange()
  await test.start()
  const at = new Date('2100-01-01T00:00:00.123Z')
  await test.enqueue(`'placed', '{"n":1}', run_at => $1`, [at])
  await until(async () => {
    expect(await test.rowsOf('inbox_queue')).toMatchObject([{ group_name: '', due_at: at }])
  })
})

it('upcasts the request of an older trigger, and keeps the result of a job under the returned id', async () => {
  await using test = await arrange()
  const double = defineJob<number, number>({ name: 'double', version: 2, upcast: { 1: Number } })
  const bus = await test.start({
    fromSql: [double],
    handlers: [defineHandler({ contract: double, handle: (n) => n + n })],
  })
  const id = await test.enqueue(`'double', '"21"'`)
  await test.untilIdle()
  expect(await bus.jobOf(double, id).wait({ timeoutMs: 20_000 })).toMatchObject({ result: 42 })
})

it('reaches another service from one that has no handlers', async () => {
  await using test = await arrange()
  const broker = memoryBroker()
  const ship = defineContract<{ n: number }>({ name: 'ship', version: 1, receiver: 'depot' })
  const handlers = [test.handler, { ...test.handler, contract: ship }]
  await using depot = createBus({
    service: 'depot',
    storage: memoryStorage(),
    transport: memoryTransport({ broker }),
    handlers,
    logger: silentLogger,
  })
  await depot.start()
  await test.start({
    handlers: [],
    sends: [ship],
    fromSql: [placed, ship],
    transport: memoryTransport({ broker }),
  })
  await test.enqueue(`'placed', '{"n":1}'`)
  await test.enqueue(`'ship', '{"n":2}'`)
  await until(() => {
    expect(test.numbers().sort()).toEqual([1, 2])
  })
})

it('works with Prisma, requireTransaction and a filter of the worker', async () => {
  await using test = await arrange()
  const storage = prismaStorage(postgresStorage({ connection: test.url }))
  const bus = await test.start({ storage, requireTransaction: true, worker: { contracts: ['placed'] } })
  await test.enqueue(`'placed', '{"n":1}'`)
  await test.untilIdle()
  expect(test.numbers()).toEqual([1])
  await expect(bus.publish(placed, { n: 2 })).rejects.toThrow('requireTransaction')
})

it('warns once of an unlisted contract, and sends it only when a release lists it', async () => {
  await using test = await arrange()
  const warnings: unknown[] = []
  test.caller.on('notice', ({ message }) => warnings.push(message))
  const other = defineContract({ name: 'other', version: 1 })
  const before = await test.start({ publishes: [placed, other], fromSql: [other] })
  await test.caller.query(`select enqueue('placed', '{"n":1}') from generate_series(1, 2)`)
  await test.enqueue(`'other', '{}'`)
  await until(async () => {
    expect(await test.rowsOf('inbox_queue')).toHaveLength(2)
  })
  await before.stop()
  expect([warnings, test.seen]).toEqual([[expect.stringContaining('fromSql, found placed')], []])
  await test.start()
  await test.untilIdle()
  expect(test.numbers()).toEqual([1, 1])
})

it('keeps a request that send refuses as a dead letter with its cause, and blocks only its key', async () => {
  await using test = await arrange()
  await test.start()
  await test.enqueue(`'placed', '{"n":"one"}', ordering_key => 'k'`)
  await test.enqueue(`'placed', '{"n":9007199254740993}'`)
  await test.enqueue(`'placed', '{"n":1}', headers => '{"":"x"}'`)
  await test.enqueue(`'placed', '{"n":2}', ordering_key => 'k'`)
  await test.enqueue(`'placed', '{"n":9007199254740991,"text":"9007199254740993"}'`)
  await until(async () => {
    expect(await test.rowsOf('inbox_queue')).toHaveLength(1)
  })
  expect((await test.rowsOf('inbox_dead order by seq')).map((row) => JSON.stringify(row))).toEqual(
    [/schema.*\bn\b/, /payload\.n,.*would round/, /header names/].map((cause) =>
      expect.stringMatching(cause),
    ),
  )
  expect(test.numbers()).toEqual([Number.MAX_SAFE_INTEGER])
})

it('sends a quotient, and warns once that it is rounded', async () => {
  await using test = await arrange()
  const warnings: string[] = []
  await test.start({ logger: { ...silentLogger, warn: (text) => void warnings.push(text) } })
  for (let n = 0; n < 2; n += 1) await test.enqueue(`'placed', json_build_object('n', 10 / 3.0)`)
  await test.untilIdle()
  expect(test.numbers()).toEqual([10 / 3, 10 / 3])
  expect(warnings.filter((text) => text.includes('is rounded'))).toHaveLength(1)
})

it('raises an error that names a missing, malformed or oversized argument', async () => {
  await using test = await arrange()
  const wrong = {
    contract: ['null', `''`, `'a b'`, `'é'`, `repeat('a', 189)`],
    payload: ['null', `to_json(repeat('a', 4194303))`],
    version: ['0'],
    ordering_key: [`''`, `repeat('😀', 257)`],
    idempotency_key: [`''`, `repeat('a', 513)`],
    tenant_id: [`repeat('a', 129)`],
    correlation_id: [`''`, `repeat('a', 513)`],
    run_at: [`'infinity'`, `'-infinity'`],
    headers: [
      `'[]'`,
      `'{"a":1}'`,
      `'{"a":["b"]}'`,
      `'{"a":null}'`,
      `json_build_object('a', repeat('a', 32768))`,
    ],
    options: [
      `'{"a":1}'`,
      `'1'`,
      `'{"priority":"top"}'`,
      `'{"idempotencyMode":"strict"}'`,
      `'{"uniqueKey":""}'`,
      `'{"uniqueKey":"u"}', ordering_key => 'k'`,
    ],
  }
  for (const [name, values] of Object.entries(wrong))
    for (const value of values) {
      const given = Object.entries({ contract: `'placed'`, payload: `'{}'`, [name]: value })
      await expect(test.enqueue(given.map((pair) => pair.join(' => ')).join())).rejects.toMatchObject({
        code: '22023',
        message: expect.stringMatching(`^enqueue expected ${name}\\b.*found`),
      })
    }
  expect(await test.rowsOf('inbox_message')).toEqual([])
})

it('needs the grant, which opens no table', async () => {
  await using test = await arrange()
  const reader = await test.connect((await test.createRole(['usage on'])).url)
  for (const name of ['enqueue', 'enqueue_jsonb'])
    await expect(reader.query(`select ${name}('placed', '{}')`)).rejects.toThrow('permission denied')
  await expect(test.caller.query('select from inbox_message')).rejects.toThrow('permission denied')
})

it.each([`'k'`, 'null'])('refuses to write with the key %s while the sequence is behind', async (key) => {
  await using test = await arrange()
  await test.enqueue(`'placed', '{}'`)
  await test.sql(`select setval('inbox_sequence', max(seq), false) from inbox_message`)
  await expect(test.enqueue(`'placed', '{}', ordering_key => ${key}`)).rejects.toThrow('is behind')
})

it('does not make serializable callers conflict', async () => {
  await using test = await arrange()
  const callers = [test.caller, await test.connect()]
  const call = `select enqueue('placed', '{}', ordering_key => 'k')`
  for (const statement of [call, `begin isolation level serializable; ${call}`, 'commit'])
    for (const caller of callers) await caller.query(statement)
  expect(await test.rowsOf('inbox_queue')).toHaveLength(4)
})

it('refuses a contract that the bus does not send, and a bus that encrypts', () => {
  const options = { storage: memoryStorage(), fromSql: [placed] }
  expect(() => createBus(options)).toThrow('found placed version 1; list it in publishes or sends')
  const encryption = { keys: { k: randomBytes(32) }, currentKey: 'k', identityKey: 'k' }
  expect(() => createBus({ ...options, publishes: [placed], encryption })).toThrow('clear text')
})

it('corrects a dead request only with a valid payload in its wrapper, and then keeps the order of its key', async () => {
  await using test = await arrange()
  await test.start()
  const messageId = await test.enqueue(`'placed', '{"n":"one"}', ordering_key => 'k'`)
  await test.enqueue(`'placed', '{"n":2}', ordering_key => 'k'`)
  await until(async () => {
    expect(await test.rowsOf('inbox_dead')).toHaveLength(1)
  })
  const [{ id }] = (await test.rowsOf('inbox_message join inbox_dead using (seq)')) as [{ id: string }]
  const { url: connection } = await test.createRole(writeGrants)
  await using storage = postgresStorage({ connection, schema: 'litebus_billing' })
  const operations = createOperations({ storage, contracts: [placed] })
  const correct = (body: string) =>
    operations.act({ action: 'correct', id, body }, { actor: 'test', reason: 'typo' })
  await expect(correct('{"n":1}')).rejects.toThrow('the member payload')
  await expect(correct('{"payload":{"n":"1"}}')).rejects.toMatchObject({ code: 'PAYLOAD_INVALID' })
  await expect(correct(`{"payload":${'{"0":'.repeat(50_000)}1${'}'.repeat(50_000)}}`)).rejects.toThrow(
    'nested too deeply',
  )
  await correct('{"payload":{"n":1}}')
  await storage.inbox.requeue({ ids: [id] })
  await test.untilIdle()
  expect(test.seen).toMatchObject([{ n: 1, context: { messageId } }, { n: 2 }])
})

it('advises fromSql for an unlisted contract, and prints only commands that work', async () => {
  await using test = await arrange()
  await test.start()
  const id = await test.enqueue(`'typo', '{}'`)
  // A worker leases it for a moment, to see whether it can be forwarded.
  await until(async () => {
    const { out } = await test.cli('show', id)
    expect(out).toContain('lists typo in fromSql')
    expect(out).not.toContain('unsubscribe')
  })
})

it('replays its messages, and not their requests, to a new group', async () => {
  await using test = await arrange()
  const before = await test.start()
  await test.enqueue(`'placed', '{"n":1}'`)
  await test.untilIdle()
  await before.stop()
  await test.start({ handlers: [test.handler, { ...test.handler, group: 'search' }] })
  const cli = test.cliAs((await test.createRole(writeGrants)).url)
  for (const group of ['search', 'litebus-sql'])
    expect(await cli('replay', '--handler-group', group, '--from', '1h', '--reason', 'index')).toMatchObject({
      code: 0,
    })
  await test.untilIdle()
  expect(test.numbers()).toEqual([1, 1])
})
