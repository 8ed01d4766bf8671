import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { defineWorkflow } from '../src/index.ts'
import { createTestBus } from '../src/testing.ts'

const order = defineJob<string, string>({ name: 'order', version: 1 })
const pack = defineJob<string, string>({ name: 'pack', version: 1 })
const paid = defineContract<string>({ name: 'paid', version: 1 })
const transaction = (work: (orm: object) => Promise<void>) => work({ order: {} })

it('the test bus runs the steps, children and signals of a workflow that uses the transactions of an ORM', async () => {
  const workflow = defineWorkflow({
    contract: order,
    transaction,
    async handle(id, { transactionalStep, run, receive }) {
      const saved = await transactionalStep('save', ({ attempt }) => {
        if (attempt === 1) throw new Error('conflict')
        return 'saved'
      })
      const { result } = await run('pack', pack, id)
      const payment = await receive('payment', paid, { timeoutMs: 3_600_000 })
      return [saved, result, payment.state].join()
    },
  })
  await using bus = await createTestBus<object>({
    logger,
    handlers: [workflow, defineHandler({ contract: pack, handle: () => 'packed' })],
  })
  const { id } = await bus.send(order, '7', { idempotency: { key: '7' } })
  await bus.advance(60_000)
  const address = { job: order, transaction: { order: {} } }
  expect(await bus.sendSignal(paid, 'card', { ...address, idempotencyKey: '8' })).toBe('notFound')
  expect(await bus.sendSignal(paid, 'card', { ...address, idempotencyKey: '7' })).toBe('sent')
  await bus.advance(60_000)
  expect(await bus.jobOf(order, id).status()).toMatchObject({ result: 'saved,packed,received' })
})
