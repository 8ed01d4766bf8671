import type { Action } from '@litebus/operations'
import { choices, countedFor, describePlan, totalOf } from '@litebus/operations/internal'
import { HttpError } from '../http/errors.ts'
import { timeOf } from '../http/form.ts'
import { actionForm, card, detail, notice, urlOf } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { counted, formatCount, formatTime } from '../ui/format.ts'
import { searchLink } from '../ui/messages.ts'
import {
  parameterForm,
  planCard,
  planLayout,
  choiceRows,
  isChosen,
  refusalNotice,
  type PlanRows,
  selectionRow,
} from '../ui/plan.ts'
import type { View, Visit } from '../visit.ts'
import { approvalOf, confirmationUrl, approvalFields } from './approval.ts'
import { catalog, type ActionName } from './catalog.ts'
import { rerunChoices, rerunOf } from './rerun.ts'
import { readSelection } from './selection.ts'
import { selectedCard } from './selected-messages.ts'
import { stepChoicePage, unchosenStep } from './step-choice.ts'
import { plannedSteps, stepRerunOf, stepSubject } from './step-rerun.ts'
import { resultQuery } from './result.ts'
import { causeTable } from '../pages/dead-letters.ts'
import { deadLettersOf, startRedrive } from '../redrive/progress.ts'

type Name = Exclude<ActionName, 'correct'>
type Request = Exclude<Action, { action: Exclude<Action['action'], Name> }>

/** Shows what an action would do, with the form that confirms it. */
export async function previewPage(name: Name, visit: Visit): Promise<View> {
  const { operations, query } = visit
  const { label, appliesTo, isDestructive, switches = [] } = catalog[name]
  if (name === 'moveTimer' && !query.get('to')) return timeChoicePage(visit)
  const request = requestOf(name, query)
  const ofStep = name === 'rerun' ? stepRerunOf(query) : undefined
  if (ofStep?.fromStep === unchosenStep) return stepChoicePage(visit)
  const plan = await operations.preview(request)
  const { count, omitted, notes, refusal, causes = [] } = plan
  const isEmpty = count === 0 && appliesTo !== undefined
  const relatives = totalOf(plan.effects) - count
  // A bare "Cancel" would read as leaving the form.
  const submit =
    name === 'cancel' || name === 'redrive'
      ? `${label} ${countedFor(name, count, formatCount)}${relatives > 0 ? ` and ${counted(relatives, 'relative')}` : ''}`
      : label
  return {
    heading: ofStep ? 'Rerun from a step' : name === 'redrive' ? 'Plan a redrive' : label,
    ...(name === 'redrive' && { section: 'dead-letters' }),
    content: planLayout(
      [
        planCard(
          describePlan(ofStep ? 'rerunFromStep' : name, plan, formatCount),
          {
            ...(ofStep ? await stepSubject(visit, ofStep) : subjectOf(request)),
            'New time': name === 'moveTimer' ? timeForm(visit) : undefined,
            ...choiceRows(visit, plan.choices, switches),
            ...(name === 'rerun' && rerunChoices(visit, plan)),
          },
          [...omitted, ...notes],
          refusalNotice(refusal),
          isEmpty &&
            omitted.length === 0 &&
            !ofStep &&
            !refusal &&
            notice('info', `This action applies only to ${appliesTo}.`),
        ),
        causes.length > 0 && card('Causes', causeTable(visit, causes, { within: deadLettersOf(query) })),
        ofStep && plannedSteps(visit, ofStep, plan.steps ?? []),
        await selectedCard(visit, readSelection(query), plan.unmatchedIds),
      ],
      !isEmpty &&
        refusal === undefined &&
        actionForm(
          confirmationUrl(visit, plan),
          { label: submit, isDestructive },
          approvalFields(name, visit, plan),
        ),
    ),
  }
}

/** Performs an action within the bounds of its plan. */
export async function confirmAction(name: Name, visit: Visit, form: URLSearchParams): Promise<string> {
  const { operations, query } = visit
  const approval = approvalOf(name, visit, form)
  const request = requestOf(name, query)
  if (request.action === 'redrive') return startRedrive(visit, request, approval)
  const { axis, ids } = readSelection(query)
  const result = await operations.act(request, approval)
  if (result.count === 0 && catalog[name].appliesTo !== undefined)
    throw new HttpError(409, 'The action no longer applies to any of these messages. Nothing was changed.')
  const shown = {
    ...resultQuery(name, result, approval),
    due: 'to' in request ? request.to.toISOString() : undefined,
  }
  return ids?.length === 1 && name !== 'purge'
    ? urlOf('message', { axis, id: ids[0], ...shown })
    : urlOf('audit', shown)
}

function requestOf(action: Name, query: URLSearchParams): Request {
  const { contract = '', key = '', group = '', name = '', saga = '', tenant } = Object.fromEntries(query)
  const chosen = (catalog[action].switches ?? []).reduce(
    (fields, one) => (isChosen(query, one) ? { ...fields, ...choices[one] } : fields),
    {},
  )
  if (action === 'moveTimer') return { action, contract, key, tenant, to: timeOf(query) }
  if (action === 'cancelTimer') return { action, contract, key, tenant }
  if (action === 'endSaga') return { action, saga, key, tenant }
  if (action === 'runSchedule') return { action, name, ...chosen }
  if (action === 'unsubscribe') return { action, contract, group }
  if (action === 'rerun') return { action, ...(stepRerunOf(query) ?? rerunOf(query)), ...chosen }
  if (action === 'redrive') return { action, ...deadLettersOf(query), ...chosen }
  return { action, ...readSelection(query), ...chosen }
}

function subjectOf(request: Request): PlanRows {
  if ('name' in request) return { Schedule: request.name }
  if ('saga' in request) return { Saga: request.saga, Key: searchLink(request.key), Tenant: request.tenant }
  if ('key' in request)
    return { Timer: searchLink(request.key), Contract: request.contract, Tenant: request.tenant }
  if (request.action === 'unsubscribe') return { Contract: request.contract, Group: request.group }
  const { action, ...selection } = request
  const { state = action === 'skip' ? 'parked' : action === 'rerun' ? 'succeeded' : undefined } = selection
  return { Selection: selectionRow({ ...selection, state }) }
}

/** The new time of a timer is a part of its plan, so it is chosen first. */
function timeChoicePage(visit: Visit): View {
  const subject = subjectOf(requestOf('cancelTimer', visit.query))
  return {
    heading: catalog.moveTimer.label,
    content: planCard(
      'Choose the new time to see the plan.',
      { ...subject, 'New time': timeForm(visit) },
      [],
    ),
  }
}

function timeForm(visit: Visit): Content {
  return [
    parameterForm(visit, 'to', 'New time in UTC', 'datetime-local'),
    detail(`In UTC. It is now ${formatTime(new Date(visit.now))}.`),
  ]
}
