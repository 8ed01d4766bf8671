import { afterAll, beforeAll, expect, it } from '@jest/globals'
import pg from 'pg'
import { silentLogger, systemClock } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createDatabase } from '../../src/database/database.ts'
import { postgresStorage } from '../../src/index.ts'
import { namesOf } from '../../src/sql/names.ts'
import { Sleeper } from '../../src/signal/sleepers.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const schema = freshSchema()
const names = namesOf(schema, '')
const role = `litebus_sleeper_${schema.slice(-12)}`
const storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })
const listener = new pg.Client({ connectionString: databaseUrl() })
const workers = new pg.Pool({ connectionString: databaseUrl(), user: role, max: 2 })

beforeAll(async () => {
  await storage.schema.migrate()
  await listener.connect()
  await listener.query(`create role ${role} login; grant usage on schema "${schema}" to ${role};
    grant select, insert, update, delete on all tables in schema "${schema}" to ${role};
    grant usage, select on all sequences in schema "${schema}" to ${role}; listen "${names.channel}"`)
})

afterAll(async () => {
  await workers.end()
  await storage.close()
  await dropSchema(schema)
  await listener.query(`drop role ${role}`)
  await listener.end()
})

/** A process with a runtime role that polls for one contract. */
function sleeperFor(contract: string, group = 'default'): Sleeper {
  const database = createDatabase({
    pool: workers,
    clock: systemClock,
    connectTimeoutMs: 30_000,
    statementTimeoutMs: 30_000,
    logger: silentLogger,
  })
  const sleeper = new Sleeper({ database, names, axis: 'inbox', id: contract, group, monotonic: () => 0 })
  sleeper.addFilter({ contracts: [contract] })
  return sleeper
}

/** How many notifications there are for one message alone and one batch of each contract. */
async function notificationsFor(...contracts: readonly string[]): Promise<number> {
  let count = 0
  const onNotification = (): void => {
    count += 1
  }
  listener.on('notification', onNotification)
  const message = (contractName: string) =>
    ({ id: uuidV7(), idIsNew: true, contractName, contractVersion: 1, body: Buffer.from('{}') }) as const
  for (const contract of contracts) {
    await storage.inbox.append([message(contract)])
    await storage.inbox.append([message(contract), message(contract)])
  }
  // The server sends pending notifications before the query's response.
  await listener.query('select 1')
  listener.off('notification', onNotification)
  return count
}

it('notifies idle processes only of the messages that they poll for', async () => {
  const one = sleeperFor('one')
  const other = sleeperFor('other')
  expect(await notificationsFor('one', 'other')).toBe(0)
  await Promise.all([one.sleep(), other.sleep()])
  expect(await notificationsFor('one', 'other')).toBe(4)
  expect(await notificationsFor('third', 'fourth')).toBe(0)
  one.wake()
  await one.close()
  expect(await notificationsFor('one')).toBe(0)
  expect(await notificationsFor('other')).toBe(2)
  await other.close()
  expect(await notificationsFor('other')).toBe(0)
})

it('notifies an idle group only of its own messages', async () => {
  const sleeper = sleeperFor('one', 'mail')
  await sleeper.sleep()
  expect(await notificationsFor('one')).toBe(0)
  const payloads: unknown[] = []
  listener.on('notification', ({ payload }) => payloads.push(payload))
  for (const groups of [['audit'], ['mail'], ['audit', 'mail', 'default']]) {
    await storage.inbox.append(
      groups.map((group) => ({
        id: uuidV7(),
        contractName: 'one',
        contractVersion: 1,
        body: Buffer.from('{}'),
        group,
      })),
    )
  }
  await listener.query('select 1')
  expect(payloads).toEqual([expect.stringMatching(/^inbox:mail:\d+$/u), 'inbox:mail'])
  await sleeper.close()
})
