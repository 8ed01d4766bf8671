import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { defineContract, defineHandler, type MessageContract } from '@litebus/core'
import { z } from 'zod'
import { openBilling } from '../../../support/operations/installation.ts'
import { commandsOf, runLine } from '../../../support/operations/runbook.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const heading = 'A producer sent incompatible payloads'
const right = z.object({ id: z.string(), cents: z.int() })
const wrong = z
  .object({ id: z.string(), total: z.number() })
  .transform(({ id, total }) => ({ id, cents: Math.round(total * 100) }))

test('the runbook for incompatible payloads has each handled once, with the right amount and in order', async () => {
  await using billing = await openBilling(databaseKind)
  const cwd = billing.scope.adopt(await mkdtemp(join(tmpdir(), 'litebus-')), (path) =>
    rm(path, { recursive: true }),
  )
  const billed: string[] = []
  const deploy = (schema: MessageContract<z.output<typeof right>>['schema']) => {
    const contract = defineContract({ name: 'placed', version: 1, ...(schema && { schema }) })
    return billing.start({
      handlers: [
        defineHandler({ contract, handle: ({ id, cents }) => void billed.push(`${id} ${String(cents)}`) }),
      ],
    })
  }
  const faulty = await deploy(right)
  const orders = Array.from({ length: 15 }, (_, index) => `order-${String(index)}`)
  const received = orders.flatMap((id) => [
    { id, total: 1.5 },
    { id, cents: 200 },
  ])
  await faulty.storage.inbox.append(
    received.map((payload) => ({
      ...{ id: crypto.randomUUID(), contractName: 'placed', contractVersion: 1, orderingKey: payload.id },
      body: Buffer.from(JSON.stringify(payload)),
    })),
  )
  await faulty.drain()
  const env = { USER: 'on-call', LITEBUS_DATABASE_URL: (await billing.createLogin('write')).url }
  const [list = '', payload = '', redrive = ''] = commandsOf('docs/operations/runbooks.md', heading)

  await runLine(list, { env, cwd })
  const ids = (await readFile(join(cwd, 'invalid.txt'), 'utf8')).trim().split('\n')
  expect([ids.length, billed]).toEqual([15, []])
  const ofOne = { env: { ...env, ID: String(ids[0]) } }
  expect((await runLine(payload, ofOne)).out).toContain('"total":1.5')
  expect((await runLine('litebus show $ID --service billing', ofOne)).out).toContain(`"${heading}"`)

  await faulty.stop()
  const tolerant = await deploy(z.union([right, wrong]))
  expect(await runLine(redrive, { env, typed: '15' })).toMatchObject({ code: 0 })
  await tolerant.drain()
  expect(billed).toHaveLength(30)
  for (const id of orders)
    expect(billed.filter((one) => one.startsWith(`${id} `))).toEqual([`${id} 150`, `${id} 200`])
}, 120_000)
