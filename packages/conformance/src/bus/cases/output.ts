import { deepStrictEqual, ok } from 'node:assert/strict'
import type { InboxStore } from '@litebus/core'
import type { Lease, OutputEntry } from '@litebus/core/adapter'
import { aMessage, at, leaseAll, messages, only } from '../../store/support.ts'
import { aLease, hourMs, type BusCase } from '../support.ts'

const concern = 'output'
const awkward = 'it\'s "$1" \\ é'
const entry = (position: number, step: string, value?: string): OutputEntry => ({
  position,
  step,
  value,
  size: Buffer.byteLength(value ?? ''),
})
const write = async (inbox: InboxStore, lease: Lease, ...entries: OutputEntry[]): Promise<string> =>
  only(await inbox.output.append([{ lease, entries }]))
const read = async (inbox: InboxStore, { id }: { readonly id: string }): Promise<OutputEntry[]> =>
  only(await inbox.output.read([{ id, after: 0 }], { maxEntries: 100, maxBytes: 2 ** 20 })).entries.map(
    ({ position, step, value, size }) => ({ position, step, value, size }),
  )

/** The output of jobs. */
export const outputCases: readonly BusCase[] = [
  {
    concern,
    title: 'one call stores the output of each lease that stands, and a repeat changes nothing',
    async run({ storage: { inbox } }) {
      await inbox.append(messages(2))
      const leases = (await leaseAll(inbox)).map(({ lease }) => lease)
      const [held, lost] = [at(leases, 0), at(leases, 1)]
      await inbox.release([lost])
      const { lease: next } = only(await leaseAll(inbox))
      const entries = [entry(1, awkward, JSON.stringify([awkward])), entry(2, '', '[2]')]
      for (let repeats = 0; repeats < 2; repeats += 1)
        deepStrictEqual(await inbox.output.append([lost, held].map((lease) => ({ lease, entries }))), [
          'lost',
          'stored',
        ])
      deepStrictEqual([await read(inbox, held), await read(inbox, next)], [entries, []])
      const hasOutput = async ({ id }: Lease) => only(await inbox.jobs.read([id])).hasOutput === true
      deepStrictEqual([await hasOutput(held), await hasOutput(next)], [true, false])
    },
  },
  {
    concern,
    title: 'a reset deletes the earlier entries of its step, and the summary has what is left',
    async run({ storage: { inbox } }) {
      const lease = await aLease(inbox)
      await write(inbox, lease, entry(1, 'a', '[1]'), entry(2, 'a ', '[22]'))
      const later = [entry(3, 'a', '[3]'), entry(4, 'a'), entry(5, 'a', '[555]')]
      for (let repeats = 0; repeats < 2; repeats += 1) await write(inbox, lease, ...later)
      deepStrictEqual(await read(inbox, lease), [entry(2, 'a ', '[22]'), ...later.slice(1)])
      deepStrictEqual(
        (await inbox.output.summarize(lease.id)).toSorted((a, b) => a.position - b.position),
        [
          { step: 'a ', position: 2, size: 4 },
          { step: 'a', position: 5, size: 5 },
        ],
      )
    },
  },
  {
    concern,
    title: 'each cursor gets its own page, which ends at either limit and has at least one entry',
    async run({ storage: { inbox } }) {
      const lease = await aLease(inbox)
      const large = JSON.stringify(['x'.repeat(100_000)])
      const values = [large, '[2]', '[3]', '[4]', '[5]']
      await write(inbox, lease, ...values.map((value, index) => entry(index + 1, '', value)))
      const pages = await inbox.output.read(
        [0, 1, 4, 5].map((after) => ({ id: lease.id, after })),
        { maxEntries: 3, maxBytes: 1000 },
      )
      deepStrictEqual(
        pages.map(({ entries, hasMore }) => [entries.map(({ value }) => value), hasMore]),
        [
          [[large], true],
          [['[2]', '[3]', '[4]'], true],
          [['[5]'], false],
          [[], false],
        ],
      )
    },
  },
  {
    concern,
    title: 'output follows a moved job, and is deleted with the payload or the row',
    async run({ storage: { inbox } }) {
      const first = await aLease(inbox)
      const entries = [entry(1, '', '[1]')]
      await write(inbox, first, ...entries)
      const moved = aMessage()
      await inbox.forward(first, [moved])
      const { lease } = only(await leaseAll(inbox))
      deepStrictEqual([await read(inbox, first), await read(inbox, moved)], [[], entries])
      deepStrictEqual(only(await inbox.jobs.read([moved.id])).hasOutput, true)
      await inbox.settle([{ kind: 'succeeded', lease }])
      deepStrictEqual(await read(inbox, moved), entries)
      await inbox.runRetention({ retentionMs: 0, dedupRetentionMs: hourMs })
      deepStrictEqual(await read(inbox, moved), [])

      const purged = await aLease(inbox)
      await write(inbox, purged, ...entries)
      await inbox.release([purged])
      await inbox.purge({ ids: [purged.id] })
      deepStrictEqual(await read(inbox, purged), [])
    },
  },
  {
    concern,
    title: 'writes of output keep no lease from being renewed',
    async run({ storage: { inbox } }) {
      const lease = await aLease(inbox)
      for (let position = 1; position <= 20; position += 1) {
        const [, renewals] = await Promise.all([
          write(inbox, lease, entry(position, '', '[1]')),
          inbox.renew([lease], hourMs),
        ])
        deepStrictEqual(renewals, ['renewed'])
      }
    },
  },
  {
    concern,
    title: 'the count of children changes with each step that has some',
    async run({ storage: { inbox } }) {
      const lease = await aLease(inbox)
      const counts = new Set(await inbox.output.countChildren([lease.id]))
      deepStrictEqual([...counts], [0])
      for (const [position, child] of messages(2).entries()) {
        await inbox.append([child])
        await inbox.steps.save(lease, {
          name: child.id,
          kind: 'children',
          position,
          startedAt: 1,
          children: [child.id],
        })
        const [ofChild, count = 0] = await inbox.output.countChildren([child.id, lease.id])
        ok(ofChild === 0 && !counts.has(count))
        counts.add(count)
      }
    },
  },
]
