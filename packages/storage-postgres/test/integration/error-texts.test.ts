import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { normalizeError, statusCodePattern } from '@litebus/core/internal'
import pg from 'pg'
import { fc } from '../../../../integration-tests/support/random/fast-check.ts'
import { normalized, roughlyMasked } from '../../src/admin/error-text-sql.ts'
import { databaseUrl } from '../postgres-fixture.ts'

describe('error texts in SQL', () => {
  const client = new pg.Client({ connectionString: databaseUrl() })
  beforeAll(() => client.connect())
  afterAll(() => client.end())

  const given = '($1::text collate "C")'
  const evaluate = async (expression: string, text: string) =>
    (await client.query<{ text: string }>(`select ${expression} as text`, [text])).rows[0]?.text

  it('are normalized as in JavaScript, with or without the rough mask', async () => {
    const keywords = [...statusCodePattern.matchAll(/[a-z]{2,}/g)].flatMap(([word]) => [
      word,
      word.toUpperCase(),
    ])
    const phrase = fc.tuple(
      fc.constantFrom(...keywords, 'order', 'size', 'a1', 'ä', ''),
      fc.constantFrom(' ', ' ', ': ', '-', '=', ''),
      fc.constantFrom('503', '503', '7', '5031', 'ab12', '503-x', '*'),
      fc.constantFrom(' ', '.', '*', '_', '\n', ''),
    )
    await fc.assert(
      fc.property(fc.array(phrase), async (phrases) => {
        const text = phrases.flat().join('')
        expect(await evaluate(normalized(given), text)).toBe(normalizeError(text))
        expect(await evaluate(normalized(roughlyMasked(given)), text)).toBe(normalizeError(text))
      }),
      { numRuns: 500 },
    )
  })

  it('lose times, addresses and durations to the rough mask, so that few distinct ones remain', async () => {
    const text = '10.0.3.117:443 answered 503 after 812 ms at 2026-03-01 09:15:42.120'
    expect(await evaluate(roughlyMasked(given), text)).toBe('*.*.*.*:* answered 503 after * ms at * *:*:*.*')
  })
})
