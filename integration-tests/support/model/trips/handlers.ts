/* The workflow of a service with `trips`. Each deployment changes its steps. */
import { defineWorkflow, type WorkflowContext } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, postpone, StoreUnavailableError } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import type { Environment, Host } from '../environment.ts'
import type { TripAction } from '../history.ts'
import type { Journal } from '../journal.ts'
import type { Release } from '../releases.ts'
import { bookings, fareLimit, legs, napMs } from './journal.ts'
import { hotelGroup, surveyHandlerOf } from './surveys.ts'

export const tripGroup = 'trips'
const trip = defineJob<{ label: string; failures: number; isAbroad: boolean }>({ name: 'trip', version: 1 })
const leg = defineJob<{ label: string; name: string; isSlow: boolean }, string>({ name: 'leg', version: 1 })
const receipt = defineContract<string>({ name: 'trip-receipt', version: 1 })

/** Names that are joined with `+` run concurrently. The releases add, reorder and remove steps. */
const plans = [
  'quote book nap legs pay',
  'insure quote book nap legs pay',
  'pay+quote legs+nap+book insure',
  'legs nap pay quote',
]
const failuresOf = { smooth: 0, bumpy: 1, stranded: 2, abroad: 0 }

/** Partitions have no rate limits. */
export function tripGroupsOf({ trips }: Release, { world }: Environment) {
  return trips && !world.isPartitioned
    ? { fares: { rateLimit: fareLimit, stepsOnly: true }, hotels: hotelGroup }
    : {}
}

export function tripHandlersOf(release: Release, environment: Environment) {
  const [{ service, trips, revision = 0 }, { journal, world }] = [release, environment]
  const isLimited = 'fares' in tripGroupsOf(release, environment)
  if (!trips) return []
  const { writes, values, naps, visas, finished, quotes } = journal.trips
  if (revision > 0) journal.trips.hasChanged = true
  const write = async (transaction: unknown, label: string, name: string): Promise<number> => {
    const step = journal.step()
    writes.push({ step, label, name })
    await world.writeRow(service, transaction, step)
    return step
  }
  const countOf = (label: string, name: string): number =>
    writes.filter((one) => one.label === label && one.name === name).length
  const perform = async (
    name: string,
    label: string,
    failures: number,
    context: WorkflowContext,
  ): Promise<unknown> => {
    if (bookings.includes(name))
      return context.transactionalStep(name, async ({ transaction, send, reportOutput }) => {
        const step = await write(transaction, label, name)
        reportOutput(step)
        await send(receipt, label)
        if (countOf(label, name) <= failures) throw Object.assign(new Error('scripted'), { code: 'SCRIPTED' })
        reportOutput('end')
        return step
      })
    if (name === 'quote')
      return context.step(
        name,
        ({ reportOutput }) => {
          const step = journal.step()
          if (isLimited) quotes.push({ service, atMs: world.clock.now() })
          for (const value of [step, 'end']) reportOutput(value)
          return step
        },
        isLimited ? { limitsOf: 'fares' } : {},
      )
    if (name === 'legs') {
      const areNew = legs.every((one) => countOf(label, one) === 0)
      const ends = await context.runAll(
        name,
        leg,
        legs.map((one) => ({ label, name: one, isSlow: one === legs[0] && failures !== 1 })),
      )
      if (areNew) journal.trips.stays.push({ label, step: journal.step() })
      return ends.map((end) => (end.state === 'succeeded' ? end.result : end.state)).join()
    }
    const nap = naps.get(label) ?? { fromMs: world.clock.now() }
    naps.set(label, nap)
    await context.sleep(name, napMs)
    nap.untilMs ??= world.clock.now()
    return undefined
  }
  const getVisa = (label: string, { step }: WorkflowContext): Promise<unknown> =>
    step('visa', async ({ attempt, stopping }) => {
      await sleep(world.clock, napMs, stopping)
      const wasLost = visas.some((one) => one.label === label && one.end === 'lost')
      const end = stopping.aborted ? 'stopped' : wasLost ? 'granted' : 'lost'
      visas.push({ label, attempt, end })
      if (end !== 'granted')
        throw end === 'lost' ? new StoreUnavailableError('scripted') : new Error('scripted')
    }).catch(() => visas.push({ label, attempt: 0, end: 'caught' }))
  const common = { group: tripGroup, transactional: true }
  return [
    ...(isLimited ? [surveyHandlerOf(service, tripGroup, environment)] : []),
    defineWorkflow({
      contract: trip,
      group: tripGroup,
      maxAttempts: 2,
      onCancel: 'stop',
      ...(revision > 0 && { onChange: 'warn' }),
      async handle({ label, failures, isAbroad }, context) {
        if (isAbroad) await getVisa(label, context)
        for (const names of String(plans[revision % plans.length]).split(' '))
          await Promise.all(
            names.split('+').map(async (name) => {
              values.push({ label, name, value: await perform(name, label, failures, context) })
            }),
          )
        finished.add(label)
      },
    }),
    defineHandler({
      ...common,
      contract: leg,
      async handle({ label, name, isSlow }, { transaction }) {
        await write(transaction, label, name)
        // In most trips, the first child ends last.
        return isSlow && countOf(label, name) === 1 ? postpone({ afterMs: 10_000 }) : name
      },
    }),
    defineHandler({
      ...common,
      contract: receipt,
      handle: async (label, { transaction }) => {
        await write(transaction, label, 'receipt')
      },
    }),
  ]
}

/** Assembles the output of a trip as a page would, and records it if the trip succeeds. */
async function watchTrip({ bus }: Host, id: string, label: string, journal: Journal): Promise<void> {
  const steps = new Map<string, unknown[]>()
  for await (const event of bus.jobOf(trip, id).watch()) {
    if (event.type === 'reset') steps.delete(event.step)
    if (event.type === 'output') steps.set(event.step, [...(steps.get(event.step) ?? []), ...event.values])
    if (event.type === 'status' && event.status.state === 'succeeded')
      journal.trips.outputs.push({ label, steps })
  }
}

/** Reads the output of each finished trip, after all work has ended. */
export async function readFinalOutput(instances: readonly Host[], journal: Journal): Promise<void> {
  for (const { id, label, service } of journal.trips.sent) {
    const instance = instances.find(({ release }) => release.service === service) as Host
    if ((await instance.bus.jobOf(trip, id).status()).state === 'succeeded')
      await watchTrip(instance, id, label, journal)
  }
}

/** Sends and watches a trip, or cancels the last one. */
export async function useTrip(
  instance: Host,
  action: TripAction,
  label: string,
  journal: Journal,
): Promise<void> {
  const [
    {
      bus,
      release: { service },
    },
    { sent },
  ] = [instance, journal.trips]
  if (action !== 'cancel') {
    const { id } = await bus.send(
      trip,
      { label, failures: failuresOf[action], isAbroad: action === 'abroad' },
      { orderingKey: label },
    )
    sent.push({ id, label, service })
    watchTrip(instance, id, label, journal).catch(instance.report.bind(instance))
    return
  }
  const last = sent.findLast((one) => one.service === service)
  if (last === undefined) return
  // The answer can be lost.
  last.cancelledAt ??= Infinity
  if ((await bus.jobOf(trip, last.id).cancel()) === 'cancelled') last.cancelledAt = journal.step()
}
