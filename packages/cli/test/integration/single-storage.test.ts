import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { withModule } from '../transport-module.ts'

const run = (storage: unknown, ...args: string[]) => withModule(storage, args, 'storage')
const aMessage = () => ({
  id: uuidV7(),
  contractName: 'order.placed',
  contractVersion: 1,
  body: Buffer.from('1'),
})

it.each([['status'], ['messages'], ['dead-letters', 'list'], ['doctor']])(
  'runs %s on a storage that is not PostgreSQL, and closes it',
  async (...command) => {
    const storage = memoryStorage()
    let closed = 0
    const exported = { ...storage, [Symbol.asyncDispose]: () => Promise.resolve(void (closed += 1)) }
    const { code, out, err } = await run(exported, ...command, '--json')
    expect({ code, err }).toMatchObject({ code: 0 })
    expect(() => JSON.parse(out || '[]') as unknown).not.toThrow()
    expect(closed).toBe(1)
  },
)

it('reads the messages of a storage whose members are inherited, as those of a class are', async () => {
  const [storage, message] = [memoryStorage(), aMessage()]
  await storage.inbox.append([message])
  expect((await run(Object.create(storage), 'messages')).out).toContain(message.id)
})

it('migrates a schema that has only migrate, and cannot print its SQL', async () => {
  let migrated = 0
  const storage = { ...memoryStorage(), schema: { migrate: () => Promise.resolve((migrated += 1)) } }
  expect(await run(storage, 'migrate', '--sql')).toMatchObject({
    code: 2,
    err: expect.stringContaining('--sql'),
  })
  expect(migrated).toBe(0)
  expect(await run(storage, 'migrate')).toMatchObject({ code: 0, out: 'The schema is up to date.' })
  expect(migrated).toBe(1)
})

it.each([
  [{}, ['status'], 'to export a storage'],
  [null, ['status'], 'to export a storage'],
  [memoryStorage(), ['status', '--partition', 'eu'], 'a partitioned storage for --partition'],
  [memoryStorage(), ['partitions', 'remove', 'eu', '--reason', 'empty'], 'expected a partitioned storage'],
  [memoryStorage(), ['migrate'], 'a storage with schema.migrate'],
  [{ ...memoryStorage(), operations: undefined }, ['status'], 'operations'],
])('says what the module lacks (%#)', async (storage, args, text) => {
  const { code, err } = await run(storage, ...args)
  expect(err).toContain(text)
  expect(code).not.toBe(0)
})

await describeWithServices('a single PostgreSQL storage in a module', ['postgres'], ({ postgres }) => {
  it('migrates and reads the tables of the named service', async () => {
    await using database = await postgres.createDatabase()
    const open = () => postgresStorage({ connection: database.url, listen: false })
    expect((await run(open(), 'migrate', '--service', 'shop')).out).toContain('from version 0')
    await using storage = open()
    await using shop = storage.forService({
      service: 'shop',
      sources: [],
      handles: [],
      sends: [],
      hasHandlers: true,
    })
    await shop.claim.locate()
    const message = aMessage()
    await shop.inbox.append([message])
    expect((await run(open(), 'messages', '--service', 'shop')).out).toContain(message.id)
  })
})
