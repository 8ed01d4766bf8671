import { deepStrictEqual } from 'node:assert/strict'
import { similarTexts } from '../similar-texts.ts'
import { aMessage, deadLettered, idsOf, leaseAll, only, type StoreCase } from '../support.ts'

const concern = 'exact texts'

/** Group names have only lower-case letters, digits and hyphens. A collation may ignore hyphens, or compare digits as numbers. */
const similarGroups = ['mail-1', 'mail1', 'mail-1-', 'mail-01']

/** Two texts are the same only if all their characters are, whatever the collation of the database says. */
export const exactTextCases: readonly StoreCase[] = [
  {
    concern,
    title: 'keeps similar idempotency keys apart',
    async run({ inbox, outbox }) {
      for (const store of [inbox, outbox])
        for (const expected of ['inserted', 'existing'])
          for (const key of similarTexts) {
            const { status } = only(await store.append([aMessage({ idempotency: { key } })]))
            deepStrictEqual({ key, status }, { key, status: expected })
          }
    },
  },
  {
    concern,
    title: 'keeps the idempotency keys of similar tenants apart',
    async run({ inbox, outbox }) {
      for (const store of [inbox, outbox])
        for (const expected of ['inserted', 'existing'])
          for (const tenantId of similarTexts) {
            const { status, receipt } = only(
              await store.append([aMessage({ tenantId, idempotency: { key: 'k' } })]),
            )
            deepStrictEqual({ tenantId: receipt.tenantId, status }, { tenantId, status: expected })
          }
    },
  },
  {
    concern,
    title: 'does not hold an ordering key behind the dead letter of a similar one',
    async run({ inbox }) {
      for (const orderingKey of similarTexts) {
        await inbox.append([aMessage({ orderingKey })])
        const leased = await leaseAll(inbox)
        deepStrictEqual(
          leased.map(({ message }) => message.orderingKey),
          [orderingKey],
        )
        await inbox.settle(leased.map((envelope) => deadLettered(envelope)))
      }
    },
  },
  {
    concern,
    title: 'purges the messages of a tenant, and not those of a similar one',
    async run({ inbox }) {
      await inbox.append(similarTexts.map((tenantId) => aMessage({ tenantId })))
      for (const tenantId of similarTexts)
        deepStrictEqual(
          { tenantId, purged: await inbox.purge({ tenants: [tenantId] }) },
          { tenantId, purged: 1 },
        )
    },
  },
  {
    concern,
    title: 'leases the messages of a contract, and not those of a similar one',
    async run({ inbox }) {
      const batch = similarTexts.map((contractName) => aMessage({ contractName }))
      await inbox.append(batch)
      for (const { id, contractName } of batch)
        deepStrictEqual(idsOf(await leaseAll(inbox, { contracts: [contractName] })), [id])
    },
  },
  {
    concern,
    title: 'leases the messages of a group, and not those of a similar one',
    async run({ inbox }) {
      await inbox.append(similarGroups.map((group) => aMessage({ group })))
      for (const group of similarGroups)
        deepStrictEqual(
          (await leaseAll(inbox, { group })).map(({ message }) => message.group),
          [group],
        )
    },
  },
]
