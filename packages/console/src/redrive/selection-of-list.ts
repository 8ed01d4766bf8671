/* "Redrive all" keeps the filters of its list in the parameter `list`, since some of their names mean other things to a redrive. */
import { definedOptions, cancelledByOperator } from '@litebus/core/internal'
import type { MessageSelection } from '@litebus/operations'
import type { RedriveRequest } from '@litebus/redrive'
import { readSelection, selectionBy, selectionUrl } from '../actions/selection.ts'
import { HttpError } from '../http/errors.ts'
import { actionLink, link, urlOf, type Query } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { selectionFacts } from '../ui/filters.ts'
import { formatCount } from '../ui/format.ts'
import { selectionSummary } from '../ui/plan.ts'
import type { Visit } from '../visit.ts'
import { filterOf } from './selection.ts'

/** The ids that are held for filters which a redrive does not have. */
const maxIds = 10_000

/** A filter needs at least one id. No message has this one. */
const noId = '00000000-0000-0000-0000-000000000000'

/** On the tab of dead letters, the link to the plan for all that its filters select. */
export function redriveAllLink(visit: Visit, selection: MessageSelection): Content {
  const list = selectionUrl('messages', selection).slice(1)
  return selection.state === 'parked' && actionLink(visit, urlOf('redrive', { list }), 'Redrive all…')
}

function readList(list: string): MessageSelection {
  return selectionBy({ ...readSelection(new URLSearchParams(list)), state: 'parked' })
}

/** The filters of the list, for a plan or its progress. */
export function listSummary(list: string): Content {
  const selection = readList(list)
  return selectionSummary(
    selectionFacts(selection),
    selection.ids,
    link(selectionUrl('messages', selection), 'Show the selection'),
  )
}

/** The dead letters that the parameters of a redrive select. */
export async function readFilter(visit: Visit, query: Query): Promise<RedriveRequest> {
  const filter = filterOf(query)
  if (query['list'] === undefined) return filter
  const listed = readList(query['list'])
  const limits = [listed.before, filter.before].filter((time) => time !== undefined).map(Number)
  const selection = { ...listed, ...(limits.length > 0 && { before: new Date(Math.min(...limits)) }) }
  const { axis = 'inbox', ids, group, contract, tenant, orderingKey, from, before, ...others } = selection
  const needsIds = Object.values({ ...others, state: undefined, withoutCancelled: undefined }).some(
    (value) => value !== undefined,
  )
  const only = (value: string | undefined): string[] | undefined =>
    value === undefined ? undefined : [value]
  return definedOptions<RedriveRequest>({
    places: [axis],
    messageIds: needsIds ? await readIds(visit, selection) : ids,
    leaveSetAside: !asksForSetAside(selection),
    handlerGroups: only(group),
    contracts: only(contract),
    tenants: only(tenant),
    orderingKeys: only(orderingKey),
    from,
    before,
  })
}

/** Whether the filters of a list choose cancelled or skipped messages. */
function asksForSetAside({ ids, why, outcome, error }: MessageSelection): boolean {
  return (ids ?? why) !== undefined || outcome === 'cancelled' || error === cancelledByOperator.code
}

async function readIds(visit: Visit, selection: MessageSelection): Promise<string[]> {
  const end = performance.now() + 30_000
  const ids: string[] = []
  let after: string | undefined
  do {
    const { items, next } = await visit.read(visit.operations.messages({ ...selection, limit: 1000, after }))
    for (const { message } of items) ids.push(message.id)
    after = next
    if (ids.length > maxIds || (after !== undefined && performance.now() > end))
      throw new HttpError(
        409,
        `With a filter by error, reason, step, outcome, payload or encryption key, a redrive takes up to ${formatCount(maxIds)} dead letters that it finds within 30 s. Select a shorter period, or redrive a cause on the page “Dead letters”.`,
      )
  } while (after !== undefined)
  return ids.length === 0 ? [noId] : ids
}
