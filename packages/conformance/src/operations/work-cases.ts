import { deepStrictEqual, ok } from 'node:assert/strict'
import type {
  MessageChange,
  NewMessage,
  WorkFilter,
  WorkStore,
  AttemptedFilter,
  ListPosition,
} from '@litebus/core/adapter'
import {
  aMessage,
  at,
  deadLettered,
  idsOf,
  leaseAll,
  messages,
  only,
  retried,
  succeeded,
} from '../store/support.ts'
import { readAll, type OperationsCase, type OperationsFixture } from './operations-fixture.ts'

const note = { actor: 'on-call', reason: 'incident', subject: 'test' }
const all = { limit: 100 }
const ids = (list: readonly { readonly id: string }[]): string[] => list.map(({ id }) => id)

function workCase(
  title: string,
  run: (fixture: OperationsFixture, work: WorkStore) => Promise<void>,
): OperationsCase {
  return {
    concern: 'work',
    title,
    run: (fixture) => run(fixture, fixture.operations.work),
  }
}

/** Makes a change, and checks that preview and audit agree with it. */
async function change(
  work: WorkStore,
  action: Exclude<MessageChange['action'], 'correct'>,
  filter: WorkFilter,
): Promise<readonly string[]> {
  const request = { action, axis: 'inbox', filter } as const
  const count = await work.preview(request)
  const { ids: changed } = await work.changeMessages(request, note, all)
  deepStrictEqual(changed.length, count)
  if (count > 0)
    deepStrictEqual(at(await readAll((range) => work.actions(changed[0], range)), 0).messageIds, changed)
  return changed
}

/** Stores three messages of a key. The first fails, and a lease then passes the others. */
async function holdKey(
  { inbox }: OperationsFixture,
  by: 'retry' | 'letter',
  orderingKey = 'k',
): Promise<NewMessage[]> {
  const stored = messages(3, () => ({ orderingKey }))
  await inbox.append(stored.slice(0, 1))
  const first = only(await leaseAll(inbox))
  await inbox.settle([by === 'retry' ? retried(first, 600_000) : { ...deadLettered(first), text: 'private' }])
  await inbox.append(stored.slice(1))
  deepStrictEqual(await leaseAll(inbox), [])
  return stored
}

async function handleAll({ inbox }: OperationsFixture): Promise<string[]> {
  const handled: string[] = []
  for (let leased = await leaseAll(inbox); leased.length > 0; leased = await leaseAll(inbox)) {
    handled.push(...idsOf(leased))
    await inbox.settle(succeeded(leased))
  }
  return handled
}

/** Operators browse and change unfinished work, and read its history. */
export const workCases: readonly OperationsCase[] = [
  workCase('retries only dead letters, and their key then continues in order', async (fixture, work) => {
    const stored = ids(await holdKey(fixture, 'letter'))
    deepStrictEqual(await change(work, 'retry', { ids: stored }), stored.slice(0, 1))
    deepStrictEqual(await change(work, 'retry', { ids: stored }), [])
    deepStrictEqual(await handleAll(fixture), stored)
  }),
  workCase('leads from each count to its list', async (fixture, work) => {
    await holdKey(fixture, 'retry')
    await fixture.inbox.append(
      messages(5, (index) => ({
        group: 'mail',
        contractName: 'mail',
        tenantId: index < 4 ? "b'ig" : 'small',
      })),
    )
    for (const by of ['state', 'group', 'contract', 'tenant'] as const) {
      const counts = await work.count('inbox', {}, by)
      deepStrictEqual(
        counts.reduce((sum, { count }) => sum + count, 0),
        8,
      )
      for (const { name, count } of counts)
        deepStrictEqual((await readAll((range) => work.browse('inbox', { [by]: name }, range))).length, count)
    }
    deepStrictEqual(
      (await work.loads('inbox')).map(({ group, awaiting, retryScheduled, tenants }) => [
        group,
        awaiting,
        retryScheduled,
        tenants,
      ]),
      [
        ['default', 2, 1, []],
        [
          'mail',
          5,
          0,
          [
            { name: "b'ig", count: 4 },
            { name: 'small', count: 1 },
          ],
        ],
      ],
    )
  }),
  workCase('lists the running and the retrying messages', async (fixture, work) => {
    const [retrying] = ids(await holdKey(fixture, 'retry'))
    await fixture.inbox.append(messages(3, () => ({ group: 'mail' })))
    const running = idsOf(await leaseAll(fixture.inbox, { group: 'mail' }))
    const list = async (filter: AttemptedFilter) =>
      ids(await readAll(async (range) => (await work.attempted('inbox', filter, range)).items))
    deepStrictEqual(await list({ state: ['retryScheduled'] }), [retrying])
    deepStrictEqual(await list({ state: ['leased', 'retryScheduled'] }), [retrying, ...running])
    deepStrictEqual(await list({ state: ['leased', 'retryScheduled'], group: 'default' }), [retrying])
    deepStrictEqual(await work.stepLoads(), [])
  }),
  workCase(
    'selects by several states, by the kind of a dead letter, and by each id of a message',
    async ({ inbox }, work) => {
      const [dead, cancelled, waiting] = [
        aMessage({ correlationId: 'c' }),
        aMessage({ correlationId: 'c' }),
        aMessage({ causationId: 'd', idempotency: { key: 'i', mode: 'returnExisting' } }),
      ]
      await inbox.append([dead])
      await inbox.settle([deadLettered(only(await leaseAll(inbox)))])
      await inbox.append([cancelled, waiting])
      await change(work, 'cancel', { ids: [cancelled.id] })
      for (const [filter, expected] of [
        [{ state: ['awaiting', 'parked'] }, [dead, cancelled, waiting]],
        [{ state: ['awaiting', 'parked'], parked: 'failed' }, [dead, waiting]],
        [{ state: 'parked', parked: 'cancelled' }, [cancelled]],
        [{ state: ['awaiting', 'parked'], correlationId: 'c' }, [dead, cancelled]],
        [{ causationId: 'd' }, [waiting]],
        [{ sourceId: waiting.id }, [waiting]],
        [{ idempotencyKeys: ['i', 'other'] }, [waiting]],
      ] as const) {
        const listed = await readAll((range) => work.browse('inbox', filter, range))
        deepStrictEqual(ids(listed.map(({ message }) => message)), ids(expected))
      }
    },
  ),
  workCase(
    'keeps a change within its states, and all batches of an action within its total',
    async ({ inbox }, work) => {
      const stored = messages(5)
      await inbox.append(stored.slice(0, 1))
      await inbox.settle(succeeded(await leaseAll(inbox)))
      await inbox.append(stored.slice(1))
      const purge = {
        action: 'purge',
        axis: 'inbox',
        filter: { ids: ids(stored) },
        states: ['awaiting'],
      } as const
      deepStrictEqual(await work.preview(purge), 4)
      const actionId = aMessage().id
      const submit = async (after?: ListPosition): Promise<string[]> => {
        const batch = await work.changeMessages(purge, { ...note, actionId }, { limit: 2, total: 3, after })
        return [...batch.ids, ...(batch.next === undefined ? [] : await submit(batch.next))]
      }
      const deleted = (await Promise.all([submit(), submit(), submit()])).flat().sort()
      deepStrictEqual(deleted, ids(stored.slice(2)).sort())
      deepStrictEqual((await work.changedBy(actionId)).toSorted(), deleted)
      deepStrictEqual(await work.effectsOf(actionId), { deleted: { selected: 3, relatives: 0 } })
    },
  ),
  workCase('lists held keys, and finds the due heads among them', async (fixture, work) => {
    const [a, b, c] = [
      await holdKey(fixture, 'retry', 'a'),
      await holdKey(fixture, 'letter', 'b'),
      await holdKey(fixture, 'retry', 'c'),
    ]
    const single = aMessage({ orderingKey: 'd' })
    await fixture.inbox.append([single])
    deepStrictEqual(
      (await readAll(async (range) => (await work.heldKeys('inbox', range)).items)).map(
        ({ message, letter, count }) => [(letter ?? message).id, count],
      ),
      [
        [at(a, 0).id, 3],
        [at(b, 0).id, 2],
        [at(c, 0).id, 3],
      ],
    )
    deepStrictEqual(
      (await work.front('inbox')).map(({ message }) => message.id),
      [at(b, 1).id, single.id],
    )
    deepStrictEqual(
      only(await work.browse('inbox', { ids: [at(a, 2).id] }, all)).item.predecessor?.id,
      at(a, 0).id,
    )
  }),
  ...(
    [
      ['runNow', 'retry'],
      ['cancel', 'retry'],
      ['purge', 'retry'],
      ['skip', 'letter'],
      ['purge', 'letter'],
    ] as const
  ).map(([action, by]) =>
    workCase(`continues a key in order after ${action} of the ${by} that holds it`, async (fixture, work) => {
      const stored = ids(await holdKey(fixture, by))
      const first = { ids: stored.slice(0, 1) }
      deepStrictEqual([await change(work, action, first), await change(work, action, first)], [first.ids, []])
      deepStrictEqual(await handleAll(fixture), stored.slice(action === 'runNow' ? 0 : 1))
      const kept = await work.browse('inbox', { state: 'parked' }, all)
      deepStrictEqual(
        kept.map(({ item }) => item.isSetAside),
        action === 'cancel' || action === 'skip' ? [true] : [],
      )
    }),
  ),
  workCase(
    'runs a delayed message once after runNow, or after a cancel and a requeue',
    async (fixture, work) => {
      const stored = messages(3, (index) => ({ visibility: { afterMs: 600_000 + index } }))
      await fixture.inbox.append(stored)
      await change(work, 'runNow', { ids: [at(stored, 1).id] })
      await fixture.inbox.requeue({ ids: await change(work, 'cancel', { ids: [at(stored, 2).id] }) })
      deepStrictEqual(await handleAll(fixture), ids(stored.slice(1)))
    },
  ),
  workCase('fences a cancelled lease, and purges none', async (fixture, work) => {
    const stored = messages(3, () => ({ orderingKey: 'k' }))
    await fixture.inbox.append(stored)
    const running = only(await leaseAll(fixture.inbox, { maxPerKey: 1 }))
    deepStrictEqual(await change(work, 'purge', { state: 'leased' }), [])
    await change(work, 'cancel', { state: 'leased' })
    deepStrictEqual(await fixture.inbox.renew([running.lease], 1000), ['lost'])
    deepStrictEqual(await fixture.inbox.settle(succeeded([running])), ['leaseLost'])
    deepStrictEqual(await handleAll(fixture), ids(stored.slice(1)))
  }),
  workCase('corrects a message in its place, and still recognizes the original', async (fixture, work) => {
    const { inbox } = fixture
    const stored = await holdKey(fixture, 'letter')
    const first = at(stored, 0)
    const filter = { ids: [first.id] }
    for (const text of ['1', '2'])
      await work.changeMessages(
        { action: 'correct', axis: 'inbox', filter, body: Buffer.from(text) },
        note,
        all,
      )
    deepStrictEqual([...((await inbox.get(first.id))?.message.body ?? [])], [50])
    deepStrictEqual([...((await work.originalBody('inbox', first.id)) ?? [])], [...first.body])
    await inbox.append([first])
    await inbox.requeue(filter)
    deepStrictEqual(await handleAll(fixture), ids(stored))
    await fixture.pass(20)
    await inbox.runRetention({ retentionMs: 1 })
    await inbox.append([first])
    deepStrictEqual(await work.originalBody('inbox', first.id), undefined)
    ok(!JSON.stringify(await work.pastFailures('inbox', first.id, all)).includes('private'))
  }),
  workCase('keeps counts and failures after a redrive or purge', async (fixture, work) => {
    for (const key of ['a', 'b', 'c']) await holdKey(fixture, 'letter', key)
    await work.record('inbox')
    await fixture.inbox.requeue({ orderingKey: 'a' })
    await change(work, 'purge', { state: 'parked' })
    await handleAll(fixture)
    const point = only(await work.history('inbox', { from: new Date(0), stepMs: 6e13, group: 'default' }))
    deepStrictEqual([point.succeeded, point.deadLettered, point.backlog], [7, 3, 6])
    deepStrictEqual(
      (await readAll((range) => work.pastFailures('inbox', undefined, range))).map(({ failures }) => [
        only(failures).code,
        only(failures).text,
      ]),
      [
        ['POISON', undefined],
        ['POISON', undefined],
        ['POISON', 'private'],
      ],
    )
  }),
  workCase('counts the stored contract versions, if it can', async ({ inbox, outbox, timers }, work) => {
    const of = (contractVersion: number) => aMessage({ contractName: 'c', contractVersion })
    await inbox.append([of(1), of(2), of(2)])
    const leased = await leaseAll(inbox)
    await inbox.settle([
      deadLettered(at(leased, 0)),
      { kind: 'succeeded', lease: at(leased, 1).lease },
      { kind: 'succeeded', lease: at(leased, 2).lease, completion: { result: '1', resultVersion: 3 } },
    ])
    await inbox.append([of(4), of(4)])
    await timers.set({ key: 'a', message: of(5), due: { afterMs: 600_000 } })
    await outbox.append([of(6)])
    await outbox.settle(succeeded(await leaseAll(outbox)))
    const counts: Record<string, number> = {}
    for await (const { contractName, contractVersion, place, group, count } of work.versionUses()) {
      const key = [contractName, contractVersion, place, group].join(' ').trim()
      counts[key] = (counts[key] ?? 0) + count
    }
    deepStrictEqual(counts, {
      'c 1 deadLetters default': 1,
      'c 3 results': 1,
      'c 4 unfinished default': 2,
      'c 5 timers': 1,
      'c 6 outbox': 1,
    })
  }),
  workCase('moves and cancels timers until they fire', async ({ timers }, work) => {
    const message = aMessage()
    const timer = (key: string) => ({ key, contractName: message.contractName })
    await timers.set({ key: 'a', message, due: { afterMs: 600_000 } })
    await timers.set({ key: 'b', message: aMessage(), due: { at: new Date(0) } })
    ok(await work.changeService({ action: 'moveTimer', timer: timer('a'), to: new Date(0) }, note))
    ok(await work.changeService({ action: 'cancelTimer', timer: timer('b') }, note))
    deepStrictEqual([await timers.fire((row) => [row]), await work.firedTimers('a')], [1, [message.id]])
    ok(!(await work.changeService({ action: 'cancelTimer', timer: timer('a') }, note)))
    deepStrictEqual(
      (await readAll((range) => work.actions(undefined, range))).map(({ action }) => action),
      ['cancelTimer', 'moveTimer'],
    )
  }),
]
