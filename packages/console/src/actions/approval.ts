/* The URL of a confirmation has the bounds of its plan, so any replica can perform it, and a repeated submit only finishes it. */
import {
  actionPermissions,
  type Action,
  type ActionApproval,
  type ActionPlan,
  type Bounds,
} from '@litebus/operations'
import { totalOf } from '@litebus/operations/internal'
import { HttpError } from '../http/errors.ts'
import { signatureOf } from '../http/form.ts'
import { countField, currentUrl, reasonField } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import type { Visit } from '../visit.ts'

type Name = Action['action']

/** Whether the user has to type the number of all messages that change. */
function needsCount(name: Name, total: number): boolean {
  return total > 1 || name === 'redrive' || name === 'replay' || actionPermissions[name] === 'purge'
}

/** @throws HttpError if the guard refuses the database role of the console. */
export async function requireOperator({ operations }: Visit, purpose: string): Promise<void> {
  const refusal = await operations.redriveRefusal()
  if (refusal !== undefined) throw new HttpError(409, `This console may not ${purpose}: ${refusal}.`)
}

/** The URL to which the form of a plan posts. */
export function confirmationUrl(visit: Pick<Visit, 'query'>, { bounds, effects }: ActionPlan): string {
  return currentUrl(visit, {
    'action-id': bounds.actionId,
    limit: String(bounds.limit),
    'stored-by': bounds.storedBy,
    states: bounds.states?.join(),
    total: String(totalOf(effects)),
  })
}

/** The fields with which the user confirms a plan. */
export function approvalFields(name: Name, visit: Visit, { count, effects }: ActionPlan): Content {
  const total = totalOf(effects)
  return [
    reasonField(visit),
    needsCount(name, total) &&
      countField(total, total > count ? 'That includes parents and child jobs.' : undefined),
  ]
}

/** @throws HttpError if the form has no plan, or lacks its reason or count. */
export function approvalOf(name: Name, visit: Visit, form: URLSearchParams): ActionApproval & Bounds {
  const query = Object.fromEntries(visit.query)
  const { limit = '', total = limit, 'action-id': actionId, 'stored-by': storedBy, states } = query
  if (
    ![limit, total].every((text) => /^\d{1,15}$/u.test(text)) ||
    actionId === undefined ||
    storedBy === undefined
  )
    throw new HttpError(400, 'Preview the action first.')
  const signature = signatureOf(visit, form)
  if (needsCount(name, Number(total)) && form.get('count')?.trim() !== total)
    throw new HttpError(400, `Type ${total}, the count of the preview, to confirm. Nothing was changed.`)
  return {
    ...{ ...signature, actionId, limit: Number(limit), storedBy },
    relatives: Math.max(0, Number(total) - Number(limit)),
    states: states?.split(',').filter(Boolean) as Bounds['states'],
  }
}
