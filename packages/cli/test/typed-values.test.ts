import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from '@jest/globals'
import { serviceBusAddressOf, sqsRegionOf } from '../src/connections.ts'
import { masked, withoutSecrets } from '../src/said.ts'
import { json, plain, table } from '../src/terminal.ts'
import { dateOf, durationOf } from '../src/times.ts'
import { litebus, type Ran } from './run-litebus.ts'

async function withConfig(content: string | Buffer, env = {}): Promise<Ran> {
  const folder = await mkdtemp(join(tmpdir(), 'litebus-config-'))
  try {
    const file = join(folder, 'litebus.json')
    await writeFile(file, content)
    return await litebus(['--config', file, 'migrate', '--sql'], { env })
  } finally {
    await rm(folder, { recursive: true })
  }
}

it('reads a config file with a byte order mark', async () => {
  expect((await withConfig('\ufeff{"service":"a-b"}')).out).toContain('"litebus_a_b"')
})

it.each([
  ['Windows-1252', Buffer.from('{"schema":"köln"}', 'latin1')],
  ['UTF-16', Buffer.from('\ufeff{"schema":"a"}', 'utf16le')],
])('refuses a config file in %s', async (_, bytes) => {
  expect(await withConfig(bytes)).toMatchObject({
    code: 2,
    err: expect.stringContaining('save the file as UTF-8'),
  })
})

it('names the line of a syntax error', async () => {
  expect((await withConfig('{\n"schema":"a",\n}')).err).toContain('syntax error in line 3')
})

it('warns if the environment overrides the config file', async () => {
  expect((await withConfig('{"schema":"a"}', { LITEBUS_SCHEMA: 'b' })).err).toContain(
    'LITEBUS_SCHEMA overrides',
  )
  expect((await withConfig('{"schema":"a"}', { LITEBUS_SCHEMA: 'a' })).err).toBe('')
})

it('reads ages, and rejects days that do not exist', () => {
  expect(['30s', '2m', '7d', '7'].map(durationOf)).toEqual([30_000, 120_000, 604_800_000, undefined])
  expect(dateOf('--from', '2024-02-29T23:00-08:00').toISOString()).toBe('2024-03-01T07:00:00.000Z')
  expect(() => dateOf('--from', '2026-02-31')).toThrow('expected --from to be a time')
})

it('masks a password with a slash, but no part of an identifier', () => {
  expect(masked("'postgres://a:b/c@db/x'")).toBe("'postgres://***@db/x'")
  expect(withoutSecrets('litebus_admin litebus', ['litebus'])).toBe('litebus_admin ***')
})

it('prints no line separator or change of text direction', () => {
  expect([plain('a\u2028\u202eb'), json('\u009b\u202e')]).toEqual(['a  b', String.raw`"\u009b\u202e"`])
})

it.each([
  ['sqs-fips.us-gov-west-1.amazonaws.com', 'us-gov-west-1'],
  ['vpce-1.sqs.eu-west-1.vpce.amazonaws.com', 'eu-west-1'],
  ['127.0.0.1', 'eu-north-1'],
])('signs requests to %s for %s', (host, region) => {
  expect(sqsRegionOf(host, { AWS_REGION: 'eu-north-1' })).toBe(region)
})

it('uses an Azure credential for the host of a namespace, but not for a connection string', async () => {
  const load = () => Promise.resolve({ DefaultAzureCredential: Map })
  for (const text of ['shop.example', 'sb://shop.example/', 'https://shop.example:443/'])
    expect(await serviceBusAddressOf(text, load)).toEqual({
      namespace: { host: 'shop.example', credential: new Map() },
    })
  const connectionString = 'Endpoint=sb://shop.example/;SharedAccessKeyName=a;SharedAccessKey=b'
  expect(await serviceBusAddressOf(connectionString, load)).toEqual({ connectionString })
})

it.each([
  [undefined, ['id    n  key  error', 'a-17  2  k    it is closed']],
  [26, ['id    n  key  error', 'a-17  2  k    it is closed']],
  [25, ['id    n  key', 'a-17  2  k', '  error: it is closed']],
  [11, ['id    n', 'a-17  2', '  key: k', '  error: it is closed']],
])('moves table columns beyond a width of %p below their row', (width, lines) => {
  const cells = Object.entries({ id: 'a-17', n: 2, key: 'k', error: 'it is closed' })
  const columns = cells.map(([title, cell]) => ({ title, value: () => cell }))
  expect(table([0], columns, { isInteractive: false, columns: width }).split('\n')).toEqual(lines)
})
