import { createHash } from 'node:crypto'
import { expect, it } from '@jest/globals'
import { jobOf, reportProgress, sendBatch } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, failureOf, reject } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { by } from '../../../support/operations/in-memory.ts'
import { job, openInstallation, readGrants, writeGrants } from '../../../support/operations/installation.ts'
import { columnsContaining } from '../../../support/payloads/byte-search.ts'
import { secret } from '../../../support/payloads/keys.ts'
import { journalSaga, noted, opened, work } from '../../../support/sagas/journal-saga.ts'
import { until } from '../../../support/services/eventually.ts'

const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
const echo = defineJob<string, string>({ name: 'echo', version: 1 })
const credentials = { application: ['app'] }

it('the command removes a planted text from all tables', async () => {
  using broker = memoryBroker()
  await using service = await openInstallation()
  const bus = await service.start({
    transport: memoryTransport({ broker }),
    publishes: [placed],
    sagas: [journalSaga()],
    handlers: [
      defineHandler({
        contract: placed,
        group: 'mail',
        handle: (text) => reject({ code: 'BAD', reason: `no ${text}` }),
      }),
      defineHandler({ contract: failureOf(placed), handle: () => undefined }),
      defineHandler({ contract: work, handle: () => 1 }),
      defineHandler({
        contract: echo,
        backoff: { initialDelayMs: 3_600_000, maxDelayMs: 3_600_000 },
        async handle(text, context) {
          if (text !== 'later') return text
          reportProgress(context, secret)
          await until(async () => 'progress' in (await jobOf(bus, echo, context.messageId).status()))
          throw new Error(`not yet for ${secret}`)
        },
      }),
    ],
  })
  const operations = createOperations({ storage: service.storage, credentials })
  const chain = { correlationId: 'c', headers: { to: secret } }
  await bus.publish(placed, secret, chain)
  await bus.schedule(echo, secret, { ...chain, key: 'later', afterMs: 3_600_000 })
  const old = await bus.send(echo, secret, chain)
  for (const text of [secret, 'later']) await bus.send(echo, text, chain)
  await bus.send(opened, { id: '1', text: secret, does: 'sendJob' }, chain)
  await bus.send(noted, { id: '2', text: secret }, chain)
  const letter = async () => (await operations.messages({ state: 'parked' })).items[0]?.message.id
  await until(async () => (await letter()) !== undefined)
  const id = String(await letter())
  await operations.act({ action: 'correct', id, body: `"to ${secret}"` }, by)
  await bus.storage.inbox.requeue({ ids: [id] })
  await bus.drain()
  await bus.stop()
  // What the retention and a purge of schema version 3 leave.
  await service.sql(`with m as (update inbox_message set body = null, body_digest = sha256(body), metadata = null,
      trace = '{"baggage":"${secret}"}' where id = '${old.id}' returning seq)
    update inbox_done set payload_deleted = true where seq in (select seq from m);
    insert into inbox_failure select now(), 0, ended_at, gen_random_uuid(), contract_name, group_name, code, failures from inbox_failure`)

  const [reader, writer] = [await service.createRole(readGrants), await service.createRole(writeGrants)]
  const erase = async (application: string, ...flags: string[]) => {
    const command = ['erase', '--correlation-id', 'c', '--application', application, ...flags]
    const { err } = await service.cliAs(reader.url)(...command, '--dry-run')
    return service.cliAs(writer.url)(
      ...command,
      '--reason',
      'request',
      '--confirm',
      String(/remnants: (\d+)/u.exec(err)?.[1]),
    )
  }
  expect((await erase(writer.name)).err).toContain('Nothing was changed')
  expect(
    (await service.cli('erase', '--correlation-id', 'c', '--reason', 'request', '--confirm', '1')).code,
  ).toBe(2)
  expect(await columnsContaining(service.url, secret)).toEqual([
    'inbox_dead.failures',
    'inbox_done.result',
    'inbox_failure.failures',
    'inbox_message.body',
    'inbox_message.metadata',
    'inbox_message.original_body',
    'inbox_message.trace',
    'inbox_queue.failures',
    'inbox_queue.progress',
    'outbox_message.body',
    'outbox_message.metadata',
    'saga.body',
    'timer.body',
    'timer.message',
  ])
  expect(await erase('app')).toMatchObject({ code: 3, err: expect.stringContaining('--cancel-unfinished') })
  expect(await erase('app', '--cancel-unfinished')).toMatchObject({ code: 0 })
  expect(await columnsContaining(service.url, secret)).toEqual([])
  const digest = createHash('sha256').update(JSON.stringify(secret)).digest('hex')
  expect(
    (await service.sql(`select from inbox_message where encode(body_digest, 'hex') = '${digest}'`)).rowCount,
  ).toBe(0)
  expect(await service.storage.outbox.query({})).toMatchObject({ records: [{ payload: 'deleted' }] })
  expect((await service.cli('audit')).out).toContain('erase')
})

it('cancels a backlog behind a running message in batches, and lets none of it start', async () => {
  const count = process.env['LITEBUS_LONG'] === '1' ? 100_000 : 11_000
  await using service = await openInstallation()
  const gate = Promise.withResolvers<undefined>()
  const seen: string[] = []
  const bus = await service.start({
    handlers: [
      defineHandler({ contract: job, timeoutMs: 600_000, handle: (text) => (seen.push(text), gate.promise) }),
    ],
  })
  const orderingKey = 'k'
  await bus.send(job, 'running', { orderingKey })
  await until(() => seen.length > 0)
  const entries = Array.from({ length: 1000 }, () => ({ message: secret, options: { orderingKey } }))
  for (let sent = 0; sent < count; sent += entries.length) await sendBatch(bus, job, entries)
  const operations = createOperations({ storage: service.storage, credentials })
  const result = await operations.erase({ orderingKey, cancelUnfinished: true }, by)
  gate.reject(new Error(secret))
  expect(result).toEqual({ erased: { unfinishedMessages: count + 1 }, remaining: {}, isComplete: true })
  await bus.send(job, 'next', { orderingKey })
  await until(() => seen.length > 1)
  expect(seen.slice(0, 2)).toEqual(['running', 'next'])
  expect((await service.sql('select max(cardinality(message_ids)) from action')).rows).toEqual([{ max: 500 }])
}, 600_000)

it('finds the triggers of a timer that are not merged yet', async () => {
  await using service = await openInstallation()
  const bus = await service.start({ sendOnly: true })
  await bus.send(job, secret, { uniqueKey: 'k', afterMs: 3_600_000 })
  expect((await service.sql('select from timer where trigger_key is not null')).rowCount).toBe(1)
  const erasure = { orderingKey: 'k', cancelUnfinished: true }
  const operations = createOperations({ storage: service.storage, credentials })
  expect(await operations.erase(erasure, by)).toMatchObject({ followUps: { timers: 1 } })
  await operations.erase({ ...erasure, followUps: true }, by)
  expect(await columnsContaining(service.url, secret)).toEqual([])
})

it('removes the errors of earlier attempts whose message an instance of 1.7 has erased', async () => {
  await using service = await openInstallation()
  const handler = defineHandler({
    contract: echo,
    backoff: { initialDelayMs: 1 },
    handle: (_, { attempt }) => (attempt === 1 ? Promise.reject<string>(new Error(secret)) : 'done'),
  })
  const bus = await service.start({ handlers: [handler] })
  await jobOf(bus, echo, (await bus.send(echo, 'other')).id).wait({ timeoutMs: 60_000 })
  await bus.stop()
  await service.sql(`update inbox_message set body = null, metadata = null;
    update inbox_done set payload_deleted = true, result = null`)
  expect(await columnsContaining(service.url, secret)).toHaveLength(1)

  const operations = createOperations({ storage: service.storage, credentials })
  expect((await operations.erase({ tenant: 'acme' }, by)).erased).toEqual({ remnants: 1 })
  expect(await columnsContaining(service.url, secret)).toEqual([])
})
