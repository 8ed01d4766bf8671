import type { BusOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, reject } from '@litebus/core'
import { readSaga } from '../../src/index.ts'
import {
  journalSaga,
  noted,
  opened,
  work,
  type Note,
} from '../../../../integration-tests/support/sagas/journal-saga.ts'
import {
  testStorage,
  type storageKinds,
} from '../../../../integration-tests/support/storages/tested-storages.ts'

export const hour = 3_600_000
export const id = '7'
export const working = defineHandler({
  contract: work,
  handle: (text) => (text === 'bad' ? reject({ code: 'BAD' }) : text.length),
})
export type Options = Omit<BusOptions<unknown>, 'storage'>

/** A test bus, with shortcuts for the instance `id` of a journal saga. */
export async function openSaga(
  kind: (typeof storageKinds)[number],
  saga = journalSaga(),
  options: Options = {},
) {
  const bus = await createTestBus({
    sagas: [saga],
    handlers: [working],
    ...(await testStorage(kind)).forTestBus(),
    ...options,
  })
  return {
    ...bus,
    begin: (note?: Partial<Note>) => bus.deliver(opened, { id, text: 'start', ...note }),
    note: (text: string, note?: Partial<Note>) => bus.deliver(noted, { id, text, ...note }),
    state: async (tenantId?: string) => (await readSaga(bus, saga, id, { tenantId }))?.state,
    codes: async () => (await bus.deadLetters()).map(({ code }) => code),
    async redrive() {
      await bus.storage.inbox.requeue({ ids: (await bus.deadLetters()).map(({ message }) => message.id) })
      await bus.runUntilIdle()
    },
  }
}
