import { deepStrictEqual } from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import type { InboxStore } from '@litebus/core'
import type { StepRecord } from '@litebus/core/adapter'
import { aMessage, leaseAll, only } from '../../store/support.ts'
import { aLease, hourMs, statesOf, type BusCase } from '../support.ts'

const concern = 'steps'
const finished: StepRecord = {
  name: 'it\'s "$1" é',
  kind: 'step',
  position: 1,
  startedAt: 1,
  endedAt: 2,
  value: '1',
}
const namesOf = async (inbox: InboxStore, { id }: { readonly id: string }): Promise<string[]> =>
  (await inbox.steps.read(id)).map(({ name }) => name)

/** The steps, signals and children of workflows. */
export const stepCases: readonly BusCase[] = [
  {
    concern,
    title: 'a step commits with its work, unless its lease is lost, and a wake ends a postponement',
    async run({ storage }) {
      const inbox = storage.inbox
      const lost = await aLease(inbox)
      deepStrictEqual(await inbox.steps.wake([lost]), [lost.id])
      await inbox.release([lost], { delayMs: hourMs })
      deepStrictEqual(await inbox.steps.wake([lost]), [])
      const { lease } = only(await leaseAll(inbox))
      deepStrictEqual(await inbox.steps.save(lost, finished), 'leaseLost')
      for (const held of [lost, lease]) {
        const sent = aMessage()
        const result = await inbox.steps.saveInTransaction(
          held,
          (transaction) => inbox.append([sent], { transaction }).then(() => finished),
          { group: 'default', signal: new AbortController().signal },
        )
        deepStrictEqual(
          [result, await statesOf(inbox, sent), await namesOf(inbox, lease)],
          held === lost ? ['leaseLost', [undefined], []] : ['applied', ['awaiting'], [finished.name]],
        )
      }
    },
  },
  {
    concern,
    title: 'steps and the cancellation of children follow moved messages, and a purge deletes the steps',
    async run({ storage }) {
      const inbox = storage.inbox
      const [parent, child] = [await aLease(inbox), await aLease(inbox)]
      const [movedParent, movedChild] = [aMessage(), aMessage()]
      await inbox.steps.save(parent, {
        ...finished,
        kind: 'children',
        endedAt: undefined,
        children: [child.id],
      })
      await inbox.forward(parent, [movedParent])
      await inbox.forward(child, [movedChild])
      deepStrictEqual(await namesOf(inbox, movedParent), [finished.name])
      await inbox.jobs.cancel(movedParent.id)
      deepStrictEqual(only(await inbox.jobs.read([movedChild.id])).state, 'cancelled')
      await inbox.purge({ states: ['succeeded'] })
      deepStrictEqual(await namesOf(inbox, movedParent), [])
    },
  },
  ...(['signal', 'child'] as const).map((cause): BusCase => ({
    concern,
    title: `a ${cause} wakes its workflow, even if that is postponed afterwards`,
    async run({ storage }) {
      const { inbox } = storage
      const { steps } = inbox
      const { workflows } = steps
      const [parent, child] = [await aLease(inbox), await aLease(inbox)]
      const wait = { position: 1, startedAt: 1, writer: 'workflow' } as const
      await steps.save(parent, { ...wait, name: 'a', kind: 'children', children: [child.id] })
      await steps.save(parent, { ...wait, name: 'b', kind: 'sleep', signals: [finished.name] })
      const job = { jobId: parent.id, jobName: aMessage().contractName, tenantId: undefined }
      const send = (id: string): Promise<string> =>
        workflows.signal(
          Promise.resolve({ ...job, id, name: finished.name, value: '1', limits: { count: 1, bytes: 9 } }),
        )
      const id = randomUUID()
      if (cause === 'child') await inbox.settle([{ kind: 'succeeded', lease: child }])
      else
        deepStrictEqual(
          [await send(id), await send(id), await send(randomUUID())],
          ['sent', 'alreadySent', 'full'],
        )
      deepStrictEqual(await leaseAll(inbox), [])
      await inbox.release([parent], { delayMs: hourMs })
      const { lease, hasSteps } = only([...(await leaseAll(inbox)), ...(await leaseAll(inbox))])
      deepStrictEqual([lease.id, hasSteps], [parent.id, true])
    },
  })),
]
