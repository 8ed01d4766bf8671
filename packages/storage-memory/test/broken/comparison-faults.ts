import type { NewMessage } from '@litebus/core/adapter'
import { changingRequests, noted, notedMap, type BrokenStore } from './broken-store.ts'

const collations: Readonly<Record<string, (text: string) => string>> = {
  case: (text) => text.toLowerCase(),
  'trailing spaces': (text) => text.trimEnd(),
  accents: (text) => text.normalize('NFD').replaceAll(/\p{Mark}/gu, ''),
}

function changingAppends(change: (message: NewMessage) => NewMessage): BrokenStore['damage'] {
  return (store) => ({ append: (messages, options) => store.append(messages.map(change), options) })
}

/** Stores that take different messages for the same, or the same for different ones. */
export const comparisonFaults: readonly BrokenStore[] = [
  ...Object.entries(collations).flatMap(([ignored, fold]): BrokenStore[] => [
    {
      name: `ignores ${ignored} in idempotency keys`,
      damage: changingAppends((message) => ({
        ...message,
        idempotency: { key: fold(message.idempotency?.key ?? message.id) },
      })),
      foundBy: ['exact texts: keeps similar idempotency keys apart'],
    },
    {
      name: `ignores ${ignored} in tenants`,
      damage: changingAppends((message) => ({ ...message, tenantId: fold(message.tenantId ?? '') })),
      foundBy: [
        'exact texts: keeps the idempotency keys of similar tenants apart',
        'exact texts: purges the messages of a tenant, and not those of a similar one',
      ],
    },
    {
      name: `ignores ${ignored} in ordering keys`,
      damage: changingAppends((message) => ({ ...message, orderingKey: fold(message.orderingKey ?? '') })),
      foundBy: ['exact texts: does not hold an ordering key behind the dead letter of a similar one'],
    },
    {
      name: `ignores ${ignored} in contract names`,
      damage: changingAppends((message) => ({ ...message, contractName: fold(message.contractName) })),
      foundBy: ['exact texts: leases the messages of a contract, and not those of a similar one'],
    },
  ]),
  {
    name: 'ignores hyphens in group names',
    damage: changingRequests((request) => ({ ...request, group: request.group?.replaceAll('-', '') ?? '' })),
    foundBy: ['exact texts: leases the messages of a group, and not those of a similar one'],
  },
  {
    // This is what INSERT IGNORE and a plain read do under REPEATABLE READ.
    name: 'misses a duplicate that was committed after the snapshot of its caller',
    damage: (store, shared) => ({
      async append(messages, options) {
        const { transaction } = options ?? {}
        const committed = noted<string>(shared, 'committed')
        const snapshots = notedMap<Set<string>>(shared, 'snapshots') as Map<unknown, Set<string>>
        if (transaction !== undefined && !snapshots.has(transaction))
          snapshots.set(transaction, new Set(committed))
        const visible = snapshots.get(transaction) ?? committed
        return (await store.append(messages, options)).map(({ status, receipt }, index) => {
          const isMissed = status === 'existing' && !visible.has(receipt.id)
          visible.add(receipt.id)
          return isMissed
            ? { status: 'inserted', receipt: { ...receipt, id: messages[index]?.id ?? receipt.id } }
            : { status, receipt }
        })
      },
    }),
    foundBy: ['key', 'id'].map(
      (name) =>
        `caller's transaction: does not miss a duplicate ${name} that was committed after its snapshot`,
    ),
  },
]
