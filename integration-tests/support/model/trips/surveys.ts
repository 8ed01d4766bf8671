/* A workflow whose parallel steps call hotels under all limits of a group, and the operator who changes those limits. */
import { defineWorkflow } from '@litebus/bus'
import { defineJob, postpone } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { createOperations } from '@litebus/operations'
import type { Environment, Host } from '../environment.ts'
import type { SurveyAction } from '../history.ts'
import type { Journal } from '../journal.ts'
import { callMs, holdMs, hotelConcurrency } from './journal.ts'

const survey = defineJob<{ label: string; hold?: 'holdGroup' | 'holdKey' }>({ name: 'survey', version: 1 })
const hotels = ['inn', 'inn', 'lodge', 'hostel']

export const hotelGroup = {
  stepsOnly: true,
  globalConcurrency: hotelConcurrency,
  rateLimit: { max: 10, perMs: 1000 },
  tenantLimits: { concurrency: 1 },
}

export function surveyHandlerOf(service: string, group: string, { journal, world: { clock } }: Environment) {
  const { calls, holds, finished } = journal.trips
  return defineWorkflow({
    contract: survey,
    group,
    async handle({ label, hold }, { step }) {
      const call = async (key: string, signal: AbortSignal) => {
        const own: (typeof calls)[number] = { service, key, fromMs: clock.now() }
        calls.push(own)
        await sleep(clock, callMs, signal)
        own.untilMs = clock.now()
        if (hold === undefined || holds.some((one) => one.label === label)) return undefined
        holds.push({ service, label, fromMs: clock.now(), ...(hold === 'holdKey' && { key }) })
        return postpone({ afterMs: holdMs, [hold]: true })
      }
      await Promise.all(
        hotels.map((limitKey, n) =>
          step(`call ${String(n)}`, ({ signal }) => call(limitKey, signal), { limitsOf: 'hotels', limitKey }),
        ),
      )
      finished.add(label)
    },
  })
}

/** Sends a survey, or changes the limits of the hotels. */
export async function useSurvey(
  { bus, release: { service } }: Host,
  action: SurveyAction,
  label: string,
  { journal, world }: Environment,
): Promise<void> {
  if (world.isPartitioned) return
  if (action === 'lower' || action === 'reset') {
    const operations = createOperations({ storage: bus.storage })
    const request = { group: 'hotels', actor: 'model', reason: action }
    const change = { service, isLowered: action === 'lower', fromMs: world.clock.now(), untilMs: Infinity }
    journal.trips.limitChanges.push(change)
    if (action === 'reset') await operations.resetLimits(request)
    else await operations.setLimits({ ...request, globalConcurrency: 1, rateLimit: { max: 2, perMs: 1000 } })
    change.untilMs = world.clock.now()
    return
  }
  await bus.send(survey, { label, ...(action !== 'plain' && { hold: action }) })
  journal.trips.surveys.push(label)
}

/** Counts the tickets that are left after all work has ended. */
export async function countTickets(instances: readonly Host[], { trips }: Journal): Promise<void> {
  for (const { bus, release } of trips.surveys.length > 0 ? instances : [])
    if (release.trips) trips.ticketsLeft.push(await bus.storage.inbox.limits.countTickets('hotels', 100))
}
