import type { FindRequest, MessageSelection } from '@litebus/operations'
import { followMessage } from '@litebus/operations/internal'
import { card, currentUrl, empty, link, notice, pager, partOf, detail } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { messageTable } from '../ui/messages.ts'
import { trailCard } from '../ui/trail.ts'
import { pageSize, refreshMs, requestedPage, type View, type Visit } from '../visit.ts'
import { timerTable } from './schedules.ts'
import { examinedForShortId, findByShortId, isShortId } from './short-ids.ts'
import { formatCount } from '../ui/format.ts'

const hint =
  'Enter a complete message id, sender’s id, ordering key, idempotency key, correlation id, workflow key or timer key.'

const allLists = (['inbox', 'outbox'] as const).flatMap((axis) =>
  [{}, { state: 'parked' }, { state: 'cancelled' }, { state: 'succeeded' }].map(
    (state) => ({ axis, ...state }) as MessageSelection,
  ),
)

export async function searchPage(visit: Visit): Promise<View> {
  const { query, services, name = '' } = visit
  const search = query.get('q') ?? ''
  if (search.trim() === '') return { heading: 'Search', content: card('Messages', empty(hint)) }
  const own = ownMatches(search, visit)
  const byName = Object.fromEntries(services.map((one) => [one.name ?? '', one.operations]))
  const [matches, trail] = await Promise.all([
    services.length > 1 ? partOf(`The service ${name}`, own) : own,
    query.has('caused') || query.has('after') ? undefined : followMessage(byName, search, tenantsOf(visit)),
  ])
  const { steps = [], unavailable = [] } = trail ?? {}
  const addsToList =
    unavailable.length > 0 ||
    steps.some(
      ({ parent, service, message }) =>
        parent !== undefined || service !== name || (services.length > 1 && message.axis === 'outbox'),
    )
  return {
    heading: 'Search',
    search,
    // Each step costs a search in every service.
    refreshMs: steps.length > pageSize ? 6 * refreshMs : refreshMs,
    content: [
      trail?.isNarrowed && narrowedNotice(visit),
      trail && addsToList && trailCard(trail, visit),
      matches,
    ],
  }
}

async function ownMatches(search: string, visit: Visit): Promise<Content> {
  const { operations, query, name } = visit
  const by = query.has('caused') ? (['causationId'] as const) : undefined
  const [found, timers] = await Promise.all([
    operations.find(search, { ...requestedPage(visit), ...tenantsOf(visit), by }),
    operations.timers({ key: search, limit: pageSize }),
  ])
  const isShort = found.items.length === 0 && by === undefined && isShortId(search.trim())
  const items = isShort ? await findByShortId(visit, search.trim(), allLists) : found.items
  return [
    // The first page has this notice for all services together.
    query.has('after') && found.isNarrowed && narrowedNotice(visit),
    timers.items.length > 0 &&
      card(
        timers.next === undefined ? 'Pending timers' : 'The earliest pending timers',
        timerTable(visit, timers.items, ''),
      ),
    card(
      `Messages ${name === undefined ? '' : `of ${name} `}${by === undefined ? 'for' : 'caused by'} “${search}”, newest first`,
      messageTable(visit, items, `No message matches. ${hint}`),
      isShort &&
        detail(
          `The end of an id is looked for only among the first ${formatCount(examinedForShortId)} messages of each state.`,
        ),
      pager(visit, found.next),
    ),
  ]
}

function tenantsOf({ query }: Visit): Pick<FindRequest, 'allTenants'> {
  return query.get('tenants') === 'all' ? { allTenants: true } : {}
}

function narrowedNotice(visit: Visit): Content {
  return notice(
    'info',
    'The idempotency keys of other tenants were not searched, because the text matches another field. ',
    link(currentUrl(visit, { tenants: 'all', after: undefined }), 'Search all tenants'),
  )
}
