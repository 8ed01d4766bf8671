/* What a service with `saga` does. Each step writes an application row, and adds the row's number to the state. */
import { defineContract, defineHandler, defineJob, postpone, reject } from '@litebus/core'
import { defineSaga, readSaga, type LateContext, type SagaContext } from '@litebus/saga'
import type { Environment, Host } from './environment.ts'
import type { SagaAction } from './history.ts'
import type { Journal, SagaRun } from './journal.ts'
import type { SagaMessage } from './observations.ts'
import { remotePartitions } from './partitions.ts'
import type { Release } from './releases.ts'

const opened = defineContract<SagaMessage>({ name: 'opened', version: 1 })
const noted = defineContract<SagaMessage>({ name: 'noted', version: 1 })
const task = defineJob<SagaMessage>({ name: 'task', version: 1 })

export const sagaGroups: readonly (string | undefined)[] = ['flow', 'tasks']

/** A release that adds a handler also raises the version. */
function stateOf({ handlers, removed }: Release) {
  const version = handlers.length + removed.length
  const upcast = Object.fromEntries(
    Array.from({ length: version - 1 }, (_, n) => [n + 1, (old: unknown) => old]),
  )
  return defineContract<number[]>({ name: 'flow', version, upcast })
}

export function sagaPartsOf(release: Release, { journal, world }: Environment) {
  if (!release.saga) return { sagas: [], handlers: [] }
  const record = async (
    run: Omit<SagaRun, 'step' | 'key' | 'atMs'>,
    state: number[],
    { key, transaction }: LateContext,
  ) => {
    const step = journal.step()
    journal.sagaRuns.push({ ...run, key, step, atMs: world.clock.monotonic() })
    await world.writeRow(release.service, transaction, step)
    return [...state, step]
  }
  const handle = async (message: SagaMessage, state: number[], saga: SagaContext<'due'>) => {
    const { action, label } = message
    const isFirst = !journal.sagaRuns.some((run) => run.label === label)
    const next = await record(message, state, saga)
    if (action === 'set' || action === 'open') saga.setTimeout('due', { afterMs: 2000 })
    if (action === 'clear') saga.clearTimeout('due')
    if (action === 'end') saga.complete()
    if (action === 'job') await saga.send(task, message)
    if (action === 'race') await new Promise<void>((resolve) => world.clock.schedule(500, resolve))
    if (action === 'linger' && isFirst) return postpone({ afterMs: 5000 })
    if (action === 'throw' && isFirst) throw new Error('scripted')
    return action === 'reject' && isFirst ? reject({ code: 'SCRIPTED' }) : next
  }
  const report =
    (isLate: boolean) =>
    ({ message }: { message: SagaMessage | undefined }, state: number[], saga: LateContext) =>
      record({ action: 'report', label: `${String(message?.label)} report`, isLate }, state, saga)
  const key = (message: SagaMessage) => message.key
  const saga = defineSaga({
    state: stateOf(release),
    startWaitMs: 365 * 86_400_000,
    timeouts: { due: (state, context) => record({ action: 'due', label: '' }, state, context) },
    steps: ({ start, on, onJob }) => [
      start(opened, { key, handle: (message, context) => handle(message, [], context) }),
      // Otherwise a start after the end would be a dead letter that no redrive resolves.
      on(opened, { key, handle: (_, state) => state, late: (_, state) => state }),
      on(noted, {
        key,
        handle,
        late: (message, state, context) => record({ ...message, isLate: true }, state, context),
      }),
      onJob(task, { handle: report(false), late: report(true) }),
    ],
  })
  const rejectedJobs = new Set<string>()
  const worker = defineHandler({
    contract: task,
    group: 'tasks',
    handle({ label }) {
      // Only once: the steps between two redrives can be a multiple of three for good.
      if (journal.step() % 3 !== 0 || rejectedJobs.has(label)) return undefined
      rejectedJobs.add(label)
      return reject({ code: 'SCRIPTED' })
    },
  })
  return { sagas: [saga], handlers: [worker] }
}

/** With partitions, the two instances of a service are in different ones. */
const tenantOf = ({ storage }: Host['bus'], key: string) =>
  storage.partitions && { tenantId: remotePartitions[key.endsWith('0') ? 0 : 1] }

/** Sends messages to one of the two instances of a service. */
export async function useSaga(
  { bus, release }: Host,
  actions: readonly SagaAction[],
  index: number,
  journal: Journal,
): Promise<void> {
  for (const action of actions) {
    const message: SagaMessage = {
      key: release.service + String(index % 2),
      action,
      label: `${action} ${String(journal.step())}`,
    }
    await bus.send(action === 'open' ? opened : noted, message, {
      ...tenantOf(bus, message.key),
      ...(['linger', 'race'].includes(action) && { afterMs: 0 }),
    })
    journal.sagaMessages.push({ ...message, step: journal.step() })
  }
}

/** Records the state of each instance after all work has finished. */
export async function readSagaStates(instances: Iterable<Host>, journal: Journal): Promise<void> {
  for (const { bus, release } of instances)
    for (const key of release.saga ? [`${release.service}0`, `${release.service}1`] : [])
      journal.sagaStates.set(
        key,
        (await readSaga(bus, { state: stateOf(release) }, key, tenantOf(bus, key)))?.state ?? [],
      )
}
