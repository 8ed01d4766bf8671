import { changingLeases, changingRequests, without, type BrokenStore } from './broken-store.ts'

const withAndWithoutKeys = (...titles: readonly string[]): string[] =>
  titles.flatMap((title) => [title, `${title}, with ordering keys`])

/** Stores with faults in groups, limits and fair shares. */
export const groupFaults: readonly BrokenStore[] = [
  {
    name: 'keeps all groups in one queue',
    damage: (store) => ({
      append: (messages, options) =>
        store.append(
          messages.map((message) => without(message, 'group')),
          options,
        ),
      lease: (request) => store.lease(without(request, 'group')),
    }),
    foundBy: [
      ...withAndWithoutKeys(
        'groups: leases a message only to its own group',
        'groups: keeps a message in its group through retry, release, requeue and lost leases',
      ),
      'groups: blocks an ordering key only in the group of the dead letter',
      'groups: counts each group apart, and delayed messages apart from the backlog',
      'groups: rejects an invalid group name',
    ],
  },
  {
    name: 'requeues the dead letters of all groups',
    damage: (store) => ({ requeue: (filter) => store.requeue(without(filter, 'groups')) }),
    foundBy: ['groups: queries, requeues and purges by group'],
  },
  {
    name: 'ignores the contracts of a group',
    damage: changingRequests((request) => without(request, 'contracts')),
    foundBy: withAndWithoutKeys('groups: applies tenant and contract filters within a group'),
  },
  {
    name: 'ignores globalConcurrency',
    damage: changingRequests((request) => without(request, 'globalConcurrency')),
    foundBy: withAndWithoutKeys(
      'group limits: gives racing owners no more than the limits allow, and leaves the other messages untouched',
      'group limits: frees a slot however its lease ends',
    ),
  },
  {
    name: 'ignores rateLimit',
    damage: changingRequests((request) => without(request, 'rateLimit')),
    foundBy: [
      ...withAndWithoutKeys(
        'group limits: spends no token on an empty poll, and reports the limit only while messages wait',
      ),
      'group limits: refills tokens at the rate, and saves no more than the burst',
      'group limits: rejects limits that allow nothing',
    ],
  },
  {
    name: 'ignores priority',
    damage: (store) => ({
      append: (messages, options) =>
        store.append(
          messages.map((message) => without(message, 'priority')),
          options,
        ),
    }),
    foundBy: [
      ...withAndWithoutKeys(
        'priorities: fills a batch by priority, and by age within one',
        'priorities: keeps the priority through a retry, a release and a requeue',
      ),
      'priorities: ranks a key by its first message, and keeps its order',
    ],
  },
  {
    name: 'always starts with the highest priority',
    damage: changingRequests((request) => ({ ...request, owner: crypto.randomUUID() })),
    foundBy: ['single rows', 'fair shares', 'one slot of a group', 'one slot of a tenant'].map(
      (name) => `priorities: keeps a share for each priority with ${name}`,
    ),
  },
  {
    name: 'ignores tenantLimits',
    damage: changingRequests((request) => without(request, 'tenantLimits')),
    foundBy: [
      ...withAndWithoutKeys(
        'tenant limits: gives racing owners the limit of each tenant, and all messages without one',
        'tenant limits: frees the slot of a tenant however its lease ends',
        'tenant limits: serves another tenant within two batches, whether a backlog is at its limit or not',
        'tenant limits: charges a token for a suspect',
      ),
      'tenant limits: gives a key one slot, and the others to the keys behind it',
      'tenant limits: charges a suspect by the plan of its tenant',
      ...['an unused quota', 'a used quota', 'the common quota', 'a quota without a common rate'].map(
        (name) => `tenant limits: takes from ${name} only what is spent while the plan is unknown`,
      ),
      'tenant limits: refills tokens at the rate',
      'tenant limits: reports the limit and the next token only while messages wait',
      'tenant limits: rejects invalid limits',
    ],
  },
  {
    name: 'ignores fairTenants',
    damage: changingRequests((request) => without(request, 'fairTenants')),
    foundBy: withAndWithoutKeys(
      "fair tenants: leases a new message within two batches behind another tenant's backlog",
      'fair tenants: gives tenants equal turns when a batch has one message',
    ),
  },
  {
    name: 'reorders the batch of a group',
    damage: changingLeases((envelopes) => envelopes.toReversed()),
    foundBy: [
      'fair tenants: keeps key order, and reports an empty queue only after the last message',
      'randomized checker: holds in a limited group with fair shares, while workers die',
    ],
  },
  {
    name: "never ends a tenant's lease",
    damage: changingRequests((request) => ({ ...request, leaseMs: 3_600_000 })),
    foundBy: withAndWithoutKeys(
      "fair tenants: recovers a tenant's message from lost leases, and isolates it after two",
      'priorities: finds a delayed message, and isolates it after two lost leases',
    ),
  },
]
