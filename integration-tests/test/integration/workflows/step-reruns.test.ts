import { describe, expect, it } from '@jest/globals'
import { sendSignal } from '@litebus/bus'
import { defineContract, defineHandler, reject } from '@litebus/core'
import type { StepRerunRequest } from '@litebus/operations'
import {
  by,
  child,
  hour,
  note,
  open,
  parent,
  succeeded,
  workflow,
  type Flow,
  type Options,
} from '../../../support/storages/workflow-service.ts'
import { until } from '../../../support/services/eventually.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { operatorOf } from '../../../support/workflows/operator.ts'
import { sentencesOf, textOf } from '../../../support/operations/notes.ts'

const approved = defineContract<string>({ name: 'approved', version: 1 })

describe.each(storageKinds)('a rerun from a step in %s', (kind) => {
  async function start(flow: Flow, options: Options = {}) {
    const service = await open(kind, workflow(flow), options)
    const job = await service.start()
    const operator = operatorOf(service.bus.storage)
    return Object.assign(service, {
      job,
      operator,
      rerunWhole: async () => {
        const result = await operator.reruns.act({ ids: [job.id], sends: [], again: true }, by)
        await service.bus.runUntilIdle()
        return result
      },
      rerun: async (fromStep: string, more: Partial<StepRerunRequest> = {}) => {
        const result = await operator.stepReruns.act(
          { ...(more.contract === undefined && { ids: [job.id] }), fromStep, ...more },
          by,
        )
        await service.bus.runUntilIdle()
        return result
      },
    })
  }

  it.each([0, hour])(
    'repeats only later steps, and sends only what is named, with a sleep of %i ms',
    async (ms) => {
      const [ran, stepIds] = [[] as string[], new Set<string>()]
      await using service = await start(async ({ step, sleep }) => {
        await step('debit', () => ran.push('debit'))
        await Promise.all(['tax', 'stock'].map((name) => step(name, () => ran.push(name))))
        await step(
          'offer',
          ({ send, stepId }) => (stepIds.add(stepId), send(note, 'offer', { sendKey: 'one' })),
        )
        await sleep('rest', ms)
      })
      const { rerun, notes } = service
      await rerun('tax')
      expect([ran, notes, stepIds.size]).toEqual([['debit', 'tax', 'stock', 'tax'], ['offer'], 1])
      expect((await rerun('tax')).count).toBe(0)
      await rerun('offer', { again: true, sends: ['note'], renew: ['offer'] })
      expect([ran.length, notes, stepIds.size]).toEqual([4, ['offer', 'offer'], 2])
    },
  )

  it.each([
    ['before its child was sent', 0, succeeded(2)],
    [
      'after its child was sent',
      hour,
      { state: 'failed', failure: expect.objectContaining({ code: 'CHILD_CANCELLED' }) },
    ],
  ])('repeats a run that was aborted %s', async (_, patienceMs, expected) => {
    let isImpatient = true
    await using service = await start(async ({ run, sleep }) => {
      const deadline = new AbortController()
      const abort = () => {
        if (isImpatient) deadline.abort()
      }
      if (patienceMs === 0) abort()
      else void sleep('patience', patienceMs).then(abort)
      const end = await run('quote', child, patienceMs === 0 ? 1 : 0, { signal: deadline.signal })
      return end.result
    })
    await service.bus.advance(2 * hour)
    expect(await service.job.status()).toMatchObject({ failure: { code: 'STEP_ABORTED' } })
    isImpatient = false
    await service.rerun('quote')
    expect(await service.job.status()).toEqual(expected)
  })

  it.each(['from a step', 'as a whole'])('renews a step once, although the job was rerun %s', async (how) => {
    const charges = new Set<string>()
    await using service = await start(async ({ step }) => {
      await step('reserve', () => 1)
      await step('charge', ({ stepId }) => void charges.add(stepId))
    })
    const { rerun, job, operator } = service
    await (how === 'as a whole' ? service.rerunWhole() : rerun('reserve'))
    expect(sentencesOf(await rerun('chrage'))).toEqual([expect.stringContaining('no such step')])
    const repair = { alone: true, renew: ['charge'], sends: [] }
    expect([await rerun('charge', repair), charges.size]).toEqual([expect.objectContaining({ count: 1 }), 2])
    expect(await operator.stepReruns.preview({ ids: [job.id], fromStep: 'charge', ...repair })).toMatchObject(
      {
        count: 0,
        unmatchedIds: [job.id],
        omitted: [{ sampleIds: [job.id] }],
      },
    )
    const refused = await rerun('reserve', { renew: ['reserve', 'charge'], sends: [] })
    expect([refused.count, sentencesOf(refused)]).toEqual([
      0,
      [expect.stringContaining('Renew only the others')],
    ])
  })

  it('is not undone by a later rerun that withholds the child', async () => {
    const invoices: unknown[] = []
    let amount = 999
    await using service = await start(async ({ run, step }) => {
      const quote = await run('quote', child, amount)
      await step('invoice', () => invoices.push('result' in quote && quote.result))
    })
    amount = 50
    const notes = sentencesOf(await service.rerun('quote', { sends: [child.name, 'misspelled'] }))
    expect(notes.filter((one) => one.includes('Check that name'))).toEqual([
      expect.stringContaining('misspelled'),
    ])
    await service.rerunWhole()
    expect(invoices).toEqual([1998, 100, 100])
  })

  it('cancels no paid order, with a kept deadline or in a whole rerun', async () => {
    const ends: string[] = []
    await using service = await start(async ({ step, sleep, receive }) => {
      await step('tax', () => 1)
      const paid = receive('pay', approved, { timeoutMs: 9 * hour }).then(() => 'paid')
      const end = await Promise.race([paid, sleep('deadline', hour).then(() => 'cancelled')])
      await step('end', () => ends.push(end))
      await sleep('returns', 3 * hour)
    })
    await sendSignal(service.bus, approved, '', { job: parent, id: service.job.id })
    await service.bus.advance(2 * hour)
    expect(textOf(await service.rerun('tax', { keepSteps: ['deadline'] }))).toContain('Keep both')
    await service.rerun('tax', { keepSteps: ['deadline', 'pay', 'returns'] })
    await service.bus.advance(2 * hour)
    expect(textOf(await service.rerunWhole())).toContain('fromStep')
    await service.bus.advance(2 * hour)
    expect(new Set(ends)).toEqual(new Set(['paid']))
  })

  it.each([{ keepSteps: ['window'] }, { renew: ['window'] }])(
    'needs %j for a signal that came too late',
    async (choice) => {
      const ends: string[] = []
      await using service = await start(async ({ step, sleep, receive }) => {
        await step('tax', () => 1)
        const { state } = await receive('window', approved, { timeoutMs: hour })
        await step('end', () => ends.push(state))
        await sleep('review', 9 * hour)
      })
      await service.bus.advance(2 * hour)
      await sendSignal(service.bus, approved, '', { job: parent, id: service.job.id })
      expect((await service.rerun('tax')).count).toBe(0)
      await service.rerun('tax', choice)
      await service.bus.advance(2 * hour)
      expect(ends).toEqual(['timedOut', 'timedOut'])
    },
  )

  it('tries a step again that a redrive leaves failed because of finally', async () => {
    let isDown = true
    await using service = await start(({ step }) =>
      step('ship', async ({ send }) => (isDown ? reject({ code: 'DOWN' }) : send(note, 'shipped'))).finally(
        () => step('tidy', () => 1),
      ),
    )
    isDown = false
    expect((await service.operator.redrive({})).notes.join()).toMatch(
      /stay failed: "ship".*fromStep.*"tidy"/u,
    )
    await service.bus.runUntilIdle()
    expect(service.notes).toEqual([])
    await service.rerun('ship')
    expect([service.notes, (await service.job.status()).state]).toEqual([['shipped'], 'succeeded'])
  })

  it('is the advice of a redrive, which helps only if a new release catches the failure', async () => {
    let catches = false
    await using service = await start(({ step }) =>
      step('ship', () => reject({ code: 'DOWN' })).catch(async (error: unknown) => {
        await step('tidy', () => 1)
        if (catches) return 'declined'
        throw error
      }),
    )
    const redriving = service.operator.redrive({}, { stages: [], watchMs: 20_000, maxFailures: 0 })
    await until(async () => (await service.job.status()).state !== 'failed')
    await service.bus.runUntilIdle()
    const { notes, report } = await redriving
    expect(notes.join()).toMatch(new RegExp(`fail again.*parent \\(1\\), id ${service.job.id}`, 'u'))
    expect(report.groups[0]?.stoppedBecause).toMatch(/^1 of 1 failed again: no redrive .*from a step/u)

    catches = true
    await service.operator.redrive({})
    await service.bus.runUntilIdle()
    expect(await service.job.status()).toEqual(succeeded('declined'))
  })

  it.each([
    [false, 0, 'first'],
    [true, 0, 'second'],
    [true, hour, 'second'],
  ])(
    'with a renewed wait (%s) and a sleep of %i ms, receives the %s signal',
    async (isRenewed, ms, payload) => {
      let price = 0
      await using service = await start(async ({ step, receive, sleep }) => [
        await step('price', () => ++price),
        await receive('approval', approved, { timeoutMs: hour }).finally(() => sleep('rest', ms)),
      ])
      const { bus, job, rerun } = service
      await sendSignal(bus, approved, 'first', { job: parent, id: job.id })
      await bus.runUntilIdle()
      await rerun('price', { renew: isRenewed ? ['approval'] : [] })
      await sendSignal(bus, approved, 'second', { job: parent, id: job.id })
      await bus.advance(2 * hour)
      expect(await job.status()).toEqual(succeeded([2, { state: 'received', payload }]))
    },
  )

  it('needs a choice for children, and replaces them on request', async () => {
    let n = 0
    await using service = await start(async ({ step, run }) =>
      run('ship', child, await step('pick', () => n++), { key: 'one' }),
    )
    await expect(service.rerun('pick')).rejects.toThrow('Should the step "ship" run new child jobs?')
    expect(await service.rerun('pick', { sends: ['child'] })).toMatchObject({
      count: 1,
      effects: { cancelled: { relatives: 1 } },
    })
    expect([await service.job.status(), await service.unfinished()]).toMatchObject([
      succeeded({ result: 2 }),
      0,
    ])
  })

  it('takes the new outcomes of children that have failed or were rerun', async () => {
    let isFixed = false
    const flow: Flow = ({ runAll, step }) =>
      runAll('rows', child, [1, 2]).finally(() => step('report', () => 1))
    const row = defineHandler({
      contract: child,
      handle: (n) => (isFixed ? n : n === 1 ? 0 : reject({ code: 'BAD' })),
    })
    await using service = await start(flow, { handlers: [workflow(flow), row] })
    isFixed = true
    await service.operator.reruns.act({ contract: 'child', sends: [] }, by)
    await service.bus.runUntilIdle()
    await service.rerun('rows')
    // If the revived child ends just before its parent begins to watch it, the parent looks again after this time.
    await service.bus.advance(500)
    expect(await service.job.status()).toMatchObject(succeeded([{ result: 1 }, { result: 2 }]))
  })

  it('does not lose a race against the deadline of the first run', async () => {
    let n = 0
    await using service = await start(({ step, sleep }) =>
      Promise.race([sleep('deadline', hour), step('tax', () => ++n)]),
    )
    await service.bus.advance(2 * hour)
    await service.rerun('tax')
    expect(await service.job.status()).toEqual(succeeded(2))
  })

  it('leaves out a workflow that is cancelled, lacks a result, or ran the step at another time', async () => {
    await using service = await start(({ run, sleep }) =>
      run('row', child, 1).then(() => sleep('rest', hour)),
    )
    const { job, rerun, act, operations } = service
    expect((await rerun('rest', { handledBefore: new Date(0) })).count).toBe(0)
    await act({ action: 'cancel', ids: [job.id] })
    expect(sentencesOf(await rerun('rest', { contract: 'parent' }))).toEqual([
      expect.stringContaining('has cancelled'),
    ])
    await operations.erase({ ids: (await job.steps())[0]?.children ?? [], cancelUnfinished: true }, by)
    expect(sentencesOf(await rerun('rest'))).toEqual([expect.stringContaining('an erasure')])
  })
})
