import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { describeMysql } from '../../../../integration-tests/support/services/mysql/describe-mysql.ts'
import { mysqlStorage } from '../../src/index.ts'

const message = { idIsNew: true, contractName: 'c', contractVersion: 1, body: Buffer.from('1') }
const terms = { owner: 'w', limit: 1, leaseMs: 600_000, maxAttempts: 5 }

await describeMysql('a job that was woken', (server) => {
  it('is leased by the next call of its group, although the calls of other groups see the wake-up too', async () => {
    await using database = await server.migratedDatabase('litebus_')
    await using storage = mysqlStorage({ connection: database.url, isolation: 'read committed' })
    const { inbox } = storage
    for (let round = 0; round < 20; round++) {
      const id = uuidV7()
      await inbox.append([{ ...message, id }])
      const leases = (await inbox.lease(terms)).envelopes.map(({ lease }) => lease)
      await inbox.release(leases, { delayMs: 3_600_000 })
      expect((await inbox.lease(terms)).envelopes).toEqual([])
      await inbox.steps.workflows.wake(id)

      const others = ['mail', 'reports'].map((group) => inbox.lease({ ...terms, group }))
      const [own] = await Promise.all([inbox.lease(terms), ...others])

      expect(own.envelopes.map(({ message }) => message.id)).toEqual([id])
    }
  })
})
