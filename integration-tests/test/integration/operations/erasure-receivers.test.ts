import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { openBilling } from '../../../support/operations/installation.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

it("does not suggest the sender's database for a receiver that is elsewhere", async () => {
  await using service = await openBilling(databaseKind)
  const [cause, followUp] = [uuidV7(), uuidV7()]
  const message = { contractName: 'job', contractVersion: 1, body: Uint8Array.of(49) }
  await service.storage.inbox.append([{ ...message, id: cause, orderingKey: 'k' }])
  await service.storage.outbox.append([{ ...message, id: followUp, causationId: cause }])
  const { err } = await service.cli(
    'erase',
    '--key',
    'k',
    '--follow-ups',
    '--dry-run',
    '--database',
    service.url,
  )
  expect(err).toMatch(
    new RegExp(`--message ${followUp} .* --database RECEIVER_URL --service RECEIVER --dry-run$`, 'mu'),
  )
})
