import { afterAll, expect, it } from '@jest/globals'
import pg from 'pg'
import { fc } from '../../../../integration-tests/support/random/fast-check.ts'
import { databaseUrl, migratedSchema } from '../postgres-fixture.ts'

const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
afterAll(() => pool.end())

async function membersOf(text: string): Promise<unknown> {
  const { rows } = await pool.query<{ members: unknown }>(
    `select ${migratedSchema}.inbox_json_members($1) as members`,
    [text],
  )
  return rows[0]?.members
}

it('returns the members of metadata unchanged, whatever their escapes', async () => {
  const text = fc.string({ unit: fc.constantFrom('\\', 'u', '005c', '0000', '\0', '\ud800', '"', '}', '😀') })
  await fc.assert(
    fc.property(text, text, async (topic, name) => {
      const headers = { [name]: topic, topic: name }
      expect(await membersOf(JSON.stringify({ topic, headers }))).toEqual({
        topic: JSON.stringify(topic),
        headers: JSON.stringify(headers),
      })
    }),
  )
})

it('returns null for anything but an object', async () => {
  for (const text of ['', '{"a":', '[1]', '7', '{"a":'.repeat(100_000)])
    expect(await membersOf(text)).toBeNull()
})
