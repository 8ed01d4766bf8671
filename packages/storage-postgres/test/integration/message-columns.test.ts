import { afterAll, expect, it } from '@jest/globals'
import pg from 'pg'
import { fc } from '../../../../integration-tests/support/random/fast-check.ts'
import { encodeMetadata } from '../../src/sql/stored-message.ts'
import { hasField, hasId, hasSagaKey } from '../../src/schema/current/message-columns.ts'
import { databaseUrl } from '../postgres-fixture.ts'

const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
afterAll(() => pool.end())

const fields = ['rerunId', 'topic', 'correlationId', 'sourceId', 'sourceKey', 'replayId'] as const
const text = fc.string({
  unit: fc.constantFrom('\\', '"', '{', '}', ':', ',', '~', '\0', '\n', '"headers":{', '"replayId":', 'true'),
  maxLength: 4,
})
const value = fc.oneof(fc.constant('7'), text)
const name = fc.tuple(fc.constantFrom('', '', '"'), fc.constantFrom(...fields, 'hasSagaKey', 'headers'))

it('tells the fields of a message from headers with their names', async () => {
  await fc.assert(
    fc.property(
      fc.dictionary(fc.constantFrom(...fields), value),
      fc.dictionary(
        fc.oneof(
          text,
          name.map((parts) => parts.join('')),
        ),
        value,
      ),
      async (own, headers) => {
        const values = [encodeMetadata({ ...own, headers })]
        const bind = (one: string | null): string => `$${String(values.push(one))}::text`
        const tests = [
          ...fields.map((field) => hasField('m', field)),
          hasId('m', 'sourceId', '7', bind),
          hasId('m', 'correlationId', '7', bind),
          hasSagaKey('m'),
        ]
        const { rows } = await pool.query(
          `select array[${tests.join()}] as found from (select $1::text as metadata, null as source_id, null as correlation_id) m`,
          values,
        )
        const found = [
          ...fields.map((field) => field in own),
          own['sourceId'] === '7',
          own['correlationId'] === '7',
          false,
        ]
        expect(rows).toEqual([{ found }])
      },
    ),
    { numRuns: 300 },
  )
})
