import { deepStrictEqual, ok } from 'node:assert/strict'
import { defineContract, failureOf, type InboxStore } from '@litebus/core'
import type { JobRecord, JobState, Lease, Completion } from '@litebus/core/adapter'
import { createContractRegistry } from '@litebus/core/internal'
import { aMessage, at, deadLettered, idsOf, leaseAll, messages, only, retried } from '../../store/support.ts'
import { aLease, allOf, hourMs, type BusCase } from '../support.ts'

const concern = 'jobs'
const nothing = (): Promise<void> => Promise.resolve()
const awkward = 'it\'s "$1" \\ \0 é'
const resultOf = (lease: Lease): Completion => ({
  result: JSON.stringify([lease.id, awkward]),
  resultVersion: 7,
})
const read = async (inbox: InboxStore, { id }: { readonly id: string }): Promise<Partial<JobRecord>> =>
  (await inbox.jobs.read([id]))[0] ?? {}
const failed = failureOf(defineContract({ name: 'charge', version: 1 }))

/** Results, progress, cancellation, and the messages of `failureOf`. */
export const jobCases: readonly BusCase[] = [
  {
    concern,
    needs: allOf('transaction'),
    title: 'each kind of completion stores its result, unless its lease is lost',
    async run({ storage }) {
      const { inbox } = storage
      const completions: ((leases: Lease[], of: (lease: Lease) => Completion) => unknown)[] = [
        (leases, of) =>
          inbox.settle(leases.map((lease) => ({ kind: 'succeeded', lease, completion: of(lease) }))),
        (leases, of) =>
          Promise.all(
            leases.map((lease) => inbox.completeInTransaction(lease, () => Promise.resolve(of(lease)))),
          ),
        (leases, of) => inbox.completeBatchInTransaction(leases, () => Promise.resolve(leases.map(of))),
        (leases, of) =>
          storage.transaction?.(async (transaction) => {
            for (const lease of leases) await inbox.completeIn(lease, transaction, of(lease))
          }),
      ]
      const stale = (): Completion => ({ result: '"stale"' })
      for (const complete of completions) {
        await inbox.append(messages(2))
        const lost = (await leaseAll(inbox)).map(({ lease }) => lease)
        await inbox.release(lost)
        const leases = (await leaseAll(inbox)).map(({ lease }) => lease)
        deepStrictEqual(leases.length, 2)
        await complete(lost, stale)
        await complete(leases, resultOf)
        await complete(lost, stale)
        for (const lease of leases) {
          // A store need not report versions.
          const { result, resultVersion = 7 } = await read(inbox, lease)
          deepStrictEqual({ result, resultVersion }, resultOf(lease))
        }
      }
    },
  },
  {
    concern,
    title: 'a result without a version has that of its message, if the store reports versions',
    async run({ storage: { inbox } }) {
      await inbox.append(messages(2, () => ({ contractVersion: 3 })))
      const leases = (await leaseAll(inbox)).map(({ lease }) => lease)
      await inbox.settle(
        leases.map((lease, index) => ({
          kind: 'succeeded',
          lease,
          completion: index === 0 ? resultOf(lease) : { result: '1' },
        })),
      )
      const versions = await Promise.all(
        leases.map(async (lease) => (await read(inbox, lease)).resultVersion),
      )
      if (versions.some((version) => version !== undefined)) deepStrictEqual(versions, [7, 3])
    },
  },
  {
    concern,
    title: 'a list has the rows of one contract and tenant in the wanted states, newest first',
    async run({ storage: { inbox } }) {
      const own = { contractName: 'export', tenantId: 'acme' }
      await inbox.append(messages(5, () => own))
      const envelopes = await leaseAll(inbox)
      const [succeeded, dead, cancelled, running, moved] = idsOf(envelopes)
      await inbox.settle([
        { kind: 'succeeded', lease: at(envelopes, 0).lease },
        deadLettered(at(envelopes, 1)),
      ])
      await inbox.jobs.cancel(cancelled ?? '')
      const waiting = aMessage(own)
      await inbox.forward(at(envelopes, 4).lease, [waiting])
      const unscoped = aMessage({ contractName: 'export' })
      await inbox.append([
        unscoped,
        aMessage({ ...own, tenantId: 'acme ' }),
        aMessage({ ...own, contractName: 'other' }),
      ])

      const byState = { waiting: waiting.id, running, cancelled, failed: dead, succeeded }
      const states = Object.keys(byState) as JobState[]
      const list = (more: object) => inbox.jobs.list({ ...own, states, limit: 100, ...more })
      const idsIn = async (more: object): Promise<string[]> => (await list(more)).map(({ id }) => id)
      for (const state of states) deepStrictEqual(await idsIn({ states: [state] }), [byState[state]])
      deepStrictEqual(await idsIn({}), Object.values(byState))
      deepStrictEqual(await idsIn({ before: at(await list({}), 1).sequence, limit: 2 }), [cancelled, dead])
      deepStrictEqual([await idsIn({ tenantId: '' }), await idsIn({ states: [] })], [[unscoped.id], []])
      deepStrictEqual((await read(inbox, { id: moved ?? '' })).tenantId, 'acme')
    },
  },
  {
    concern,
    title: 'a dead letter keeps the identity of its error',
    async run({ storage: { inbox } }) {
      await inbox.append([aMessage()])
      const { lease } = only(await leaseAll(inbox))
      const errorIdentity = JSON.stringify({ classNames: [awkward] })
      await inbox.settle([{ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'NO', errorIdentity }])
      deepStrictEqual((await read(inbox, lease)).failure?.errorIdentity, errorIdentity)
    },
  },
  {
    concern,
    title: 'progress is fenced and outlasts a retry; a result expires with the payload',
    async run({ storage }) {
      const inbox = storage.inbox
      await inbox.append([aMessage()])
      const first = only(await leaseAll(inbox))
      await inbox.jobs.setProgress(first.lease, '1')
      await inbox.settle([retried(first)])
      const { lease } = only(await leaseAll(inbox))
      await inbox.jobs.setProgress(first.lease, '2')
      const course = async (): Promise<unknown[]> => {
        const { state, progress, result } = await read(inbox, lease)
        return [state, progress, result]
      }
      deepStrictEqual(await course(), ['leased', '1', undefined])
      await inbox.settle([{ kind: 'succeeded', lease, completion: { result: '' } }])
      deepStrictEqual(await course(), ['succeeded', undefined, ''])
      await inbox.runRetention({ retentionMs: 0, dedupRetentionMs: hourMs })
      deepStrictEqual(await course(), ['succeeded', undefined, undefined])
      await inbox.purge({ ids: [lease.id] })
      deepStrictEqual(await read(inbox, lease), {})
    },
  },
  {
    concern,
    title: 'a cancellation fences the lease, frees the key and leaves no dead letter',
    async run({ storage }) {
      const inbox = storage.inbox
      const rows = messages(3, () => ({ orderingKey: 'k' }))
      await inbox.append(rows)
      const { lease } = only(await leaseAll(inbox, { maxPerKey: 1 }))
      for (const { id } of [at(rows, 1), lease]) ok(await inbox.jobs.cancel(id))
      deepStrictEqual(await inbox.completeInTransaction(lease, nothing), 'leaseLost')
      deepStrictEqual(idsOf(await leaseAll(inbox)), [at(rows, 2).id])
      deepStrictEqual((await read(inbox, lease)).state, 'cancelled')
      deepStrictEqual([await inbox.jobs.cancel(lease.id), (await inbox.statusCounts()).parked], [false, 0])
    },
  },
  {
    concern,
    title: 'a forwarded row names its successor',
    async run({ storage: { inbox } }) {
      const lease = await aLease(inbox)
      const successor = aMessage({ group: 'mail' })
      await inbox.forward(lease, [successor])
      deepStrictEqual((await read(inbox, lease)).movedTo, successor.id)
    },
  },
  {
    concern,
    title: 'each dead letter writes one message per handler of its failure',
    async run({ storage }) {
      const { inbox, subscriptions } = storage
      for (const group of ['before', 'after'])
        await subscriptions.add([{ contract: failed.name, group, lineage: 'before' }])
      const inherited = { tenantId: 't', correlationId: awkward, headers: { originalId: awkward } }
      const { id: messageId } = aMessage()
      const charge = aMessage({
        ...inherited,
        contractName: 'charge',
        contractVersion: 1,
        body: Buffer.from('\n7'),
        orderingKey: 'k',
        originalId: messageId,
      })
      await inbox.append([charge])
      for (const code of ['FIRST', 'SECOND']) {
        await inbox.requeue({ ids: [charge.id] })
        const outcome = { ...deadLettered(only(await leaseAll(inbox)), code), text: 'a\n"b"' }
        await inbox.settle([outcome])
        await inbox.settle([outcome])
        const reaction = only(await leaseAll(inbox, { group: 'after' }))
        const { tenantId, correlationId, headers, causationId, orderingKey, lineage, body } = reaction.message
        const { message } = await createContractRegistry([failed]).decode(failed.name, 1, body)
        const failure = { category: 'VALIDATION', code, text: outcome.text }
        deepStrictEqual(message, {
          message: 7,
          messageId,
          orderingKey: 'k',
          group: 'default',
          attempts: 1,
          failure,
        })
        deepStrictEqual({ tenantId, correlationId, headers }, inherited)
        deepStrictEqual([causationId, orderingKey, lineage], [messageId, undefined, 'before'])
        await inbox.settle([deadLettered(reaction)])
      }
      deepStrictEqual((await inbox.query({})).records.length, 3)
    },
  },
]
