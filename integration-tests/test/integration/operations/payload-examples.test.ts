import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { createConsole } from '@litebus/console'
import { defineContract, defineHandler, silentLogger as logger, type MessageContract } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { z } from 'zod'

const tree = z.object({
  name: z.string(),
  get children() {
    return z.array(tree)
  },
})
const refund = z.object({
  id: z.uuid(),
  at: z.iso.datetime(),
  cents: z.int().min(50),
  currency: z.enum(['EUR', 'USD']),
  note: z.string().nullable(),
  lines: z.array(z.object({ isTaxed: z.boolean() })),
})

function busFor(contract: MessageContract<unknown>) {
  const handlers = [defineHandler({ contract, handle: () => undefined })]
  return createBus({ storage: memoryStorage(), handlers, logger })
}

test.each([refund, tree, z.string()])('the example of a payload passes its schema (%#)', async (schema) => {
  await using bus = busFor(defineContract<unknown>({ name: 'refund', version: 2, schema }))
  await bus.start()
  const [{ examples = [] } = {}] = await createOperations({
    storage: bus.storage,
    bus,
    logger,
  }).sendableContracts()
  expect(
    examples.map(({ version, payload }) => [version, schema.safeParse(JSON.parse(payload)).error]),
  ).toEqual([[2, undefined]])
})

test('the form of a new job has an example only if the console knows the schema', async () => {
  const contract = defineContract<unknown>({ name: 'refund', version: 1, schema: refund })
  await using bus = busFor(contract)
  await bus.start()
  const hasExample = async (code: object) => {
    await using ops = createConsole({
      ...{
        storage: bus.storage,
        allowSend: true,
        principal: 'operator',
        credentials: { application: ['shop'] },
      },
      authorize: () => ({ actor: 'on-call', permissions: ['view', 'act'] }),
      ...code,
    })
    const response = await ops.fetch(new Request('http://app.test/?page=send&contract=refund'))
    return [response.status, (await response.text()).includes('isTaxed')]
  }
  expect(await Promise.all([{ bus }, { contracts: [contract] }, {}].map(hasExample))).toEqual([
    [200, true],
    [200, true],
    [200, false],
  ])
})
