import { expect, it } from '@jest/globals'
import { defineWorkflow, isStepError, sendSignal } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, retry, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { testedLibraries } from '../../../support/libraries/tested-libraries.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const note = defineContract<number>({ name: 'note', version: 1 })
const placed = defineJob<{ readonly id: string }>({ name: 'order-placed', version: 1 })

it.each(testedLibraries.map(({ name, open }) => [name, open] as const))(
  '%s commits the writes, sends, signals and value of a step together',
  async (_name, open) => {
    await using own = new AsyncDisposableStack()
    const { url } = own.use(await server.migratedDatabase())
    const pool = own.adopt(new pg.Pool({ connectionString: url }), (one) => one.end())
    await pool.query('create table orders (id text primary key)')
    const {
      storage: wrap,
      transaction,
      insert,
    } = own.adopt(await open(url), async (one) => {
      await one.close()
    })
    const wrapped = wrap(postgresStorage({ connection: url }))
    const echo = defineJob<string, string>({ name: 'echo', version: 1 })
    const handled: string[] = []
    const handler = defineWorkflow({
      contract: placed,
      storage: wrapped,
      ...(wrapped.lendsTransactions === false && { transaction }),
      async handle(_, { transactionalStep, run, receive, messageId }) {
        const id = await transactionalStep('order', async (step) => {
          const { attempt } = step
          await sendSignal(step, note, attempt, { job: placed, id: messageId })
          await insert(step.transaction, String(attempt))
          await step.send(echo, `sent ${String(attempt)}`)
          if (attempt === 1) throw new Error('undone')
          return attempt === 2 ? retry({ code: 'AGAIN' }) : String(attempt)
        })
        const taken = await transactionalStep(
          'twice',
          async (step) => {
            await insert(step.transaction, id)
          },
          { maxAttempts: 1 },
        ).catch((error: unknown) => ['23505', 'P2002', 'P2010'].some((code) => isStepError(error, code)))
        const signal = await receive('note', note, { timeoutMs: 0 })
        handled.push(
          (await run('child', echo, `child ${id}`)).state,
          `taken: ${JSON.stringify(taken)}`,
          JSON.stringify(signal),
        )
      },
    })
    const echoing = defineHandler({ contract: echo, handle: (text) => String(handled.push(text)) })
    const bus = own.use(
      await createTestBus<never>({ storage: wrapped, handlers: [handler, echoing], logger: silentLogger }),
    )
    await bus.deliver(placed, { id: '' })
    await bus.advance(60_000)
    expect(handled.sort()).toEqual([
      'child 3',
      'sent 3',
      'succeeded',
      'taken: true',
      '{"state":"received","payload":3}',
    ])
    expect((await pool.query('select id from orders')).rows).toEqual([{ id: '3' }])
  },
)

it.each(testedLibraries.filter(({ name }) => ['Drizzle on pg', 'Kysely', 'Knex'].includes(name)))(
  'a step of $name that loses its connection is not compensated, although the rollback fails',
  async ({ open }) => {
    await using own = new AsyncDisposableStack()
    const { url } = own.use(await server.migratedDatabase())
    const pool = own.adopt(new pg.Pool({ connectionString: url }), (one) => one.end())
    await pool.query(`create table orders (id text check (case when id = '1'
      then pg_terminate_backend(pg_backend_pid()) and pg_sleep(10)::text = '' else true end))`)
    const library = own.adopt(await open(url), async (one) => {
      await one.close()
    })
    const storage = library.storage(postgresStorage({ connection: url }))
    const handler = defineWorkflow({
      contract: placed,
      storage,
      handle: (_, { transactionalStep, attempt }) =>
        transactionalStep(
          'order',
          async ({ transaction }) => {
            await library.insert(transaction, String(attempt))
          },
          { maxAttempts: 1 },
        ).catch(() => undefined),
    })
    const bus = own.use(await createTestBus<never>({ storage, handlers: [handler], logger: silentLogger }))
    await bus.deliver(placed, { id: '' })
    await bus.advance(60_000)
    expect((await pool.query('select id from orders')).rows).toEqual([{ id: '2' }])
  },
)
