import { expect } from '@jest/globals'
import { type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, type HandlerContext } from '@litebus/core'
import pg from 'pg'
import { z } from 'zod'
import { openInstallation } from './installation.ts'
import { eventually } from '../services/index.ts'

const schema = z.object({ n: z.number(), text: z.string().optional() })
export const placed = defineContract({ name: 'placed', version: 1, stream: 'orders', schema })
export const until = (check: () => unknown) =>
  eventually(() => Promise.resolve().then(check), {
    expectation: 'the requests to be handled',
    timeoutMs: 40_000,
  })

/** A service, and a session of a role that may only execute `enqueue`. */
export async function arrange() {
  const installation = await openInstallation()
  const role = await installation.createRole(['usage on'])
  await installation.sql(`grant execute on function enqueue to ${role.name}`)
  const connect = async (url = role.url) => {
    const client = installation.scope.adopt(new pg.Client(url), (open) => open.end())
    await client.connect()
    await client.query('set search_path = litebus_billing')
    return client
  }
  const caller = await connect()
  const seen: { n: number; context: HandlerContext }[] = []
  const handler = defineHandler({
    contract: placed,
    handle: (order, context) => void seen.push({ ...order, context }),
  })
  const rowsOf = async (table: string) => (await installation.sql(`select * from ${table}`)).rows as unknown[]
  return {
    ...installation,
    connect,
    caller,
    seen,
    handler,
    rowsOf,
    numbers: () => seen.map(({ n }) => n),
    start: (options?: Partial<BusOptions<unknown>>) =>
      installation.start({ publishes: [placed], fromSql: [placed], handlers: [handler], ...options }),
    enqueue: async (list: string, values: unknown[] = []) =>
      (await caller.query<{ id: string }>(`select enqueue(${list}) as id`, values)).rows[0]?.id ?? '',
    untilIdle: () =>
      until(async () => {
        // A diff of all rows at each poll would starve the workers of this process.
        expect(await rowsOf('inbox_queue limit 1')).toEqual([])
      }),
  }
}
