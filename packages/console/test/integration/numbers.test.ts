import { expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, postpone, reject } from '@litebus/core'
import { by } from '../../../../integration-tests/support/operations/in-memory.ts'
import { operatedBus } from '../../../../integration-tests/support/operations/operated-bus.ts'
import { eventually } from '../../../../integration-tests/support/services/eventually.ts'
import { storageKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole, urlIn } from '../arrange.ts'

const ship = defineJob<string>({ name: 'ship', version: 1 })
const checkout = defineContract<string>({ name: 'checkout', version: 1 })
const dayMs = 86_400_000
const letters = '?page=messages&state=parked&contract=ship'

async function open() {
  const carrier = { isDown: true }
  const bus = await operatedBus(storageKind, {
    handlers: [
      defineHandler({
        contract: ship,
        handle(order) {
          if (order === 'later') return postpone({ afterMs: dayMs })
          return carrier.isDown ? reject({ code: 'DOWN', reason: 'no lorry' }) : undefined
        },
      }),
      defineWorkflow({
        contract: checkout,
        onCancel: 'stop',
        async handle(order, { run }) {
          await run('ship', ship, order)
        },
      }),
    ],
  })
  const ops = openConsole(bus.options)
  return {
    ...bus,
    carrier,
    ops,
    linkOf: async (url: string, label: string) =>
      urlIn(await ops.html(url), new RegExp(`href="([^"]+)"[^>]*>${label}`, 'u')),
    /** Submits the form of a plan, and returns the URL of its result. */
    confirm: async (plan: string, count: number) =>
      (await ops.post(await ops.action(plan), { reason: 'test', count: String(count) })).headers.get(
        'location',
      ) ?? '',
    async [Symbol.asyncDispose]() {
      await ops.close()
      await bus[Symbol.asyncDispose]()
    },
  }
}

it('counts no cancelled message as a dead letter, in the tab, the list or a plan', async () => {
  await using bus = await open()
  const { ops, linkOf } = bus
  for (const order of ['a', 'b']) await bus.deliver(ship, order)
  const { id } = await bus.send(ship, 'later', { afterMs: dayMs })
  await bus.operations.act({ action: 'cancel', ids: [id] }, by)
  expect(await ops.text(letters)).toContain('2 rows')
  expect(await ops.text(`${letters}&by=contract`)).toContain('ship 2')
  expect(await ops.html('?slots=counts&contract=ship')).toMatch(/count Dead letter[^>]*>\W*2\b/u)
  const { groups } = await bus.operations.deadLetters.groups()
  for (const { groupId, failure } of groups)
    expect(await ops.html(`?slots=counts&state=parked&cause=${groupId}`)).toMatch(
      failure.code === 'DOWN' ? /count Cancelled[^>]*>\W*0\b/u : /count Cancelled[^>]*>\W*1\b/u,
    )
  expect(await ops.text(await linkOf(letters, 'Redrive all'))).toContain('2 dead letters would be redriven')
  await bus.confirm(await linkOf(letters, 'Purge all'), 2)
  expect((await bus.operations.messages({ state: ['parked', 'cancelled'] })).items).toMatchObject([
    { message: { id } },
  ])
})

it('counts a parent that is redriven with its child in the plan, the result and the audit', async () => {
  await using bus = await open()
  const { ops } = bus
  await bus.deliver(ship, 'alone')
  await bus.deliver(checkout, 'order')
  await bus.runUntilIdle()
  bus.carrier.isDown = false
  const plan = await bus.linkOf(letters, 'Redrive all')
  expect(await ops.text(plan)).toContain(
    '2 dead letters would be redriven. Parents and child jobs that are redriven too: 1.',
  )
  expect(await bus.confirm(plan, 2)).toBe('')
  const result = await bus.confirm(plan, 3)
  await eventually(
    async () => {
      await bus.runUntilIdle()
      expect(await ops.text(result)).toContain(
        'Finished: 2 of 2 messages succeeded. Parents and child jobs that were redriven too: 1.',
      )
    },
    { expectation: 'the result' },
  )
  expect(await ops.text('?page=audit')).toMatch(
    /2 dead letters Parents and child jobs that were redriven too: 1\. contract \S+ship/u,
  )
})

it('counts a child that is cancelled with its parent in the plan, the result and the audit', async () => {
  await using bus = await open()
  const { id } = await bus.deliver(checkout, 'later')
  const plan = `?page=cancel&id=${id}`
  expect(await bus.ops.text(plan)).toContain(
    '1 message would be cancelled. Child jobs that are cancelled too: 1.',
  )
  expect(await bus.ops.text(await bus.confirm(plan, 2))).toContain(
    'Done: 1 message cancelled. Child jobs that are cancelled too: 1.',
  )
  expect(await bus.ops.text('?page=audit')).toMatch(/1 message cancelled.*too: 1/u)
})

it('leaves the time of success behind in other tabs, finds a correlation id, and begins a dead letter with its error', async () => {
  await using bus = await open()
  const { ops, linkOf } = bus
  const { id } = await bus.deliver(ship, 'a', { correlationId: 'order-31' })
  bus.carrier.isDown = false
  await bus.deliver(ship, 'b')
  const unfinished = await linkOf(
    '?page=messages&state=succeeded&handled-from=2020-01-01T00:00',
    'Unfinished',
  )
  expect(await ops.text(unfinished)).toContain('No message matches')
  expect((await ops.get(`${letters}&find=order-31`)).headers.get('location')).toContain(
    'correlation-id=order-31',
  )
  expect(await ops.html(`?page=message&axis=inbox&id=${id}`)).toMatch(
    /class="notice bad"><strong>[^<]*<\/strong><p class="error"><code>DOWN<\/code> no lorry/u,
  )
})
