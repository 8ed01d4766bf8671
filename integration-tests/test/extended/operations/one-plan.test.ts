/* The API, the CLI and the console offer the same actions, and their plan, result, audit and stored rows agree. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { selectedIn, sumOfEffects, uuidV7, effectsOfBatches } from '@litebus/core/internal'
import type { Action, ActionPlan, Effects, MessageAction, MessageSelection, State } from '@litebus/operations'
import { cliWords } from '../../../../packages/cli/src/words.ts'
import { selectionUrl } from '../../../../packages/console/src/actions/selection.ts'
import { controls } from '../../../../packages/console/src/ui/words.ts'
import { urlIn } from '../../../../packages/console/test/arrange.ts'
import {
  mail,
  openEveryState,
  order,
  payout,
  type EveryState,
} from '../../../support/operations/every-state.ts'
import { relativesOf } from '../../../support/operations/notes.ts'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'
import { by } from '../../../support/operations/in-memory.ts'

const hourMs = 3_600_000
const tools = ['API', 'CLI', 'console'] as const
const allStates = ['awaiting', 'leased', 'retryScheduled', 'parked', 'succeeded'] as const

let service: EveryState
beforeAll(async () => {
  service = await openEveryState(databaseKind)
})
afterAll(() => service[Symbol.asyncDispose]())

/** One action, as each tool is told of it. */
interface Request {
  readonly action: Action
  readonly command?: readonly string[]
  readonly url?: string
}

/** What is stored of the messages with a correlation id, by their ids. */
async function rowsOf(correlationId: string): Promise<Map<string, string>> {
  const { work } = service.storage.operations
  const rows = await work.browse('inbox', { correlationId, state: allStates }, { limit: 1000 })
  return new Map(
    rows.map(({ item: { message, readyMs = 0, isSetAside, workflow } }) => [
      message.id,
      JSON.stringify([message.state, message.failures, message.bytes, readyMs < 0, isSetAside, workflow]),
    ]),
  )
}

/** The ids and effects that the audit has under a reason. */
async function auditOf(reason: string): Promise<{ ids: string[]; effects: Effects }> {
  const { operations, storage } = service
  const [ids, effects] = [new Set<string>(), new Array<Effects>()]
  for (const { item: batch } of await storage.operations.work.actions(undefined, { limit: 50 }))
    if (batch.reason === reason) {
      for (const id of batch.messageIds) ids.add(id)
      effects.push(effectsOfBatches([{ ...batch, count: batch.messageIds.length }]) ?? {})
    }
  for (const entry of (await operations.auditTrail({ limit: 50 })).items)
    if (entry.reason === reason && 'redriveId' in entry) {
      for await (const { messageId } of storage.redriveAudit.read({ redriveId: entry.redriveId }))
        ids.add(messageId)
      effects.push((await operations.effectsOf(entry.redriveId)) ?? {})
    }
  return { ids: [...ids].sort(), effects: sumOfEffects(effects) }
}

/** Performs an action with a tool, and checks that the tool reports the numbers of the plan. */
async function perform(
  tool: (typeof tools)[number],
  { action, command, url }: Request,
  plan: ActionPlan,
  reason: string,
) {
  const { operations, cli, pages } = service
  if (tool === 'CLI' && command !== undefined) {
    const ran = await cli(...command, '--reason', reason, '--confirm', String(plan.count))
    expect(ran).toMatchObject({ code: 0, out: expect.stringContaining(String(plan.count)) })
  } else if (tool === 'console' && url !== undefined) {
    const form = { reason, count: String(plan.count + relativesOf(plan)) }
    const target = await pages.action(url)
    const result = String((await pages.post(target, form)).headers.get('location'))
    await pages.shows(result, action.action === 'redrive' ? 'Finished: ' : `Done: ${String(plan.count)} `)
    expect((await pages.post(target, form)).headers.get('location')).toBe(result)
  } else {
    const approval = { ...plan.bounds, actor: 'on-call', reason }
    const expected = { count: plan.count, effects: plan.effects, missed: 0 }
    const results = await Promise.all([1, 2].map(() => operations.act(action, approval)))
    results.push(await operations.act(action, approval))
    expect(results).toMatchObject([expected, expected, expected])
    expect(results.flatMap(({ unfinished = [] }) => unfinished)).toEqual([])
  }
}

/** Plans an action and performs it. Returns the ids that the audit names, which are checked against the stored rows. */
async function check(
  tool: (typeof tools)[number],
  request: Request,
  correlationId: string,
): Promise<string[]> {
  const { action } = request.action
  const plan = await service.operations.preview(request.action)
  expect({ action, refusal: plan.refusal, omitted: plan.count > 0 ? [] : plan.omitted }).toEqual({
    action,
    omitted: [],
  })
  const [before, reason] = [await rowsOf(correlationId), uuidV7()]
  service.provider.isRepaired = action === 'redrive'
  const performing = perform(tool, request, plan, reason)
  await (action === 'redrive' ? service.whileHandling(performing) : performing)
  service.provider.isRepaired = false

  const [after, audit] = [await rowsOf(correlationId), await auditOf(reason)]
  expect([action, audit.effects]).toEqual([action, plan.effects])
  expect(selectedIn(audit.effects)).toBeGreaterThan(0)
  const changed = [...before.keys(), ...after.keys()].filter((id) => before.get(id) !== after.get(id))
  expect([...before.keys()].filter((id) => !after.has(id))).toHaveLength(plan.effects.deleted?.selected ?? 0)
  if (action === 'rerun' && !('fromStep' in request.action)) expect(after.size - before.size).toBe(plan.count)
  else if (action !== 'signal' && action !== 'rerun') {
    expect(audit.ids).toHaveLength(plan.count + relativesOf(plan))
    expect([action, changed]).toEqual([action, expect.arrayContaining(audit.ids)])
  }
  return audit.ids
}

const asOperator = ['--application', 'app']

describe(`a message in ${databaseKind}`, () => {
  interface Options {
    readonly correlationId: string
    readonly orderingKey?: string
    readonly tenantId?: string
  }
  type Create = (options: Options) => Promise<string>

  const sent =
    (contract: typeof mail, fate: string, more = {}): Create =>
    async (options) => {
      const { id } = await service.bus.send(contract, fate, { ...options, ...more })
      await service.bus.runUntilIdle()
      return id
    }
  const after =
    (create: Create, action: 'cancel' | 'skip', more = {}): Create =>
    async (options) => {
      const id = await create({ ...options, ...(action === 'skip' && { orderingKey: uuidV7() }) })
      await service.act(action, { ids: [id], ...more })
      await service.bus.runUntilIdle()
      return id
    }
  const running: Create = async (options) => {
    const { id } = await service.bus.send(mail, 'succeeds', options)
    await service.storage.inbox.lease({ owner: 'busy', limit: 100, leaseMs: hourMs, maxAttempts: 9 })
    return id
  }
  const situations: Record<string, Create> = {
    'is delayed': sent(mail, 'succeeds', { afterMs: hourMs }),
    'is running': running,
    'is retrying': sent(mail, 'retries'),
    'has succeeded': sent(mail, 'succeeds'),
    'is a dead letter': sent(mail, 'fails'),
    'was skipped': after(sent(mail, 'fails'), 'skip'),
    'was cancelled': after(sent(mail, 'retries'), 'cancel'),
    sleeps: sent(order, 'sleeps'),
    'sleeps, and has no onCancel': sent(payout, 'sleeps'),
    'waits for a signal': sent(order, 'receives'),
    'waits for a child': sent(order, 'has a child'),
    'retries a step': sent(order, 'retries'),
    'has a step that has failed for good': sent(order, 'fails'),
    'has failed after its steps': sent(order, 'rejects'),
    'has failed, and left a child': sent(order, 'leaves a child'),
    'has several failed children': sent(order, 'has 3 failed children'),
    'has finished all its steps': sent(order, 'succeeds'),
    'has cleaned up': after(sent(order, 'sleeps'), 'cancel'),
    'was cancelled without cleanup': after(sent(order, 'has a child'), 'cancel', { cleanup: false }),
  }

  /** A correction, a signal and a step need input, which the tests of each tool cover. */
  function requestOf(name: MessageAction, id: string, step: string): Request {
    const ids = [id]
    const url = selectionUrl(name, { ids })
    switch (name) {
      case 'redrive':
        return {
          action: { action: name, ids },
          url,
          command: ['dead-letters', name, '--message', id, ...asOperator],
        }
      case 'runNow':
        return { action: { action: name, ids }, url, command: ['run-now', id] }
      case 'cancel':
      case 'skip':
        return { action: { action: name, ids }, url, command: [name, id] }
      case 'purge':
        return { action: { action: name, ids }, url, command: [name, id, ...asOperator] }
      case 'rerun':
        return { action: { action: name, ids }, url, command: [name, id, ...asOperator] }
      case 'rerunFromStep':
        return { action: { action: 'rerun', ids, fromStep: step, sends: ['mail'], again: true } }
      case 'signal':
        return { action: { action: name, ids, signal: 'paid', version: 1, body: '1' } }
      case 'correct':
        return { action: { action: name, id, body: '"has been corrected"' } }
    }
  }

  /** Makes the first choice of a plan that would change nothing. Each tool must name that choice. */
  async function withChoice(request: Request): Promise<Request> {
    const { action, url, command } = request
    const { count, refusal, choices } = await service.operations.preview(action)
    const page = url && (await service.pages.html(url))
    for (const { name } of page === undefined ? [] : choices)
      expect(page).toContain(`>${controls[name].label}<`)
    const [choice] = choices
    if ((count > 0 && refusal === undefined) || choice === undefined) return request
    const instruction = cliWords.choices[choice.name]
    if (command !== undefined && action.action !== 'redrive')
      expect((await service.cli(...command, '--dry-run')).err).toContain(instruction)
    return {
      action: { ...action, ...choice.fields },
      ...(command && { command: [...command, ...instruction.split(' ').slice(1)] }),
      ...(page && {
        url: urlIn(page, new RegExp(`href="([^"]+)"[^>]*>${controls[choice.name].label}<`, 'u')),
      }),
    }
  }

  describeSeeds((seed) => {
    it.each(Object.entries(situations))('that %s is offered only actions that have an effect', (_, create) =>
      fc.assert(
        fc.property(fc.nat(), fc.boolean(), fc.boolean(), async (turn, hasKey, hasTenant) => {
          const arrange = async () => {
            const correlationId = uuidV7()
            const options = {
              correlationId,
              ...(hasKey && { orderingKey: uuidV7() }),
              ...(hasTenant && { tenantId: 'a' }),
            }
            return { correlationId, id: await create(options) }
          }
          const example = await arrange()
          const { allowedActions = [], steps = [] } =
            (await service.operations.message('inbox', example.id)) ?? {}
          const page = await service.pages.html(`?page=message&axis=inbox&id=${example.id}`)
          expect(allowedActions).not.toEqual([])
          for (const [index, name] of allowedActions.entries()) {
            expect(page).toContain(`?page=${name.replace('FromStep', '')}`)
            const { id, correlationId } = await arrange()
            // A redrive waits for its outcome, and so for the children of a workflow.
            if (name === 'redrive') await service.operations.act({ action: 'runNow', causationId: id }, by)
            const request = await withChoice(requestOf(name, id, steps[0]?.name ?? ''))
            await check(tools[(turn + index) % tools.length] ?? 'API', request, correlationId)
          }
        }),
        { numRuns: 2, seed, endOnFailure: true },
      ),
    )
  })
})

describe(`more than a page of each kind in ${databaseKind}`, () => {
  const count = 105

  it.each(tools)('is changed through the %s as it is listed, and nothing else', async (tool) => {
    const { bus, act } = service
    const correlationId = uuidV7()
    const send = async (fate: string, options = () => ({})) => {
      const batch = Array.from({ length: count }, () => ({
        message: fate,
        options: { correlationId, ...options() },
      }))
      const ids = (await bus.sendBatch(mail, batch)).map(({ id }) => id)
      await bus.runUntilIdle()
      return ids.sort()
    }
    const withKey = () => ({ orderingKey: uuidV7() })
    const [succeeded, cancelled, skipped] = [
      await send('succeeds'),
      await send('retries'),
      await send('fails', withKey),
    ]
    const through = (
      action: 'redrive' | 'runNow' | 'cancel' | 'skip' | 'purge',
      state: State,
      command: string,
    ) => {
      const selection: MessageSelection = { correlationId, state }
      const isGuarded = action === 'redrive' || action === 'purge'
      const flags = ['--correlation-id', correlationId, '--all', ...(isGuarded ? asOperator : [])]
      const request = { action: { action, ...selection }, url: selectionUrl(action, selection) }
      return check(tool, { ...request, command: [...command.split(' '), ...flags] }, correlationId)
    }
    expect(await through('cancel', 'retryScheduled', 'cancel --state retrying')).toEqual(cancelled)
    expect(await through('skip', 'parked', 'skip')).toEqual(skipped)
    const [dead, retrying] = [await send('fails'), await send('retries')]
    const delayed = await send('succeeds', () => ({ afterMs: hourMs }))
    expect(await through('purge', 'succeeded', 'purge --state succeeded')).toEqual(succeeded)
    expect(await through('redrive', 'parked', 'dead-letters redrive')).toEqual(dead)
    expect(await through('purge', 'parked', 'purge --state dead-letter')).toEqual(skipped)
    expect(await through('purge', 'cancelled', 'purge --state cancelled')).toEqual(cancelled)
    expect(await through('cancel', 'awaiting', 'cancel --state waiting')).toEqual(delayed)
    expect(await through('runNow', 'retryScheduled', 'run-now --state retrying')).toEqual(retrying)
    await act('cancel', { correlationId })
  })
})

describe(`a plan in ${databaseKind}`, () => {
  const idsOf = async (selection: MessageSelection): Promise<string[]> =>
    (await service.operations.messages(selection)).items.map(({ message }) => message.id)

  /** Sends a workflow whose children all fail, and returns its id. */
  async function failedFamily(children: number, correlationId: string): Promise<string> {
    const { id } = await service.bus.send(order, `has ${String(children)} failed children`, { correlationId })
    await service.bus.runUntilIdle()
    expect(await idsOf({ correlationId, state: 'parked' })).toHaveLength(children + 1)
    return id
  }

  describeSeeds((seed) => {
    it.each(tools)('revives the parent of several failed children in stages through the %s', (tool) =>
      fc.assert(
        fc.property(fc.integer({ min: 2, max: 5 }), async (children) => {
          const correlationId = uuidV7()
          const parent = await failedFamily(children, correlationId)
          const selection = { correlationId, contract: 'mail', state: 'parked' } as const
          const flags = ['--correlation-id', correlationId, '--contract', 'mail', '--all', ...asOperator]
          const request = {
            action: { action: 'redrive', ...selection },
            url: selectionUrl('redrive', selection),
            command: ['dead-letters', 'redrive', ...flags],
          } as const
          expect(await check(tool, request, correlationId)).toContain(parent)
          expect(await idsOf({ correlationId, state: 'parked' })).toEqual([])
        }),
        { numRuns: 1, seed, endOnFailure: true },
      ),
    )
  })

  it('names the parent that stays a dead letter if a child fails again', async () => {
    const correlationId = uuidV7()
    const parent = await failedFamily(2, correlationId)
    const action = { action: 'redrive', correlationId, contract: 'mail' } as const
    const { bounds } = await service.operations.preview(action)
    const { unfinished } = await service.whileHandling(service.operations.act(action, { ...bounds, ...by }))
    expect(unfinished).toMatchObject([
      { code: 'redriveStopped', count: 1 },
      { code: 'relativesStayDead', sampleIds: [parent] },
    ])
  })
})
