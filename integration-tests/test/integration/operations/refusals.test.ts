import { expect, it } from '@jest/globals'
import { defineWorkflow, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, reject } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations } from '@litebus/operations'
import { job, openBilling } from '../../../support/operations/installation.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const dayMs = 86_400_000
const yes = (count = 1) => ['--reason', 'test', '--confirm', String(count)]
const asOperator = ['--application', 'app']

async function open(options: Partial<BusOptions<unknown>>) {
  const billing = await openBilling(databaseKind)
  const bus = await billing.start(options)
  const operations = createOperations({ storage: billing.storage })
  const reach = (id: string, expected: object) =>
    eventually(
      async () => {
        expect((await operations.message('inbox', id))?.message).toMatchObject(expected)
      },
      { expectation: JSON.stringify(expected) },
    )
  return { ...billing, bus, operations, reach }
}

it('redrives a skipped dead letter only by its id, and names each id that selects nothing', async () => {
  let isDown = true
  const shipped: string[] = []
  await using service = await open({
    handlers: [
      defineHandler({
        contract: job,
        handle: (order) => (isDown ? reject({ code: 'DOWN' }) : void shipped.push(order)),
      }),
    ],
  })
  const { bus, cli, reach } = service
  const send = async (order: string) => (await bus.send(job, order, { orderingKey: order })).id
  const [byHand, other, listed] = [await send('by hand'), await send('other'), await send('listed')]
  for (const id of [byHand, other, listed]) await reach(id, { state: 'parked' })
  const unknown = uuidV7()
  expect(await cli('skip', byHand, unknown, ...yes())).toMatchObject({
    code: 3,
    out: '1 dead letter skipped.',
    err: expect.stringContaining(`applies to: ${unknown}\n`),
  })
  isDown = false
  const role = String(await service.storage.operations.user?.())
  for (const command of ['redrive', 'purge'])
    expect(await cli('dead-letters', command, '--application', role, '--dry-run')).toMatchObject({
      code: 0,
      err: expect.stringContaining('It would be refused: expected another user than the application'),
    })
  const redrive = (...args: string[]) => cli('redrive', ...args, ...asOperator, '--watch', '0', ...yes())
  expect(await redrive(listed, `\ufffd${other}`)).toMatchObject({
    code: 3,
    err: expect.stringContaining(`applies to: '\ufffd${other}'`),
  })
  const [cause] = (await service.operations.deadLetters.groups()).groups
  for (const filter of [
    ['--payload', '=by hand'],
    ['--key', 'by hand'],
  ])
    expect((await cli('redrive', ...filter, '--dry-run')).out).toBe('Nothing would move.')
  expect(await redrive('--cause', String(cause?.groupId), '--contract', 'job', '--all')).toMatchObject({
    code: 0,
    err: expect.stringContaining('1 dead letter that an operator has skipped'),
  })
  for (const id of [other, listed]) await reach(id, { state: 'succeeded' })
  expect(shipped.toSorted()).toEqual(['listed', 'other'])
  expect((await service.operations.auditTrail()).items[0]).toMatchObject({
    reason: 'test',
    subject: expect.stringContaining('contract "job"'),
  })
  expect((await cli('redrive', '--why', 'set-aside', '--dry-run')).out).toBe('Nothing would move.')
  expect((await redrive(byHand)).code).toBe(0)
  await reach(byHand, { state: 'succeeded' })
})

it('ends a delay only on request, also without a running handler, and shows the failures of a later success', async () => {
  await using service = await open({
    handlers: [
      defineHandler({
        contract: job,
        backoff: { initialDelayMs: dayMs, maxDelayMs: dayMs },
        handle(kind, { attempt }) {
          if (kind === 'flaky' && attempt === 1) throw new Error('the mail server is busy')
        },
      }),
    ],
  })
  const { bus, cli, reach } = service
  const [flaky, tomorrow] = [await bus.send(job, 'flaky'), await bus.send(job, 'later', { afterMs: dayMs })]
  await reach(flaky.id, { state: 'retryScheduled' })
  const runNow = (...more: string[]) => cli('run-now', '--contract', 'job', '--all', ...more, ...yes())
  expect((await runNow('--dry-run')).err).not.toContain('start early: 0')
  expect(await runNow()).toMatchObject({
    code: 0,
    err: expect.stringContaining('1 left out: they are only delayed'),
  })
  await reach(flaky.id, { state: 'succeeded' })
  expect((await cli('show', flaky.id)).out).toMatch(/attempt 1 failed with .*the mail server is busy/u)
  expect(await runNow()).toMatchObject({ code: 2, err: expect.stringContaining('--why delayed') })
  await bus.stop()
  expect((await service.operations.message('inbox', tomorrow.id))?.reason?.code).toBe('noWorker')
  expect(await runNow('--why', 'delayed')).toMatchObject({ code: 0, out: '1 message made due.' })
  await service.storage.inbox.runRetention({ retentionMs: 0 })
  expect((await cli('show', flaky.id)).out).not.toContain('the mail server is busy')
})

it('neither purges nor erases a workflow that has begun, until it has cleaned up', async () => {
  const order = defineJob<null>({ name: 'order', version: 1 })
  let balance = 0
  await using service = await open({
    handlers: [
      defineWorkflow({
        contract: order,
        onCancel: 'throw',
        async handle(_, { step, sleep }) {
          await step('charge', () => void (balance += 100))
          await sleep('stock', dayMs).finally(() =>
            step('refund', () => void (balance -= 100), { mustFinish: true }),
          )
        },
      }),
    ],
  })
  const { bus, cli, reach } = service
  const { id } = await bus.send(order, null, { tenantId: 'ada' })
  await reach(id, { state: 'awaiting', step: { name: 'stock' } })
  const erase = ['erase', '--tenant', 'ada', '--cancel-unfinished']
  for (const command of [['purge', id], erase])
    expect(await cli(...command, ...asOperator, ...yes())).toMatchObject({
      code: 2,
      err: expect.stringMatching(/cancel them first/iu),
    })
  await cli('cancel', id, ...yes())
  await reach(id, { outcome: 'cancelled' })
  expect([balance, (await cli(...erase, ...asOperator, ...yes())).code]).toEqual([0, 0])
})

it('repeats a run of a schedule only with --again', async () => {
  const payout = defineContract<object>({ name: 'payout', version: 1 })
  await using service = await open({
    handlers: [defineHandler({ contract: payout, handle: () => undefined })],
    // Half a year from now, so that no tick comes during the test.
    schedules: [
      {
        contract: payout,
        cron: `0 0 1 ${String(((new Date().getUTCMonth() + 6) % 12) + 1)} *`,
        missed: 'once',
      },
    ],
  })
  const request = (...more: string[]) => service.cli('run-schedule', 'payout', ...more, ...yes())
  await eventually(
    async () => {
      expect((await request()).code).toBe(0)
    },
    { expectation: 'the instance to report its schedule' },
  )
  expect(await request()).toMatchObject({ code: 2, err: expect.stringContaining('--again') })
  expect((await request('--again')).code).toBe(0)
})
