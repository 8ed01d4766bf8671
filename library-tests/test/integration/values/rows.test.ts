import { afterAll, beforeAll, expect, it } from '@jest/globals'
import pg from 'pg'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { passwordHash, rowCases, tables } from '../../../support/values/orm-rows.ts'

await describeWithServices('a workflow', ['postgres'], ({ postgres }) => {
  const scope = new AsyncDisposableStack()
  let url = ''

  beforeAll(async () => {
    url = scope.use(await postgres.createDatabase()).url
    const client = new pg.Client(url)
    await client.connect()
    await client.query(tables).finally(() => client.end())
  })
  afterAll(() => scope.disposeAsync())

  it.each(rowCases(() => url, scope))(
    'reads the result of %s, and no hidden column is stored',
    async (_, run) => {
      const { found, expected, stored } = await run()
      expect(found).toEqual(expected)
      expect(stored).not.toContain(passwordHash)
    },
  )
})
