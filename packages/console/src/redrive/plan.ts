import { createHash } from 'node:crypto'
import { isUuid } from '@litebus/core/internal'
import type { DeadLetterFilter, RedrivePlan } from '@litebus/redrive'
import { paceDefaults } from '@litebus/redrive/internal'
import { selectedCard } from '../actions/selected-messages.ts'
import { HttpError } from '../http/errors.ts'
import { reasonOf } from '../http/form.ts'
import { causeTable } from '../pages/dead-letters.ts'
import {
  actionForm,
  buttons,
  card,
  choices,
  countField,
  notice,
  reasonField,
  table,
  urlOf,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted, formatCount } from '../ui/format.ts'
import { messageLink } from '../ui/messages.ts'
import { planCard, planLayout, selectionSummary } from '../ui/plan.ts'
import { reworded } from '../ui/wording.ts'
import type { View, Visit } from '../visit.ts'
import { listSummary, readFilter } from './selection-of-list.ts'
import { findAudited, readCauses, selectionOf, storeOf, totalOf } from './selection.ts'

/** Shows what a redrive would do, with the form that approves it. */
export async function planPage(visit: Visit): Promise<View> {
  const { operations, read } = visit
  const frame = { heading: 'Plan a redrive', section: 'dead-letters' }
  const refusal = await read(operations.redriveRefusal())
  if (refusal !== undefined) {
    return {
      ...frame,
      content: notice('warning', tag('strong', 'This console may not redrive.'), tag('p', refusal)),
    }
  }
  const selection = selectionOf(visit)
  const filter = await readFilter(visit, selection)
  const plan = await read(operations.deadLetters.plan({ ...filter, alone: isAlone(visit) }))
  const { place, key, message, tenant, list } = selection
  const { stages, ratePerSecond } = paceDefaults
  return {
    ...frame,
    content: planLayout(
      [
        planCard(
          `${counted(totalOf(plan), 'dead letter')} would be retried${plan.revivedRelatives === undefined ? '' : `: ${formatCount(plan.count)} selected, and ${counted(plan.revivedRelatives, 'parent or child job')}`}.`,
          {
            Selection:
              list !== undefined
                ? listSummary(list)
                : (key ?? message) === undefined
                  ? undefined
                  : selectionSummary(
                      { 'Ordering key': key, Tenant: tenant || undefined },
                      message?.split(' '),
                    ),
            'Parents and children': familyChoice(plan, visit),
            Pace: `Each cause is retried in stages: ${stages.join(' message, then ')}, then the rest at up to ${String(ratePerSecond)} per second. If a message fails again, the rest of its cause stays.`,
          },
          plan.notes,
        ),
        (plan.count > 0 || plan.refusedCount === 0) &&
          card('Causes', causeTable(visit, plan.groups, { withActions: false })),
        message !== undefined &&
          place !== undefined &&
          (await selectedCard(visit, { axis: storeOf(place), ids: message.split(' ') }, plan.unmatchedIds)),
        plan.refusedCount > 0 &&
          card(
            `${counted(plan.refusedCount, 'dead letter')} would stay`,
            table(plan.refused, '', {
              Message: ({ letter }) =>
                messageLink({ axis: letter.place, id: letter.messageId, contractName: letter.contract }),
              Why: ({ reason }) =>
                reworded(reason).replace('raise maxRedrives', 'raise that limit in the CLI'),
            }),
          ),
      ],
      plan.count > 0 && (await approvalForm(plan, visit)),
    ),
  }
}

function isAlone({ query }: Visit): boolean {
  return query.get('alone') === 'on'
}

function familyChoice({ relatives, refused }: RedrivePlan, visit: Visit): Content {
  const matters =
    isAlone(visit) || relatives !== undefined || refused.some(({ reason }) => reason.includes('--alone'))
  const labelOf = (one: string): string => (one === 'on' ? 'Redrive alone' : 'Keep together')
  return matters
    ? buttons(choices(visit, 'alone', isAlone(visit) ? 'on' : 'off', ['off', 'on'], labelOf))
    : undefined
}

async function approvalForm(plan: RedrivePlan, visit: Visit): Promise<Content> {
  const seen = [
    ...plan.groups.map(({ newest }) => newest),
    ...plan.refused.map(({ letter }) => letter.deadSince),
  ]
  // Excludes later dead letters, which would otherwise outdate every plan during an incident.
  const before = String(Math.max(...seen.map(Number)) + 1)
  const selection = { ...selectionOf(visit), before }
  const digest = await digestOf(plan, await readFilter(visit, selection), visit)
  return actionForm(
    urlOf('redrive', {
      ...selection,
      alone: isAlone(visit) ? 'on' : undefined,
      id: plan.redriveId,
      digest,
    }),
    `Redrive ${counted(totalOf(plan), 'dead letter')}`,
    reasonField(visit),
    countField(totalOf(plan)),
  )
}

/** Includes the counts of all matches: beyond the size limit of a plan, others replace dead letters that are gone. */
async function digestOf(plan: RedrivePlan, filter: DeadLetterFilter, visit: Visit): Promise<string> {
  const matches = await readCauses(visit, filter)
  const counts = [...plan.groups, ...matches.groups].map(
    ({ groupId, count }) => `${groupId}:${String(count)}`,
  )
  if (plan.relatives !== undefined) counts.push(String(plan.relatives))
  return createHash('sha256').update(counts.sort().join()).digest('hex').slice(0, 16)
}

/** Plans again, and starts the redrive if the plan is still the one that the user saw. */
export async function approveRedrive(visit: Visit, form: URLSearchParams): Promise<string> {
  const { operations, runs, access, query, read } = visit
  const { id = '', before, digest } = Object.fromEntries(query)
  if (!isUuid(id) || before === undefined) throw new HttpError(400, 'Plan the redrive first.')
  const reason = reasonOf(form)
  const refusal = await read(operations.redriveRefusal())
  if (refusal !== undefined) throw new HttpError(403, refusal)
  const filter = await readFilter(visit, { ...selectionOf(visit), before })
  const plan = await read(operations.deadLetters.plan({ ...filter, alone: isAlone(visit), redriveId: id }))
  const isUnchanged = (await digestOf(plan, filter, visit)) === digest
  const url = urlOf('progress', { ...selectionOf(visit), id })
  // A repeated submit, perhaps to another replica, leads to the redrive that the first one started.
  if (runs.get(id) !== undefined || (await findAudited(visit, id)) !== undefined) return url
  if (!isUnchanged) {
    throw new HttpError(
      409,
      'The dead letters have changed since this plan. Nothing was redriven; reload the page for a new plan.',
    )
  }
  if (form.get('count')?.trim() !== String(totalOf(plan))) {
    throw new HttpError(
      400,
      `Type ${String(totalOf(plan))}, the number of dead letters, to confirm. Nothing was changed.`,
    )
  }
  runs.start({ plan, actor: access.actor, reason, url })
  return url
}
