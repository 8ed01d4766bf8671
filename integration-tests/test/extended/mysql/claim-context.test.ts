import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { tracePaths } from '../../../fixtures/workers/mysql-paths.ts'
import { until } from '../../../support/services/eventually.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'
import { requestContext } from '../../../support/services/request-context.ts'

const job = defineContract<null>({ name: 'job', version: 1 })

await describeMysql('a claim', (server) => {
  it('hides the context that cls-hooked keeps for a sender from the handler', async () => {
    await using database = await server.migratedDatabase()
    using request = requestContext()
    const [paths, users] = [new Set<string>(), [] as unknown[]]
    const { wrap, connection } = tracePaths((path) => void paths.add(path))
    await using bus = createBus({
      storage: wrap(
        mysqlStorage({
          connection: connection(database.url),
          leaseOnWrite: true,
          isolation: 'read committed',
        }),
      ),
      handlers: [defineHandler({ contract: job, handle: () => void users.push(request.user()) })],
      logger,
    })
    await bus.start()
    await until(async () => {
      const before = users.length
      await request.as('ann', () => bus.transaction(() => bus.send(job, null)))
      await until(() => users.length > before)
      return paths.has('claim')
    })
    expect(users).not.toContain('ann')
  })
})
