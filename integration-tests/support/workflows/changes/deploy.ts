/*
 * Compares the verdicts of `checkWorkflows` with what a deployment really does. The old release brings one job to each
 * position. The check runs, the new release is deployed, and the jobs run to their end. A job is harmed if its effects
 * or its end differ from both controls: the old release alone, and the new one alone.
 */
import { checkWorkflows, createBus, sendSignal } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { silentLogger as logger, systemClock, type InboxStore } from '@litebus/core'
import { memoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { day, hour, positions, releaseOf, World } from './releases.ts'

interface End {
  readonly state: string
  readonly effects: readonly string[]
  /** The time of the last effect. */
  readonly days: number
  readonly isFlagged: boolean
}

/** Returns one mark for each position: `#` harmed and reported, `M` missed, `F` a false alarm, `.` neither. */
export async function verdictsOf(change: string): Promise<string> {
  const old = await play(change, false, false)
  // A release without the workflow cannot run a job from its start.
  const fresh = /remove the handler|plain handler/u.test(change) ? old : await play(change, true, true)
  const real = await play(change, false, true)
  const marks = positions.map((position) => {
    const [end, controls] = [real(position), [old(position), fresh(position)] as const]
    if (controls.some(({ state }) => state !== (position === 'in a cleanup' ? 'cancelled' : 'done')))
      throw new Error(`expected the controls of "${change}" to end well, found ${JSON.stringify(controls)}`)
    return isHarmed(end, ...controls) ? (end.isFlagged ? '#' : 'M') : end.isFlagged ? 'F' : '.'
  })
  return marks.join(' ')
}

function isHarmed(real: End, old: End, fresh: End): boolean {
  const count = ({ effects }: End, text: string) => effects.filter((one) => one === text).length
  const isOutOfRange = (text: string) =>
    count(real, text) > Math.max(count(old, text), count(fresh, text)) ||
    count(real, text) < Math.min(count(old, text), count(fresh, text))
  // A new effect comes after one that the new function starts only once the new effect has finished.
  const isLate = (text: string, index: number) =>
    count(old, text) === 0 &&
    real.effects.slice(0, index).some((one) => fresh.effects.indexOf(one) > fresh.effects.indexOf(text))
  return (
    real.state !== old.state ||
    real.days > Math.max(old.days, fresh.days) + 1 ||
    [...real.effects, ...old.effects].some(isOutOfRange) ||
    real.effects.some(isLate)
  )
}

/** Sets the jobs up with the old or the new release, and finishes them with the old or the new one. */
async function play(
  change: string,
  beginsNew: boolean,
  endsNew: boolean,
): Promise<(position: string) => End> {
  const [world, storage, start] = [new World(), lastingStorage(), Date.now()]
  const [first, second] = [releaseOf(change, beginsNew, world), releaseOf(change, endsNew, world)]
  const ids = new Map<string, string>()
  const idOf = (position: string) => String(ids.get(position))
  const approvedEarly = ['sleeping, signal stored', 'waiting for a child', 'in a race']
  const approve = (
    bus: Parameters<typeof sendSignal<MemoryTransaction, unknown>>[0],
    release: typeof first,
    position: string,
  ) => {
    const approval = { by: 'Ann', ...((release === first ? beginsNew : endsNew) && { role: 'clerk' }) }
    return sendSignal(bus, release.approved, approval, { job: release.order, id: idOf(position) })
  }
  {
    await using bus = await createTestBus({ storage, handlers: first.handlers, sends: [first.order], logger })
    crashAtCharge(storage.inbox, world)
    for (const id of positions) {
      const payload = { id, total: 80, items: ['a', 'b', 'c', 'd'], ...(beginsNew && { currency: 'EUR' }) }
      ids.set(id, (await bus.send(first.order, payload, id === 'not started' ? { afterMs: hour } : {})).id)
      if (approvedEarly.includes(id)) await approve(bus, first, id)
    }
    await bus.runUntilIdle()
    await bus.jobOf(first.order, idOf('in a cleanup')).cancel()
    await bus.runUntilIdle()
  }
  world.isSetUp = false

  const { calls } = world
  const { findings = [] } =
    beginsNew === endsNew
      ? {}
      : await checkWorkflows(createBus({ storage, handlers: second.handlers, logger }))
  if (world.calls !== calls)
    throw new Error('expected the check to run no step or handler, found that it has')
  const flagged = findings.flatMap((finding) => (finding.severity === 'conflict' ? finding.ids : []))

  // A held job asks again every few seconds, so time has to pass in larger steps than that.
  const leastMs = change.endsWith('onChange wait') ? 4 * day : 6 * hour
  const lease: InboxStore['lease'] = async (request) => {
    const batch = await storage.inbox.lease(request)
    return { ...batch, nextDueInMs: Math.max(leastMs, batch.nextDueInMs ?? 2 * day) }
  }
  await using bus = await createTestBus({
    storage: { ...storage, inbox: { ...storage.inbox, lease } },
    handlers: second.handlers,
    sends: [second.order],
    worker: { concurrency: 16 },
    logger,
  })
  await storage.inbox.requeue({ ids: [idOf('dead letter')] })
  for (const position of positions)
    if (!approvedEarly.includes(position) && position !== 'in a cleanup') await approve(bus, second, position)
  await bus.advance(40 * day)
  const states = new Map<string, string>()
  for (const [position, id] of ids) {
    const status = await bus.jobOf(second.order, id).status()
    states.set(position, 'result' in status ? status.result : status.state)
  }
  return (position) => {
    const ledger = world.ledger.get(position) ?? []
    return {
      state: String(states.get(position)),
      effects: ledger.map(({ text }) => text),
      days: ((ledger.at(-1)?.at ?? start) - start) / day,
      isFlagged: flagged.includes(idOf(position)),
    }
  }
}

/** A storage that outlasts a test bus, and whose time that bus can move. */
function lastingStorage() {
  let offset = 0
  const clock = {
    schedule: systemClock.schedule.bind(systemClock),
    monotonic: () => systemClock.monotonic() + offset,
    now: () => Date.now() + offset,
  }
  return {
    ...memoryStorage({ clock }),
    advanceTime: (ms: number) => Promise.resolve(void (offset += ms)),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  }
}

/** Takes the lease of one job just before its charge is stored, and that of another just after. */
function crashAtCharge(inbox: InboxStore, { charging }: World): void {
  const { steps } = inbox
  const plain = { ...steps }
  steps.save = async (lease, ...rest) => {
    const position = charging.get(lease.id)
    const crash = () =>
      inbox.settle([{ kind: 'retry', lease, delayMs: hour, category: 'UNKNOWN', code: 'CRASH' }])
    charging.delete(lease.id)
    if (position === 'in a first attempt') await crash()
    const result = await plain.save(lease, ...rest)
    if (position === 'between steps') await crash()
    return result
  }
}
