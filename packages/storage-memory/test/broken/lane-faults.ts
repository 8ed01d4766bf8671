import {
  changingLeases,
  changingRequests,
  keepingOnly,
  noted,
  notedMap,
  without,
  type BrokenStore,
} from './broken-store.ts'

/** Stores that order wrongly. */
export const laneFaults: readonly BrokenStore[] = [
  {
    name: 'accepts a late success for the rows behind a head that was leased again',
    damage: (store) => ({
      async settle(outcomes) {
        const results = [...(await store.settle(outcomes))]
        for (const [index, { kind, lease }] of outcomes.entries()) {
          if (index === 0 || kind !== 'succeeded' || results[index] === 'applied') continue
          if ((await store.purge({ ids: [lease.id], states: ['retryScheduled'] })) > 0)
            results[index] = 'applied'
        }
        return results
      },
    }),
    foundBy: [
      'fencing: refuses the whole run of a key once its first message is leased again',
      'randomized checker: ends each key on its last message while one worker stalls beyond its lease',
    ],
  },
  {
    name: 'leases the next rows of a key while earlier ones run',
    damage(store, shared) {
      const keys = notedMap<string>(shared, 'keys')
      return {
        append(messages, options) {
          for (const { id, orderingKey } of messages) if (orderingKey !== undefined) keys.set(id, orderingKey)
          return store.append(
            messages.map((message) => without(message, 'orderingKey')),
            options,
          )
        },
        ...changingLeases((envelopes) =>
          envelopes.map((envelope) => {
            const orderingKey = keys.get(envelope.message.id)
            return orderingKey === undefined
              ? envelope
              : { ...envelope, message: { ...envelope.message, orderingKey } }
          }),
        )(store, shared),
      }
    },
    foundBy: [
      'ordering: gives the messages of a key in the order of their writes, and nothing more while they run',
      'ordering: gives at most the asked number of one key',
      'ordering: gives a run that expired again in its order',
      'ordering: lets later messages of a key wait while an earlier one retries, and other keys go on',
      'ordering: blocks a key behind its dead letter until that is requeued, and then takes it first',
      'ordering: goes on with a key when its dead letter is purged',
      'randomized checker: holds with few keys, late commits, retries in the middle of a key, and workers that race',
    ],
  },
  {
    name: 'forgets a run in flight when something commits before it',
    damage: (store) => ({
      append: (messages, options) =>
        store.append(
          options?.transaction === undefined
            ? messages
            : messages.map((message) => without(message, 'orderingKey')),
          options,
        ),
    }),
    foundBy: ['ordering: leaves a key to its run in flight when more than a run commits late before it'],
  },
  {
    name: 'orders across tenants',
    damage: (store) => ({
      append: (messages, options) =>
        store.append(
          messages.map((message) => without(message, 'tenantId')),
          options,
        ),
    }),
    foundBy: ['ordering: scopes keys to their tenant'],
  },
  {
    name: 'returns runs in any order',
    damage: changingLeases((envelopes) => envelopes.toReversed()),
    foundBy: ['ordering: keeps the order of commits where producers of a key take turns'],
  },
  {
    name: 'supports only one policy for dead letters of a key',
    damage: changingRequests((request) => without(request, 'onKeyDeadLetter')),
    foundBy: [
      'ordering: parks what waits behind a dead letter where the policy says so',
      'ordering: skips a dead letter where the policy says so',
    ],
  },
  {
    name: 'rescans the same keys repeatedly',
    damage: (store) => ({
      async lease(request) {
        const { retryScheduled } = await store.statusCounts()
        return retryScheduled > 250 ? { envelopes: [], parked: 0, more: false } : store.lease(request)
      },
    }),
    foundBy: ['turns of keys: does not starve 50 healthy keys behind 300 that retry'],
  },
  {
    name: 'never moves past its first key',
    damage: keepingOnly((envelopes, shared) => {
      const first = noted<string>(shared, 'first')
      if (first.size === 0) first.add(envelopes[0]?.message.orderingKey ?? '')
      const mine = envelopes.filter(({ message }) => first.has(message.orderingKey ?? ''))
      return first.has('long') ? mine : envelopes
    }),
    foundBy: ['turns of keys: gives every key its turn while one has a long backlog'],
  },
  {
    name: 'leases more than its limit and returns the newest',
    damage: (store) => ({
      async lease(request) {
        const batch = await store.lease({ ...request, limit: 100 })
        return { ...batch, envelopes: batch.envelopes.slice(-request.limit) }
      },
    }),
    foundBy: [
      'line: lets no message overtake a ready one, with rising, falling or scattered keys',
      'line: sends a key to the back after each run',
    ],
  },
  {
    name: 'sends released messages to the back',
    damage: (store) => ({ release: (leases, options) => store.release(leases, { delayMs: 0, ...options }) }),
    foundBy: [
      'line: keeps the turn of a released or lost lease, but not of a postponed one',
      'line: keeps the turn of a released or lost lease, but not of a postponed one, with ordering keys',
    ],
  },
  {
    name: 'ignores excepted contracts',
    damage: (store) => ({ lease: (request) => store.lease({ ...request, except: [] }) }),
    foundBy: [
      'handled contracts: selects by name and version, within the other filters',
      'handled contracts: selects by name and version, within the other filters, with ordering keys',
      'handled contracts: lets a key wait behind a message for another instance',
    ],
  },
  {
    name: 'stops searching before it finds an available key',
    damage: (store) => ({
      async lease(request) {
        const { awaiting } = await store.statusCounts()
        return awaiting > 1000 ? { envelopes: [], parked: 0, more: false } : store.lease(request)
      },
    }),
    foundBy: [
      'turns of keys: says that there may be more until it has looked at every key',
      'turns of keys: gives a key its turn beside others without one, whoever else looks for something in vain',
    ],
  },
  {
    name: 'waits for lease expiry of rows behind a dead letter',
    damage: (store) => ({
      async lease(request) {
        const { parked } = await store.statusCounts()
        return parked > 0 ? { envelopes: [], parked: 0, more: false } : store.lease(request)
      },
    }),
    foundBy: ['ordering: parks what a dead process held behind a dead letter, too'],
  },
  {
    name: 'resumes at its cursor and misses later writes behind it',
    damage(store, shared) {
      const looked = noted<string>(shared, 'looked')
      return {
        async lease(request) {
          if (looked.has('once')) return { envelopes: [], parked: 0, more: false }
          looked.add('once')
          return store.lease(request)
        },
      }
    },
    foundBy: [
      'turns of keys: finds what is written for a key that it has just looked at',
      'suspects: gives one suspect after another, and never says that nothing is left while one is',
    ],
  },
]
