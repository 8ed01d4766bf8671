import { expect, it } from '@jest/globals'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl } from '../postgres-fixture.ts'

it('ends a wait for a connection when the pool ends', async () => {
  const storage = postgresStorage({ connection: { connectionString: databaseUrl(), max: 1 }, listen: false })
  await storage.schema.version()
  const waits = Promise.allSettled([1, 2, 3].map(() => storage.schema.version()))
  await storage.close()
  expect((await waits).at(-1)).toMatchObject({
    reason: { message: expect.stringContaining('the pool was closed') },
  })
})
