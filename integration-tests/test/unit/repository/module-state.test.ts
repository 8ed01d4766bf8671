import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'

const cwd = fileURLToPath(new URL('../../../../packages', import.meta.url))
const state =
  /^(?:export )?(?:let |const \w+(?::.*)? =\s+(?:Symbol\(|new (?:(?:Weak)?(?:Map|Set)|AsyncLocalStorage)(?:<.*>)?\(\)))/mu

/** The files of which each copy of a package may have its own state. That of a transport concerns only its SDK. */
const ofOneCopy = [
  // Only the copy that has written it reads it.
  'bus/src/asyncapi/async-api-of.ts',
  'bus/src/features/jobs/output-json.ts',
  'bus/src/send/step-sends.ts',
  'bus/src/features/workflows/engine/calling-attempt.ts',
  'cli/src/contracts/read-schema.ts',
  'core/src/api/errors/litebus-error.ts',
  'core/src/store-kit/stores/nested-transactions.ts',
  'inbox/src/batches.ts',
  'saga/src/read-saga.ts',
  'storage-memory/src/partition.ts',
  'storage-mysql/src/{database/lease-facts,lease/abandoned,lease/tidy,pool/driver}.ts',
  'storage-mysql/src/libraries/{drizzle,mikro-orm,mysql2,prisma}.ts',
  'storage-mysql/src/transaction/{calls,hooks,mariadb-gate,mysql2-gate,scopes,transactions}.ts',
  'storage-postgres/src/append/write-batch.ts',
  'storage-postgres/src/transaction/{lent-transaction,marks,tracking/kysely,tracking/sequelize}.ts',
  'storage-postgres/src/libraries/transaction-watch.ts',
  // Another copy repeats a warning, query, listener or connection.
  'core/src/api/{declarations/declaration,payloads/changing-defaults,values/original-members}.ts',
  'core/src/util/logging/missing-internal.ts',
  'operations/src/partitions/availability.ts',
  'processing/src/observe/queue-gauges.ts',
  'storage-postgres/src/pool/{check-out,client-state}.ts',
  'storage-postgres/src/libraries/{knex,sequelize}.ts',
  'storage-postgres/src/transaction/tracking/pg.ts',
  'storage-postgres/src/signal/shared-client.ts',
]

test('module state uses processWide or Symbol.for, unless it is listed as that of one copy', () => {
  const files = globSync('*/src/**/*.ts', { cwd }).filter(
    (file) => !file.startsWith('transport-') && state.test(readFileSync(join(cwd, file), 'utf8')),
  )
  expect(files.sort()).toEqual(globSync(ofOneCopy, { cwd }).sort())
})
