import { deepStrictEqual, ok } from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import type { Lease, NewSignal, OpenedJob, StepRecord, WorkflowOpening } from '@litebus/core/adapter'
import { aMessage, eventually, leaseAll, only } from '../../store/support.ts'
import type { BusStorageCapabilities, BusStorageFixture } from '../bus-storage-fixture.ts'
import { aLease, allOf, hourMs, type BusCase } from '../support.ts'

const cleansUp: WorkflowOpening = { terms: { onCancel: 'throw' } }
const finished: StepRecord = {
  name: 'a',
  kind: 'step',
  position: 1,
  startedAt: 1,
  endedAt: 2,
  writer: 'workflow',
}

function partsOf({ storage }: BusStorageFixture) {
  const inbox = storage.inbox
  const { steps, jobs } = inbox
  const workflows = steps.workflows
  const { lifetime } = workflows
  const open = async (lease: Lease, opening?: WorkflowOpening): Promise<OpenedJob> => {
    const job = await lifetime.open(lease, opening)
    ok(typeof job === 'object', `expected a job, found ${JSON.stringify(job)}`)
    return job
  }
  return {
    ...{ inbox, steps, jobs, workflows, lifetime, open },
    /** Leases the one message that is due. */
    next: async () => only(await leaseAll(inbox)).lease,
    begin: async (opening: WorkflowOpening): Promise<Lease> => {
      const lease = await aLease(inbox)
      await open(lease, opening)
      return lease
    },
    adopt: (parent: Lease, { id }: Lease, mustFinish?: boolean) =>
      steps.save(parent, {
        ...finished,
        name: id,
        kind: 'children',
        endedAt: undefined,
        children: [id],
        mustFinish,
      }),
    fail: (lease: Lease) =>
      inbox.settle([{ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'FAILED' }]),
    redrive: () => inbox.requeue({ states: ['parked'] }),
    /** The state of each job, or `cleaningUp` or `stopping`. */
    statesOf: async (...leases: readonly Lease[]): Promise<string[]> => {
      const ids = leases.map(({ id }) => id)
      const [records, cancellations] = [await jobs.read(ids), await lifetime.readCancellations(ids)]
      return ids.map((id) => {
        const { state, isStopping } = only(records.filter((one) => one.id === id))
        if (isStopping === true) return 'stopping'
        return state !== 'cancelled' && cancellations.has(id) ? 'cleaningUp' : state
      })
    },
    signal: (job: { readonly id: string }, over: Partial<NewSignal> = {}, transaction?: unknown) =>
      workflows.signal(
        Promise.resolve({
          ...{ id: randomUUID(), jobId: job.id, jobName: aMessage().contractName, tenantId: undefined },
          ...{ name: 'paid', value: '1', limits: { count: 9, bytes: 99 }, ...over },
        }),
        transaction,
      ),
  }
}

function aCase(
  title: string,
  run: (parts: ReturnType<typeof partsOf>, fixture: BusStorageFixture) => Promise<void>,
  ...needs: readonly (keyof BusStorageCapabilities)[]
): BusCase {
  return {
    concern: 'steps',
    needs: allOf(...needs),
    title,
    run: (fixture) => run(partsOf(fixture), fixture),
  }
}

/** The options, cancellations, released keys and closed signals of workflows. */
export const lifetimeCases: readonly BusCase[] = [
  aCase('a job that a workflow has opened stays one, and its record is no step', async (parts) => {
    const { inbox, steps, jobs, lifetime, open } = parts
    const lease = await aLease(inbox)
    const onCancel = async () => only(await jobs.read([lease.id])).onCancel
    deepStrictEqual([(await open(lease)).isWorkflow, await onCancel()], [false, undefined])
    deepStrictEqual([(await open(lease, { terms: {} })).isWorkflow, await onCancel()], [true, 'unchosen'])
    deepStrictEqual((await open(lease, { terms: { onCancel: 'stop' } })).steps, [])
    await steps.save(lease, { ...finished, writer: 'resumable', value: '1' })
    const job = await open(lease)
    deepStrictEqual([job.isWorkflow, only(job.steps).writer, await onCancel()], [true, 'resumable', 'stop'])
    deepStrictEqual(job.steps, await steps.read(lease.id))
    await inbox.release([lease])
    deepStrictEqual(await lifetime.open(lease, cleansUp), 'leaseLost')
  }),
  aCase('a job keeps its first revision, and a lower one records nothing', async (parts) => {
    const { inbox, steps, jobs, open, begin } = parts
    const [second, first, begun] = [
      await begin({ terms: { revision: 2 } }),
      await begin({ terms: {} }),
      await aLease(inbox),
    ]
    await steps.save(begun, { ...finished, writer: 'resumable' })
    const revisions = []
    for (const lease of [second, first, begun])
      revisions.push((await open(lease, { terms: { revision: 3 } })).revision)
    deepStrictEqual(revisions, [2, 1, 1])
    const { revision, accepted } = await open(second, { ...cleansUp, accepted: { version: 1, value: '1' } })
    deepStrictEqual(
      [revision, accepted, only(await jobs.read([second.id])).onCancel],
      [2, undefined, 'unchosen'],
    )
  }),
  aCase('an accepted payload stays until its version changes, and ends with its message', async (parts) => {
    const { inbox, lifetime, open, begin } = parts
    const [first, upcast] = [
      { version: 1, value: 'a' },
      { version: 2, value: 'c' },
    ]
    const lease = await begin({ terms: {}, accepted: first })
    deepStrictEqual((await open(lease, { terms: {}, accepted: { version: 1, value: 'b' } })).accepted, first)
    deepStrictEqual((await open(lease, { terms: {}, accepted: upcast })).accepted, upcast)
    deepStrictEqual(await lifetime.readAccepted(lease.id), upcast)
    await inbox.settle([{ kind: 'succeeded', lease }])
    await inbox.purge({ states: ['succeeded'] })
    deepStrictEqual(await lifetime.readAccepted(lease.id), undefined)
  }),
  aCase('a cancellation leaves a running job its lease, and wakes it after its release', async (parts) => {
    const { inbox, jobs, lifetime, open, begin, next, statesOf } = parts
    const lease = await begin(cleansUp)
    deepStrictEqual(await jobs.cancel(lease.id), true)
    const { cancelledAt } = await open(lease, cleansUp)
    ok(cancelledAt !== undefined)
    deepStrictEqual([await jobs.cancel(lease.id), await leaseAll(inbox)], [true, []])
    deepStrictEqual(await lifetime.readCancellations([lease.id]), new Map([[lease.id, cancelledAt]]))
    await inbox.release([lease], { delayMs: hourMs })
    const again = await next()
    deepStrictEqual(
      [await lifetime.endAsCancelled(lease), await lifetime.endAsCancelled(again)],
      ['leaseLost', 'applied'],
    )
    deepStrictEqual(await statesOf(lease), ['cancelled'])
  }),
  aCase('a cancellation that meets the first opening either ends the job or is stored', async (parts) => {
    const { inbox, jobs, lifetime, statesOf } = parts
    for (let round = 0; round < 10; round += 1) {
      const lease = await aLease(inbox)
      const [job] = await Promise.all([lifetime.open(lease, cleansUp), jobs.cancel(lease.id)])
      deepStrictEqual(await statesOf(lease), [job === 'leaseLost' ? 'cancelled' : 'cleaningUp'])
    }
  }),
  aCase(
    'a cancellation reaches the descendants without mustFinish, and the end of the job the others',
    async (parts) => {
      const { inbox, jobs, lifetime, begin, adopt, statesOf } = parts
      const [parent, child, kept] = [await begin(cleansUp), await begin(cleansUp), await begin(cleansUp)]
      const [grandchild, late] = [await begin({ terms: { onCancel: 'stop' } }), await aLease(inbox)]
      await adopt(parent, child)
      await adopt(parent, kept, true)
      await adopt(child, grandchild)
      await jobs.cancel(parent.id)
      await adopt(parent, late)
      deepStrictEqual(await statesOf(child, grandchild, late, kept), [
        'cleaningUp',
        'stopping',
        'stopping',
        'leased',
      ])
      await lifetime.endAsCancelled(parent)
      deepStrictEqual(await statesOf(parent, kept, late), ['cancelled', 'cleaningUp', 'stopping'])
    },
  ),
  aCase('a stopping child keeps its lease, and ends as cancelled unless it succeeds', async (parts) => {
    const { inbox, jobs, begin, adopt, fail, next, statesOf } = parts
    const parent = await begin(cleansUp)
    const ends: readonly ((lease: Lease) => Promise<unknown>)[] = [
      (lease) => inbox.settle([{ kind: 'succeeded', lease }]),
      (lease) =>
        inbox.settle([{ kind: 'retry', lease, delayMs: hourMs, category: 'UNKNOWN', code: 'FAILED' }]),
      (lease) => inbox.release([lease]),
      fail,
    ]
    const children = new Map<Lease, (typeof ends)[number]>()
    for (const end of ends) children.set(await aLease(inbox), end)
    const leases = [...children.keys()]
    for (const child of leases) await adopt(parent, child)
    const told = async () => [await inbox.renew(leases, hourMs), await inbox.checkLeases(leases)]
    deepStrictEqual(await told(), [ends.map(() => 'renewed'), ends.map(() => 'held')])
    await jobs.cancel(parent.id)
    deepStrictEqual(await told(), [ends.map(() => 'stopping'), ends.map(() => 'stopping')])
    await inbox.release([parent])
    await inbox.release([await next()], { delayMs: hourMs })
    for (const [child, end] of children) await end(child)
    deepStrictEqual(await statesOf(...leases), ['succeeded', 'cancelled', 'cancelled', 'cancelled'])
    deepStrictEqual((await next()).id, parent.id)
  }),
  aCase('a stopping child takes no step, and ends after its own children', async (parts) => {
    const { inbox, steps, workflows, lifetime, begin, adopt, statesOf } = parts
    const [parent, child, grandchild] = [
      await begin({ terms: { onCancel: 'stop' } }),
      await begin({ terms: { onCancel: 'stop' } }),
      await aLease(inbox),
    ]
    await adopt(parent, child)
    await adopt(child, grandchild, true)
    await workflows.cancelChildren(parent.id, undefined, { waits: true })
    deepStrictEqual(
      [await steps.save(child, finished), await lifetime.open(grandchild, cleansUp)],
      ['leaseLost', 'leaseLost'],
    )
    await inbox.release([child])
    deepStrictEqual(
      [await leaseAll(inbox), await statesOf(child, grandchild)],
      [[], ['stopping', 'stopping']],
    )
    await inbox.release([grandchild])
    deepStrictEqual(
      [await leaseAll(inbox), await statesOf(child, grandchild)],
      [[], ['cancelled', 'cancelled']],
    )
  }),
  aCase('a stopping child ends with a lost lease, and is not leased again', async (parts, fixture) => {
    const { inbox, jobs, begin, adopt, statesOf } = parts
    const [parent, child] = [await begin(cleansUp), await aLease(inbox)]
    await adopt(parent, child)
    await jobs.cancel(parent.id)
    await inbox.renew([child], 1)
    await eventually(fixture, 'the child is cancelled', async () => {
      deepStrictEqual(await leaseAll(inbox), [])
      return only(await statesOf(child)) === 'cancelled'
    })
  }),
  aCase(
    'a cancellation is later than earlier signals and ends, and earlier than later ones',
    async (parts) => {
      const { inbox, jobs, workflows, open, begin, adopt, signal } = parts
      const [parent, early, late] = [await begin(cleansUp), await aLease(inbox), await aLease(inbox)]
      await adopt(parent, early)
      await adopt(parent, late)
      await signal(parent)
      await inbox.settle([{ kind: 'succeeded', lease: early }])
      await jobs.cancel(parent.id)
      await signal(parent)
      await inbox.release([late])
      const { cancelledAt = NaN } = await open(parent)
      const times = [
        ...(await workflows.readSignals(parent.id, { limit: 2 })).map(({ sentAt }) => sentAt),
        (await workflows.measureChildren([early.id])).endedAt,
        (await workflows.measureChildren([late.id])).endedAt,
      ]
      deepStrictEqual(
        times.map((time) => Math.sign(time - cancelledAt)),
        [-1, 1, -1, 1],
      )
    },
  ),
  aCase('a redrive keeps the cancellation, and reopens no aborted step', async (parts) => {
    const { steps, jobs, open, begin, next, fail, redrive } = parts
    const lease = await begin(cleansUp)
    await jobs.cancel(lease.id)
    await steps.save(lease, { ...finished, failureCode: 'JOB_CANCELLED', hasFailures: true })
    const before = await open(lease)
    await fail(lease)
    await redrive()
    deepStrictEqual(await open(await next()), before)
    const { onCancel, isCleaningUp } = only(await jobs.read([lease.id]))
    deepStrictEqual([onCancel, isCleaningUp], ['throw', true])
  }),
  aCase('a released key lets later messages run, and stays released', async (parts) => {
    const { inbox, lifetime, open, next, fail, redrive } = parts
    const ofKey = () => aMessage({ orderingKey: 'a' })
    const [job, second, third, fourth] = [ofKey(), ofKey(), ofKey(), ofKey()]
    await inbox.append([job, second, third, fourth])
    const leaseOne = async () => only(await leaseAll(inbox, { maxPerKey: 1 }))
    const succeed = async (expected: string): Promise<void> => {
      const { lease } = await leaseOne()
      deepStrictEqual(lease.id, expected)
      await inbox.settle([{ kind: 'succeeded', lease }])
    }
    const { lease } = await leaseOne()
    await open(lease, { terms: { onWait: 'releaseKey' } })
    deepStrictEqual(
      [await lifetime.releaseKey(lease), await lifetime.releaseKey(lease)],
      ['applied', 'applied'],
    )
    await succeed(second.id)
    await fail(lease)
    await succeed(third.id)
    const running = await leaseOne()
    await redrive()
    const again = await leaseOne()
    deepStrictEqual([running.lease.id, again.lease.id, again.message.orderingKey], [fourth.id, job.id, 'a'])
    await inbox.release([again.lease])
    deepStrictEqual([(await next()).id, await lifetime.releaseKey(lease)], [job.id, 'leaseLost'])
  }),
  aCase('the record of a job follows it to another row', async (parts) => {
    const { inbox, jobs, workflows, lifetime, open, next, signal } = parts
    const ofKey = () => aMessage({ orderingKey: 'a' })
    const [moved, later] = [ofKey(), ofKey()]
    await inbox.append([ofKey()])
    const lease = await next()
    await open(lease, { terms: { revision: 2, onCancel: 'throw' }, accepted: { version: 1, value: '1' } })
    await lifetime.releaseKey(lease)
    await workflows.closeSignals(lease, 'a', ['paid'])
    await jobs.cancel(lease.id)
    const before = await open(lease)
    await inbox.forward(lease, [moved])
    deepStrictEqual([await open(await next()), await signal(lease)], [before, 'alreadyEnded'])
    await inbox.append([later])
    deepStrictEqual((await next()).id, later.id)
  }),
  aCase('a closed signal is refused, and a dead letter keeps a signal only on request', async (parts) => {
    const { workflows, begin, fail, signal } = parts
    const [lease, id] = [await begin({ terms: {} }), randomUUID()]
    await signal(lease, { id })
    deepStrictEqual(await workflows.closeSignals(lease, 'a', ['paid']), true)
    deepStrictEqual([await signal(lease, { id }), await signal(lease)], ['alreadySent', 'alreadyEnded'])
    await fail(lease)
    deepStrictEqual(await workflows.closeSignals(lease, 'b', ['other']), false)
    const outcomes = [
      await signal(lease, { keepIfFailed: true }),
      await signal(lease, { name: 'other' }),
      await signal(lease, { name: 'other', keepIfFailed: true }),
    ]
    deepStrictEqual(outcomes, ['alreadyEnded', 'alreadyEnded', 'sent'])
    deepStrictEqual(
      (await workflows.readSignals(lease.id, { limit: 9 })).map(({ name }) => name),
      ['paid', 'other'],
    )
  }),
  aCase(
    'no call of a run waits for the open transaction of a sender',
    async (parts, fixture) => {
      const { inbox, steps, jobs, workflows, lifetime, open, begin, signal } = parts
      const [fresh, workflow, resumable] = [
        await aLease(inbox),
        await begin({ terms: {} }),
        await aLease(inbox),
      ]
      await open(resumable)
      const sender = await fixture.begin()
      for (const lease of [fresh, workflow, resumable]) await signal(lease, {}, sender.transaction)
      ok((await lifetime.open(fresh, cleansUp)) !== 'leaseLost')
      await open(workflow, { ...cleansUp, accepted: { version: 1, value: '1' } })
      await jobs.cancel(workflow.id)
      await steps.save(workflow, { ...finished, failureCode: 'STEP_ABORTED' })
      await steps.save(resumable, { ...finished, writer: 'resumable' })
      await lifetime.releaseKey(workflow)
      const close = () => workflows.closeSignals(workflow, 'a', ['paid'])
      deepStrictEqual([await workflows.hasSender(workflow.id), await close()], [true, false])
      await sender.commit()
      deepStrictEqual(
        [await close(), (await workflows.readSignals(workflow.id, { limit: 9 })).length],
        [true, 1],
      )
      deepStrictEqual((await open(fresh, cleansUp)).isWorkflow, true)
    },
    'callersTransactions',
  ),
]
