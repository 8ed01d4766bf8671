import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { defineContract, defineJob } from '@litebus/core'
import { openShop } from '../../../support/operations/partitioned-shop.ts'
import { eventually } from '../../../support/services/eventually.ts'

const checkout = defineJob<null, unknown>({ name: 'checkout', version: 1 })
const paid = defineContract<string>({ name: 'paid', version: 1 })

test('the CLI shows, counts, signals and pauses workflows in all partitions', async () => {
  await using shop = await openShop()
  const stock = Promise.withResolvers<string>()
  const workflow = defineWorkflow({
    contract: checkout,
    async handle(_, { step, receive }) {
      await step('reserve', () => stock.promise)
      return receive('payment', paid, { timeoutMs: 3_600_000 })
    },
  })
  const bus = await shop.start({ handlers: [workflow], sagas: [] })
  const print = async (command: string) => {
    const { out, err } = await shop.run(`litebus ${command}`)
    return out + err
  }
  const counts = (expected: RegExp) =>
    eventually(
      async () => {
        expect(await print('messages --count-by step')).toMatch(expected)
      },
      { expectation: 'the counts' },
    )
  await bus.send(checkout, null, { tenantId: 'eu:1' })
  const { id } = await bus.send(checkout, null, { tenantId: 'us:1' })
  await counts(/reserve +2/u)
  stock.resolve('shelf 7')
  await bus.drain()
  await counts(/payment +2/u)
  expect(await print('messages --step payment')).toContain('step payment: waits for a signal until')
  expect(await print(`show ${id}`)).not.toMatch(/shelf|run-now/u)
  expect(await print(`show ${id} --values`)).toContain('value of reserve: "shelf 7"')

  const file = join(
    shop.scope.adopt(await mkdtemp(join(tmpdir(), 'litebus-')), (path) => rm(path, { recursive: true })),
    'paid.json',
  )
  await writeFile(file, '"P-1"')
  expect(
    await print(`signal ${id} --signal paid --signal-version 1 --file ${file} --reason webhook --confirm 1`),
  ).toContain('1 signal sent')
  expect(await bus.jobOf(checkout, id).wait({ timeoutMs: 30_000 })).toMatchObject({
    result: { payload: 'P-1' },
  })
  expect(await print(`show ${id}`)).toContain('signal by on-call: webhook')

  const pause = 'pause --contract checkout --reason faulty --no-wait'
  expect(await print(pause)).toContain('also stops publishing')
  expect(await print(`${pause} --publishing continue`)).toContain('handling only')
  expect(await print('doctor')).not.toContain('handling and publishing')
})

test('a signal reaches a selection in all partitions, and show tells how to replace one that does not fit', async () => {
  await using shop = await openShop()
  const workflow = defineWorkflow({
    contract: checkout,
    backoff: { initialDelayMs: 3_600_000 },
    handle: (_, { receive }) =>
      receive('payment', defineContract({ name: 'paid', version: 2 }), { timeoutMs: 3_600_000 }),
  })
  const bus = await shop.start({ handlers: [workflow], sagas: [] })
  await bus.send(checkout, null, { tenantId: 'eu:1' })
  const { id } = await bus.send(checkout, null, { tenantId: 'us:1' })
  await bus.drain()
  await shop.run('echo 1 > paid.json')
  const signal = (version: number) =>
    shop.run(
      `litebus signal --contract checkout --signal paid --signal-version ${String(version)} --file "$PWD/paid.json" --all --reason webhook --confirm 2`,
    )
  expect((await signal(1)).out).toContain('2 signals sent')
  await bus.drain()
  expect((await shop.run(`litebus show ${id}`)).out).toContain(
    `litebus rerun ${id} --from-step payment --renew payment --send-nothing`,
  )
  await shop.run(
    'litebus rerun --contract checkout --state dead-letter --from-step payment --alone --renew payment --all --reason unfit --confirm 2',
  )
  await bus.drain()
  expect((await signal(2)).out).toContain('2 signals sent')
  expect(await bus.jobOf(checkout, id).wait({ timeoutMs: 30_000 })).toMatchObject({ result: { payload: 1 } })
})
