import { Parser } from '@asyncapi/parser'
import { expect, it } from '@jest/globals'
import { asyncApiOf } from '@litebus/bus'
import { defineJob } from '@litebus/core'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { z } from 'zod'
import { createBilling } from '../../../../examples/quickstart/src/console-billing.ts'
import { contracts, documentOf, handlerOf } from '../../../support/contracts/check-documents.ts'
import { onSources } from '../../../support/processes/on-sources.ts'
import { root } from '../../../support/readmes/pages.ts'
import { runCommand } from '../../../support/services/run-command.ts'

/** A socket folder that does not exist. */
const DATABASE_URL = 'postgres://localhost/none?host=/nonexistent'
const parser = new Parser()

async function expectValid(given: object): Promise<void> {
  const { document, diagnostics } = await parser.parse(JSON.stringify(given))
  // Errors are 0, and warnings 1.
  expect(diagnostics.filter(({ severity }: { severity: number }) => severity < 2)).toEqual([])
  expect(document?.operations().length).toBeGreaterThan(0)
}

it('describes the examples without a database, for the official parser and without a conflict', async () => {
  const documents = await Promise.all(
    ['orders', 'billing', 'checkout'].map(async (name) => {
      const args = [...onSources, `examples/orders-and-billing/src/${name}/main.ts`, '--asyncapi']
      return JSON.parse(
        await runCommand(process.execPath, args, { cwd: root, env: { DATABASE_URL } }),
      ) as object
    }),
  )
  await using demo = createBilling(DATABASE_URL, memoryTransport({ broker: memoryBroker() }), new Set())
  for (const document of [...documents, asyncApiOf(demo)]) await expectValid(document)
  expect(await contracts(...documents)).toMatchObject({ code: 0 })
})

it('keeps references, tuples and odd names valid', async () => {
  const tree: z.ZodType = z.object({
    at: z.tuple([z.string().meta({ id: 'Place' })]),
    children: z.array(z.lazy(() => tree)),
  })
  const job = defineJob({ name: 'a/b~{c}#%$&"', version: 1, schema: tree, result: z.object({ tree }) })
  const document = documentOf('billing', { handlers: [handlerOf(job)] })
  await expectValid(document)
  expect(await contracts(document, '--strict', '--previous', document)).toMatchObject({ code: 0 })
})
