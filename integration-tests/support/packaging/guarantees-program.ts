/**
 * A service that relies on what its packages do together, and writes its effects to the table `effect`. It uses only the
 * API of version 1.0. The packages in its arguments are loaded with `require`.
 */
export const guaranteesProgram = `
import { createRequire } from 'node:module'
import { setTimeout } from 'node:timers/promises'
import pg from 'pg'

const load = (name) => (process.argv.includes(name) ? createRequire(import.meta.url)(name) : import(name))
const { createBus } = await load('@litebus/bus')
const core = await load('@litebus/core')
const { postgresStorage } = await load('@litebus/storage-postgres')
const { postgresTransport } = await load('@litebus/transport-postgres')

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
const record = (client, kind, value) => client.query('insert into effect (kind, value) values ($1, $2)', [kind, value])
const nested = (work) => bus.transaction(work, { independent: false })
const rolledBack = (work) => nested(async (client) => { await work(client); throw new RangeError() }).catch((error) => {
  if (!(error instanceof RangeError)) throw error
})
const [refund, order, charge, mail] = ['refund', 'order', 'charge', 'mail'].map((name) => core.defineContract({ name, version: 1 }))
const moved = core.defineContract({ name: 'moved', version: 1, stream: 'shop' })
const transactional = (contract, handle) => core.defineHandler({ contract, transactional: true, handle })

const bus = createBus({
  service: 'shop',
  storage: postgresStorage({ pool }),
  transport: postgresTransport({ pool }),
  publishes: [moved],
  worker: { backoff: { initialDelayMs: 10 } },
  handlers: [
    transactional(refund, async (_, { attempt }) => {
      await nested((client) => record(client, 'refund', 'attempt ' + attempt))
      await rolledBack((client) => record(client, 'refund', 'savepoint'))
      if (attempt < 3) throw new Error('the bank is down')
    }),
    core.defineHandler({
      contract: order,
      async handle(_, context) {
        const send = (transaction) => context.send(charge, 'follow-up', { transaction })
        if (context.attempt === 1) await rolledBack(send)
        await nested(send)
        if (context.attempt === 1) throw new Error('the process failed after its commit')
        await record(pool, 'order', 'done')
      },
    }),
    transactional(charge, async (text, { transaction }) => void (await record(transaction, text, 'charged'))),
    transactional(mail, async (text, { transaction }) => void (await record(transaction, 'mail', text))),
    transactional(moved, async (place, { transaction, attempt }) => {
      await record(transaction, 'moved', place)
      if (place === 'a' && attempt === 1) throw new Error('later events have to wait')
    }),
  ],
})

await bus.prepare()
await bus.storage.control.record({ group: 'contract:mail', state: 'paused', actor: 'on-call', reason: 'a flood' })
await bus.start()
await bus.send(mail, 'sent')
await bus.send(refund, 750)
await bus.send(order, 1)
await rolledBack(() => bus.send(charge, 'cancelled'))
for (const place of 'abc') await bus.publish(moved, place, { orderingKey: 'parcel' })
const messageId = crypto.randomUUID()
for (let count = 0; count < 2; count++) await bus.send(charge, 'repeated', { messageId })

for (const fail of [
  () => bus.send(charge, 'conflicting', { messageId }),
  () => bus.transaction(async () => {}, { misspelt: true }),
  async () => postgresTransport({ misspelt: true }),
]) {
  const error = await fail().catch((thrown) => thrown)
  const classes = ['IdempotencyConflictError', 'ArgumentError', 'OptionsError'].filter((name) => error instanceof core[name])
  await record(pool, 'errors', classes.join())
}

while ((await pool.query("select distinct value from effect where value in ('attempt 3', 'done', 'c')")).rowCount < 3) await setTimeout(50)
await bus.drain()
// Without a stop, the instance stays listed for doctor.
process.exit()
`

/** The values of each kind in `effect`, in their order. The paused `mail` has none. */
export const guaranteedEffects = {
  refund: ['attempt 3'],
  order: ['done'],
  'follow-up': ['charged'],
  repeated: ['charged'],
  moved: ['a', 'b', 'c'],
  errors: ['IdempotencyConflictError', 'ArgumentError', 'OptionsError'],
}
