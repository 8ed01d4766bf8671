import { deepStrictEqual, ok } from 'node:assert/strict'
import type { InboxStore, StoredMessage } from '@litebus/core'
import type { KeyRole, Lease, NewMessage } from '@litebus/core/adapter'
import { createKeyRouter, forwardedCopy, jobKeyName, type KeyRouter } from '@litebus/core/internal'
import { aMessage, deadLettered, leaseAll, only, succeeded } from '../../store/support.ts'
import type { BusStorageCapabilities, BusStorageFixture } from '../bus-storage-fixture.ts'
import { allOf, hourMs, type BusCase } from '../support.ts'

type Keys = Partial<Record<KeyRole, readonly string[]>>

const [jobGroup, laterGroup, eventGroup] = ['flows', 'later', 'flows-events']
const { contractName } = aMessage()
const limits = { count: 9, bytes: 9999 }

/** A message whose body lists its keys. */
const withKeys = (group: string, keys: Keys, over: Partial<NewMessage>): NewMessage =>
  aMessage({ group, body: Buffer.from(JSON.stringify(keys)), ...over })

function routerOn(inbox: InboxStore): KeyRouter {
  const keysOf = ({ body }: StoredMessage) =>
    Object.entries(JSON.parse(Buffer.from(body).toString()) as Keys).flatMap(([role, keys]) =>
      keys.map((key) => ({ role: role as KeyRole, key })),
    )
  return createKeyRouter({
    ...{ inbox, jobName: contractName, name: () => 'flow', isFromSql: () => false },
    kindsOf: (side) =>
      (side === 'jobs' ? [jobGroup, laterGroup] : [eventGroup]).map((group) => ({ group, contractName })),
    keysOf: (message) => Promise.resolve(keysOf(message)),
    signalOf: ({ id }) => Promise.resolve({ value: JSON.stringify({ id, body: '' }), limits }),
  })
}

function partsOf({ storage: { inbox } }: BusStorageFixture) {
  const router = routerOn(inbox)
  const store = async (message: NewMessage): Promise<string> => {
    await inbox.append([message])
    return message.id
  }
  const leases = (group: string) => leaseAll(inbox, { group })
  const deliver = async ({ id, sequence }: Lease): Promise<void> => {
    deepStrictEqual(await router.deliver({ id, sequence: Number(sequence) }), undefined)
  }
  return {
    ...{ inbox, router, leases, deliver },
    job: (keys: readonly string[], over: Partial<NewMessage> = {}) =>
      store(withKeys(jobGroup, { job: keys }, over)),
    event: (keys: Keys, over: Partial<NewMessage> = {}) => store(withKeys(eventGroup, keys, over)),
    /** Handles the due events, the newest first. */
    handleEvents: async (): Promise<void> => {
      for (const envelope of (await leases(eventGroup)).reverse()) {
        await deliver(envelope.lease)
        await inbox.settle(succeeded([envelope]))
      }
    },
    statesOf: async (...ids: readonly string[]): Promise<string[]> => {
      const records = await inbox.jobs.read(ids)
      return ids.map((id) => only(records.filter((one) => one.id === id)).state)
    },
    /** The events that a job has got as signals. */
    signalsOf: async (id: string): Promise<string[]> =>
      (await inbox.steps.workflows.readSignals(id, { limit: 9 })).map(
        ({ value }) => (JSON.parse(value) as { readonly id: string }).id,
      ),
  }
}

function aCase(
  title: string,
  run: (parts: ReturnType<typeof partsOf>, fixture: BusStorageFixture) => Promise<void>,
  ...needs: readonly (keyof BusStorageCapabilities)[]
): BusCase {
  return {
    concern: 'job keys',
    needs: allOf(...needs),
    title,
    run: (fixture) => run(partsOf(fixture), fixture),
  }
}

/** Events that cancel or signal jobs by a business key. The cases run the bus's own logic on the store. */
export const jobKeyCases: readonly BusCase[] = [
  aCase('an event reaches a job that has never run', async ({ job, event, handleEvents, ...seen }) => {
    const [waiting, cancelled] = [await job(['a']), await job(['b'], { visibility: { afterMs: hourMs } })]
    const signal = await event({ signal: ['a'] })
    await event({ cancel: ['b'] })
    await handleEvents()
    deepStrictEqual(await seen.signalsOf(waiting), [signal])
    deepStrictEqual(await seen.statesOf(waiting, cancelled), ['awaiting', 'cancelled'])
  }),
  aCase('an event does not reach a job that was stored after it', async ({ job, event, router, ...seen }) => {
    await event({ cancel: ['a'], signal: ['a'] })
    const id = await job(['a'])
    await router.prepare(id)
    await seen.handleEvents()
    deepStrictEqual([await seen.statesOf(id), await seen.signalsOf(id)], [['awaiting'], []])
  }),
  aCase('an event that is handled twice has one effect', async ({ job, event, leases, deliver, ...seen }) => {
    const [waiting, cancelled] = [await job(['a']), await job(['b'])]
    const id = await event({ signal: ['a'], cancel: ['b'] })
    const { lease } = only(await leases(eventGroup))
    await deliver(lease)
    await deliver(lease)
    deepStrictEqual([await seen.signalsOf(waiting), await seen.statesOf(cancelled)], [[id], ['cancelled']])
  }),
  aCase(
    'two events become two signals in their order, which are no dead letters if the job ends without them',
    async ({ inbox, job, event, handleEvents, signalsOf, leases }) => {
      const id = await job(['a', 'b'])
      const events = [await event({ signal: ['b'] }), await event({ signal: ['a'] })]
      await handleEvents()
      deepStrictEqual(await signalsOf(id), events)
      const envelope = only(await leases(jobGroup))
      await inbox.steps.workflows.lifetime.open(envelope.lease, { terms: {} })
      await inbox.settle(succeeded([envelope]))
      await leases(jobGroup)
      deepStrictEqual((await inbox.query({ states: ['parked'] })).records, [])
    },
  ),
  aCase('an event reaches each job with its key and tenant', async ({ inbox, job, event, ...seen }) => {
    const many = Array.from({ length: 105 }, () => withKeys(jobGroup, { job: ['a'] }, { tenantId: 'acme' }))
    await inbox.append(many)
    const others = [
      await job(['a']),
      await job(['a'], { tenantId: 'zenith' }),
      await job(['A', 'a '], { tenantId: 'acme' }),
    ]
    await event({ cancel: ['a'] }, { tenantId: 'acme' })
    await seen.handleEvents()
    deepStrictEqual(new Set(await seen.statesOf(...many.map(({ id }) => id))), new Set(['cancelled']))
    deepStrictEqual(await seen.statesOf(...others), ['awaiting', 'awaiting', 'awaiting'])
  }),
  aCase(
    'an event without a job, or without a key, succeeds',
    async ({ job, event, handleEvents, statesOf }) => {
      const ids = [await job([]), await event({ cancel: ['a'] }), await event({})]
      await handleEvents()
      deepStrictEqual(await statesOf(...ids), ['awaiting', 'succeeded', 'succeeded'])
    },
  ),
  aCase(
    'an event cancels earlier jobs, but not the one that it has started',
    async ({ job, event, ...seen }) => {
      const [earlier, started] = [await job(['a']), await job(['a'])]
      await event({ cancel: ['a'] }, { sourceId: started })
      await seen.router.prepare(started)
      await seen.handleEvents()
      deepStrictEqual(await seen.statesOf(earlier, started), ['cancelled', 'awaiting'])
    },
  ),
  aCase(
    'a run first applies the events that are due, but not handled',
    async ({ job, event, router, ...seen }) => {
      const ids = [await job(['a']), await job(['b']), await job(['c'])] as const
      await event({ cancel: ['a'] })
      const signal = await event({ signal: ['b'] })
      await event({ cancel: ['c'] }, { visibility: { afterMs: hourMs } })
      await seen.leases(jobGroup)
      for (const id of ids) await router.prepare(id)
      deepStrictEqual(await seen.statesOf(...ids), ['cancelled', 'leased', 'leased'])
      deepStrictEqual(await seen.signalsOf(ids[1]), [signal])
    },
  ),
  aCase(
    'a dead letter keeps its signal and its cancellation for a redrive',
    async ({ inbox, job, event, ...seen }) => {
      const ids = [await job(['a']), await job(['b'])] as const
      await inbox.settle((await seen.leases(jobGroup)).map((one) => deadLettered(one)))
      const id = await event({ signal: ['a'], cancel: ['b'] })
      await seen.handleEvents()
      deepStrictEqual(await seen.statesOf(...ids), ['parked', 'parked'])
      await inbox.requeue({ states: ['parked'] })
      for (const one of ids) await seen.router.prepare(one)
      deepStrictEqual(
        [await seen.signalsOf(ids[0]), await seen.statesOf(...ids)],
        [[id], ['awaiting', 'cancelled']],
      )
      deepStrictEqual(only(await inbox.jobs.keys.read([ids[1]])).cancelledBy, id)
    },
  ),
  aCase('a job keeps its place when it moves to another group', async ({ inbox, job, event, ...seen }) => {
    await job(['a'])
    await event({ cancel: ['a'] })
    const { lease, message } = only(await seen.leases(jobGroup))
    const copy = forwardedCopy(message, { group: laterGroup, lineage: jobGroup })
    await inbox.forward(lease, [copy])
    await seen.handleEvents()
    deepStrictEqual(await seen.statesOf(copy.id), ['cancelled'])
  }),
  aCase(
    'an event reaches a job that has committed long after later ones',
    async ({ inbox, job, event, router, ...seen }, fixture) => {
      await job(['b'])
      const late = withKeys(jobGroup, { job: ['a'] }, {})
      const open = await fixture.begin()
      await inbox.append([late], { transaction: open.transaction })
      for (let round = 0; round < 6; round++) {
        await job(['b'])
        await router.catchUp()
        await fixture.pass(500)
      }
      await open.commit()
      await event({ cancel: ['a'] })
      await seen.handleEvents()
      deepStrictEqual(await seen.statesOf(late.id), ['cancelled'])
    },
    'callersTransactions',
  ),
  aCase(
    'jobs are listed by their key, whose entries go after a purge',
    async ({ inbox, job, router, leases }) => {
      const [purged, kept] = [await job(['a']), await job(['a', 'b'], { visibility: { afterMs: hourMs } })]
      await job(['c'], { visibility: { afterMs: hourMs } })
      await router.catchUp()
      await inbox.settle([deadLettered(only(await leases(jobGroup)))])
      const selection = { contractName, tenantId: '', states: ['waiting', 'failed'] as const, limit: 9 }
      const listed = async () =>
        (await inbox.jobs.list({ ...selection, keyName: jobKeyName('a') })).map(({ id }) => id)
      deepStrictEqual(await listed(), [kept, purged])
      await inbox.purge({ ids: [purged], states: ['parked'] })
      let after: string | undefined
      for (let calls = 0; calls === 0 || after !== undefined; calls++) {
        ok(calls < 9, 'expected prune to reach the end')
        after = await inbox.jobs.keys.prune(after, 2)
      }
      deepStrictEqual(await listed(), [kept])
    },
  ),
]
