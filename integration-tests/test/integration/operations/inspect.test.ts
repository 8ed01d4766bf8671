import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, reject } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations } from '@litebus/operations'
import { job, openBilling, openInstallation } from '../../../support/operations/installation.ts'
import { until } from '../../../support/services/eventually.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const followUp = defineContract<string>({ name: 'follow-up', version: 1 })
const approval = () => ({
  approver: 'on-call',
  reason: 'fixed',
  scope: ['inbox'],
  expiresAt: new Date(Date.now() + 600_000),
})
const stored = (more = {}) => ({
  id: uuidV7(),
  contractName: 'job',
  contractVersion: 1,
  body: Buffer.from('"a"'),
  ...more,
})

it('leads a reader from an order to the dead letter that blocks it, and shows the redrive afterwards', async () => {
  await using billing = await openBilling(databaseKind)
  const application = await billing.createLogin('write')
  const cli = billing.cliAs((await billing.createLogin('read')).url)
  let isFixed = false
  const handlers = [
    defineHandler({
      contract: job,
      async handle(text, context) {
        if (!isFixed) return reject({ code: 'NO_STOCK' })
        await context.send(followUp, text)
        return undefined
      },
    }),
    defineHandler({ contract: followUp, handle: () => undefined }),
  ]
  const bus = await billing.start({ handlers, migrate: false }, application.url)
  const options = { orderingKey: 'order-123', tenantId: 'a\u001b[2J\u202eb' }
  const [first, second] = [await bus.send(job, 'card 4111', options), await bus.send(job, 'next', options)]
  await bus.drain()

  expect((await cli('find', ' order-123 ')).out).toMatch(
    new RegExp(`${second.id} .* waiting\n${first.id} .* dead letter +NO_STOCK`),
  )
  expect((await cli('blocked-keys')).out).toMatch(new RegExp(`order-123 +a b +inbox +1 .* ${first.id}`))
  expect((await cli('show', second.id.toUpperCase())).out).toMatch(
    new RegExp(`blocks its ordering key.*\nwaits for +${first.id}\n.*\ntenant +a b`),
  )
  expect((await cli('show', first.id, '--json')).out).not.toContain('card')
  for (const command of [
    'status',
    'workers',
    'timers',
    'schedules',
    'dead-letters groups',
    'dead-letters list',
  ])
    expect([command, (await cli(...command.split(' '))).code]).toEqual([command, 0])
  expect((await cli('pause', '--all', '--reason', 'x')).code).toBe(1)

  isFixed = true
  const { deadLetters } = createOperations({ storage: billing.storage })
  const plan = await deadLetters.plan()
  await expect(
    createOperations({ storage: bus.storage }).deadLetters.execute(plan, { approval: approval() }),
  ).rejects.toThrow(`found the application's role ${application.name}`)
  await deadLetters.execute(plan, { approval: approval() })
  await until(async () => (await bus.drain()).unhandled === 0)
  expect((await cli('show', first.id)).out).toMatch(
    /redrive by on-call: fixed\n.*succeeded\n\nIt caused:\n.*\n.*follow-up/,
  )
  expect((await cli('audit')).out).toMatch(new RegExp(`redrive +${plan.redriveId} +1 +on-call +fixed`))
  expect(await cli('blocked-keys')).toEqual({ code: 0, out: '', err: 'No ordering key is blocked.' })
})

it('says that a list is cut off, and continues it across inbox and outbox', async () => {
  await using billing = await openBilling(databaseKind)
  const ids = []
  for (const axis of ['inbox', 'outbox', 'outbox', 'inbox', 'inbox'] as const) {
    const message = stored({ correlationId: 'cart-7' })
    await billing.storage[axis].append([message])
    ids.push(message.id)
  }
  const first = await billing.cli('find', 'cart-7', '--limit', '3')
  const rest = await billing.cli(
    'find',
    'cart-7',
    '--limit',
    '2',
    '--after',
    /--after (\S+)/.exec(first.err)?.[1] ?? '',
  )
  expect(`${first.out}\n${rest.out}`.match(/^[\da-f-]{36}/gm)?.sort()).toEqual(ids.sort())
  expect(rest.err).not.toContain('There are more')
})

it('lists timers and schedules', async () => {
  await using billing = await openBilling(databaseKind)
  const bus = await billing.start({
    schedules: [{ contract: job, cron: '0 3 1 1 *', missed: 'once', message: () => 'tick' }],
  })
  await bus.schedule(job, 'later', { key: 'order-123', at: new Date('2090-01-01') })
  await bus.drain()
  expect((await billing.cli('timers', 'order-123')).out).toMatch(/2090-01-01T00:00:00Z +job +order-123/)
  expect((await billing.cli('schedules')).out).toMatch(/job +0 3 1 1 \*.*-01-01T03:00:00Z/)
})

it('reconstructs backlog, age and throughput from the stored rows', async () => {
  await using billing = await openInstallation()
  await billing.storage.inbox.append([stored(), stored(), stored()])
  // Stored 75, 45 and 15 minutes ago, and a half. The first succeeded after 50 minutes.
  await billing.sql(`update inbox_message set created_at = now() - (105.5 - 30 * seq) * interval '1 minute';
    delete from inbox_queue where seq = 1; insert into inbox_done values (1, now() - interval '25.5 minutes')`)
  const points = await createOperations({ storage: billing.storage }).activity('inbox')
  const minutesAgo = [59, 46, 45, 26, 25, 15, 0].flatMap((minutes) => points[59 - minutes] ?? [])
  expect(
    minutesAgo.map(({ backlog, succeeded, oldestAgeMs }) => [
      backlog,
      succeeded,
      Math.floor(oldestAgeMs / 60_000),
    ]),
  ).toEqual([
    [1, 0, 16],
    [1, 0, 29],
    [2, 0, 30],
    [2, 0, 49],
    [1, 1, 20],
    [2, 0, 30],
    [2, 0, 45],
  ])
})
