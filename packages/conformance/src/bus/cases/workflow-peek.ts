import { deepStrictEqual } from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import type { Lease, StepRecord } from '@litebus/core/adapter'
import type { BusStorageFixture } from '../bus-storage-fixture.ts'
import { aLease, type BusCase } from '../support.ts'

const started: StepRecord = { name: 'a', kind: 'step', position: 1, startedAt: 1, writer: 'workflow' }

function partsOf({ storage }: BusStorageFixture) {
  const inbox = storage.inbox
  const { lifetime } = inbox.steps.workflows
  return { inbox, steps: inbox.steps, lifetime: lifetime }
}

/** The reading of jobs without a lease, on which `checkWorkflows` relies. */
export const peekCases: readonly BusCase[] = [
  {
    concern: 'steps',
    title: 'peek reads a job as open does, while it runs, while it waits and as a dead letter',
    async run(fixture) {
      const { inbox, steps, lifetime } = partsOf(fixture)
      const begin = async (revision: number): Promise<Lease> => {
        const lease = await aLease(inbox)
        await lifetime.open(lease, {
          terms: { revision, onCancel: 'throw' },
          accepted: { version: 1, value: 'payload' },
        })
        await steps.save(lease, { ...started, name: 'z', endedAt: 2, value: String(revision) })
        await steps.save(lease, { ...started, position: 2, follows: 'z', dueAt: 9 })
        return lease
      }
      const [running, waiting, dead] = [await begin(2), await begin(3), await begin(4)]
      await inbox.jobs.cancel(running.id)
      const expected = new Map<string, unknown>()
      for (const lease of [running, waiting, dead]) expected.set(lease.id, await lifetime.open(lease))
      await inbox.release([waiting])
      await inbox.settle([{ kind: 'deadLettered', lease: dead, category: 'UNKNOWN', code: 'FAILED' }])
      deepStrictEqual(new Map(await lifetime.peek([...expected.keys()])), expected)
    },
  },
  {
    concern: 'steps',
    title: 'a step keeps the type notes of its value',
    async run(fixture) {
      const { inbox, steps, lifetime } = partsOf(fixture)
      const lease = await aLease(inbox)
      await lifetime.open(lease, { terms: {} })
      await steps.save(lease, started)
      await steps.save(lease, { ...started, endedAt: 2, value: '"1"', valueTypes: '"bigint"' })
      const opened = await lifetime.open(lease)
      const peeked = new Map(await lifetime.peek([lease.id])).get(lease.id)
      for (const read of [
        await steps.read(lease.id),
        typeof opened === 'object' ? opened.steps : [],
        peeked?.steps,
      ])
        deepStrictEqual(
          read?.map(({ valueTypes }) => valueTypes),
          ['"bigint"'],
        )
    },
  },
  {
    concern: 'steps',
    title: 'peek returns each asked row that exists, also without a workflow, and changes none',
    async run(fixture) {
      const { inbox, steps, lifetime } = partsOf(fixture)
      const [opened, resumable, plain] = [await aLease(inbox), await aLease(inbox), await aLease(inbox)]
      for (const lease of [opened, await aLease(inbox)]) await lifetime.open(lease, { terms: {} })
      await steps.save(resumable, { ...started, writer: 'resumable' })
      const ids = [opened.id, resumable.id, plain.id]
      const before = await lifetime.open(plain)
      const found = await lifetime.peek([...ids, randomUUID()])
      deepStrictEqual([found.size, (await lifetime.peek([])).size], [3, 0])
      deepStrictEqual(
        ids.map((id) => [found.get(id)?.isWorkflow, found.get(id)?.steps.length, found.get(id)?.revision]),
        [
          [true, 0, 1],
          [false, 1, 1],
          [false, 0, 1],
        ],
      )
      deepStrictEqual(await lifetime.open(plain), before)
    },
  },
]
