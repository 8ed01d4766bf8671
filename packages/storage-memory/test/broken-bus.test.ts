import { expect, it } from '@jest/globals'
import { busStorageConformance, type StorageUnderTest } from '@litebus/conformance'
import { memoryBusBinding } from './memory-fixture.ts'

type Damage = (sound: Required<StorageUnderTest>) => Partial<StorageUnderTest>

const faults: [fault: string, foundBy: string, damage: Damage][] = [
  [
    'keeps the writes of a failed savepoint',
    'transactions: undo only',
    () => ({ savepoint: (_, work) => work() }),
  ],
  [
    'owns every transaction',
    'transactions: of a handler belong',
    ({ inbox }) => ({ inbox: { ...inbox, ownsTransaction: () => true } }),
  ],
  [
    'completes outside the transaction',
    'completion: commits with',
    ({ inbox }) => ({
      inbox: {
        ...inbox,
        async completeIn(lease) {
          await inbox.settle([{ kind: 'succeeded', lease }])
          return { outcome: () => Promise.resolve('committed') }
        },
      },
    }),
  ],
  [
    'forwards in two transactions',
    'completion: forwards',
    ({ inbox }) => ({
      inbox: {
        ...inbox,
        async forward(lease, messages) {
          await inbox.append(messages)
          return inbox.completeInTransaction(lease, () => Promise.resolve())
        },
      },
    }),
  ],
  [
    'forgets the version of a result',
    'jobs: each kind of completion',
    ({ inbox }) => ({
      inbox: {
        ...inbox,
        settle: (all) =>
          inbox.settle(
            all.map((one) =>
              one.kind === 'succeeded'
                ? { ...one, completion: { ...one.completion, resultVersion: undefined } }
                : one,
            ),
          ),
      },
    }),
  ],
  ['gives all services the same tables', 'services: share', (sound) => ({ forService: () => sound })],
  [
    'lets no instance expire',
    'services: forget',
    ({ instances }) => ({
      instances: { ...instances, announce: (instance) => instances.announce(instance, Infinity) },
    }),
  ],
  [
    'resets the age of a subscription',
    'subscriptions: of one call',
    ({ subscriptions }) => ({
      subscriptions: {
        ...subscriptions,
        add: (rows) => subscriptions.remove(rows).then(() => subscriptions.add(rows)),
      },
    }),
  ],
  [
    'applies one retention to all groups',
    'group retention: deletes',
    ({ inbox }) => ({
      inbox: {
        ...inbox,
        runGroupRetention: (request) => inbox.runRetention(request).then(() => ({ examined: 0 })),
      },
    }),
  ],
  [
    'ignores the case of contracts in subscriptions',
    'exact texts: similar contracts',
    ({ subscriptions }) => ({
      subscriptions: {
        ...subscriptions,
        add: (rows) =>
          subscriptions.add(rows.map((row) => ({ ...row, contract: row.contract.toLowerCase() }))),
      },
    }),
  ],
  [
    'ignores trailing spaces in the keys of timers',
    'exact texts: a timer',
    ({ timers }) => ({
      timers: { ...timers, set: (timer) => timers.set({ ...timer, key: timer.key.trimEnd() }) },
    }),
  ],
  [
    'ignores the case of step names',
    'exact texts: steps',
    ({ inbox, inbox: { steps } }) => ({
      inbox: {
        ...inbox,
        steps: {
          ...steps,
          save: (lease, step) => steps.save(lease, { ...step, name: step.name.toLowerCase() }),
        },
      },
    }),
  ],
  [
    'ignores the case of saga keys',
    'exact texts: similar keys',
    ({ inbox, inbox: { sagas } }) => ({
      inbox: {
        ...inbox,
        sagas: {
          ...sagas,
          lock: (key, transaction) => sagas.lock({ ...key, key: key.key.toLowerCase() }, transaction),
        },
      },
    }),
  ],
  [
    'cancels outside the transaction',
    'timers: change with',
    ({ timers }) => ({ timers: { ...timers, cancel: (timer) => timers.cancel(timer) } }),
  ],
  [
    'starts cancelled timers',
    'timers: can be cancelled',
    ({ inbox }) => ({ inbox: { ...inbox, startTimers: () => Promise.resolve([]) } }),
  ],
  [
    'writes a tick before it compares',
    'schedules: advance for',
    ({ timers, inbox }) => ({
      timers: {
        ...timers,
        advance: (row, expectedAt, messages) =>
          inbox.append(messages).then(() => timers.advance(row, expectedAt, [])),
      },
    }),
  ],
]

it.each(faults)('a bus storage that %s fails: %s', async (_, foundBy, damage) => {
  const damaged = (sound: StorageUnderTest) => ({ ...sound, ...damage(sound as Required<StorageUnderTest>) })
  const { cases } = busStorageConformance({
    ...memoryBusBinding,
    async open(scope) {
      const fixture = await memoryBusBinding.open(scope)
      return { ...fixture, storage: damaged(fixture.storage), another: () => fixture.another().then(damaged) }
    },
  })
  const outcome = cases.find(({ title }) => title.startsWith(foundBy))?.run()
  await expect(outcome).rejects.toMatchObject({ code: 'ERR_ASSERTION' })
})
