import { readFile } from 'node:fs/promises'
import { describe, expect, it } from '@jest/globals'
import { takesOnlyItsOwn } from '../../../support/libraries/accepted-handles.ts'

describe('the type of a transaction', () => {
  it('is that of one library', () => {
    expect(Object.keys(takesOnlyItsOwn)).toHaveLength(8)
  })
})

describe('the package', () => {
  it('has each library as an optional peer of any version', async () => {
    const file = new URL('../../../../packages/storage-postgres/package.json', import.meta.url)
    const manifest: unknown = JSON.parse(await readFile(file, 'utf8'))
    const libraries = [
      'drizzle-orm',
      'kysely',
      'knex',
      '@prisma/client',
      'typeorm',
      '@mikro-orm/core',
      '@mikro-orm/postgresql',
      'postgres',
      'sequelize',
      '@sequelize/core',
    ]
    expect(manifest).toMatchObject({
      peerDependenciesMeta: Object.fromEntries(libraries.map((name) => [name, { optional: true }])),
    })
  })
})
