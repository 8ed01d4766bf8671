import { readFile, writeFile } from 'node:fs/promises'
import { expect, it } from '@jest/globals'
import { postgres } from '../../../../integration-tests/support/services/index.ts'
import { expectedVersion } from '../../src/schema/migrations.ts'
import { releasedChecksums } from '../migration-checksums.ts'
import { checksumOf, readDefinitions, type Definition } from '../schema-definitions.ts'
import { objectComments } from '../schema-comments/objects.ts'
import { tableComments } from '../schema-comments/tables.ts'

const file = new URL('../../schema.sql', import.meta.url)

const header = `-- The current schema, for reading and review. To install it, use migrate() or installationSql().
-- The outbox_* objects are not listed. They equal those of the inbox, without the parts for jobs, sagas and source ids.
--
-- The "line" is the ready queue of a group and priority, and a row's "place" is its ready time. A "run" is the rows of
-- one ordering key in one lease. docs/contributing/leasing.md has the rules.
--
-- Generated: run test/integration/schema-file.test.ts with LITEBUS_UPDATE_SCHEMA=1. The comments are in test/schema-comments.`

const keyOf = ({ name }: Definition) => name.replace(/\/\d+$/u, '')
const columnLine = /^ {2}([a-z_]+) .*$/gmu

function commented(definition: Definition): string {
  const { kind, name, text } = definition
  if (kind !== 'table') return `-- ${String(objectComments[keyOf(definition)])}.\n${text};`
  const [comment = '', columns = {}] = tableComments[name] ?? []
  expect(Object.keys(columns).sort()).toEqual(
    [...text.matchAll(columnLine)].map(([, column]) => column).sort(),
  )
  return `-- ${comment}.\n${text.replace(columnLine, (line, column: string) => `${line.padEnd(44)} -- ${String(columns[column])}`)};`
}

it('schema.sql shows and explains the schema that the migrations install', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).migratedDatabase())
  const all = await readDefinitions(url)
  const checksum = checksumOf(all)
  // If this fails, the version is released: add the next one.
  expect([undefined, checksum]).toContain(releasedChecksums[expectedVersion])
  const rows = all.filter(
    ({ owner, name }) => !name.startsWith('outbox_') && owner?.startsWith('outbox_') !== true,
  )
  expect(new Set(Object.keys({ ...tableComments, ...objectComments }))).toEqual(new Set(rows.map(keyOf)))
  const ofKind = (kind: string) =>
    Object.keys(objectComments).flatMap((key) =>
      rows.filter((one) => one.kind === kind && keyOf(one) === key),
    )
  const sections = {
    '1. Sequences': ofKind('sequence'),
    '2. Tables, each with its indexes and triggers': Object.keys(tableComments).flatMap((table) =>
      rows.filter(({ owner }) => owner === table),
    ),
    '3. Functions': ofKind('function'),
  }
  const parts = Object.entries(sections).flatMap(([title, objects]) => [
    `-- ======== ${title} ========`,
    ...objects.map(commented),
  ])
  const installed = `${[header, `-- Version ${String(expectedVersion)}, checksum ${checksum}`, ...parts].join('\n\n')}\n`
  if (process.env['LITEBUS_UPDATE_SCHEMA'] === '1') await writeFile(file, installed)
  expect(await readFile(file, 'utf8')).toBe(installed)
})
