import { it } from '@jest/globals'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { expectLifetimeAsPlain } from '../../../support/workflows/lifetime/on-bus.ts'
import { expectSameAsPlain } from '../../../support/workflows/on-bus.ts'

it.each(storageKinds)(
  'generated workflows in %s end as plain JavaScript does',
  (kind) => expectSameAsPlain(kind, 1, kind === 'memory' ? 100 : 15),
  300_000,
)

it.each(storageKinds)(
  'generated workflows in %s are aborted, cancelled and changed as in plain JavaScript',
  (kind) => expectLifetimeAsPlain(kind, 1, kind === 'memory' ? 150 : 10),
  300_000,
)
