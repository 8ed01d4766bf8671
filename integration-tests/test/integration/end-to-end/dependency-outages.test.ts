import { expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, defineJob, silentLogger as logger } from '@litebus/core'

const order = defineJob<number>({ name: 'order', version: 1 })
const mail = defineJob<number>({ name: 'mail', version: 1 })
const mailing = defineHandler({ contract: mail, handle: () => undefined })
const refused = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' })
const retries = { maxAttempts: 2, backoff: { initialDelayMs: 100, maxDelayMs: 100 } }

/** Places 40 orders with a mail each within less than five minutes, and returns how many were never charged. */
async function lostOrders(
  handlerOf: (charge: (id: number) => void) => object,
  fails: (id: number) => boolean = () => true,
): Promise<number> {
  const charged = new Set<number>()
  let isDown = true
  const handler = handlerOf((id) => {
    if (isDown && fails(id)) throw refused
    charged.add(id)
  }) as typeof mailing
  await using bus = await createTestBus({ handlers: [handler, mailing], logger })
  for (let id = 0; id < 40; id++) {
    await bus.send(order, id)
    await bus.send(mail, id)
    await bus.advance(300)
  }
  isDown = false
  await bus.advance(60_000)
  return 40 - charged.size
}

/** Its other step succeeds, and so does the job after its compensation. */
const workflowOf = (nameOf: (id: number) => string) => (charge: (id: number) => void) =>
  defineWorkflow({
    contract: order,
    ...retries,
    async handle(id, { step }) {
      await step('reserve', () => undefined)
      await step(nameOf(id), () => {
        charge(id)
      }).catch(() => step('release', () => undefined))
    },
  })
const handlerOf = (handle: (id: number) => void) => defineHandler({ contract: order, ...retries, handle })

it.each([
  ['a handler', handlerOf],
  ['a step', workflowOf(() => 'charge')],
])('the outage of %s fails ten messages, whatever else succeeds', async (_, one) => {
  expect(await lostOrders(one)).toBe(10)
})

it.each([
  ['a handler', handlerOf],
  ['a step', workflowOf(() => 'charge')],
])('the successes of %s let its own hopeless messages fail', async (_, one) => {
  expect(await lostOrders(one, (id) => id % 2 === 0)).toBe(20)
})

it('steps whose names contain an id get ten budgets, and then share one', async () => {
  expect(await lostOrders(workflowOf((id) => `charge ${String(id)}`))).toBe(20)
})

it.each([
  [{}, 20, 1],
  [{ maxAttempts: 2 }, 40, 0],
])(
  'steps that share a budget and have %j fail %i times, with %i advice',
  async (options, failures, advice) => {
    const warnings: string[] = []
    let caught = 0
    const workflow = defineWorkflow({
      contract: order,
      ...retries,
      handle: (id, { step }) =>
        step(`webhook ${String(id)}`, () => Promise.reject(refused), options).catch(() => void (caught += 1)),
    })
    await using bus = await createTestBus({
      handlers: [workflow],
      logger: { ...logger, warn: (text) => void warnings.push(text) },
    })
    for (let id = 0; id < 40; id++) await bus.send(order, id)
    await bus.advance(1000)
    expect(caught).toBe(failures)
    expect(warnings.filter((text) => text.includes('set maxAttempts on the step'))).toHaveLength(advice)
  },
)
