import type { GroupOverview, MessageSelection } from '@litebus/operations'
import { offer } from '../actions/links.ts'
import { selectionUrl } from '../actions/selection.ts'
import { storeOf } from '../redrive/selection.ts'
import {
  badge,
  buttons,
  card,
  choices,
  empty,
  facts,
  link,
  linkedStat,
  pager,
  urlOf,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { formatCount, formatDuration } from '../ui/format.ts'
import { refreshMs, slicePage, workOf, type View, type Visit } from '../visit.ts'
import { limitFacts, limitLinks } from './limits.ts'
import { groupState, pauseLink } from './workers.ts'

export async function groupsPage(visit: Visit): Promise<View> {
  const axis = storeOf(visit.query.get('axis') ?? 'inbox')
  const groups = await visit.read(workOf(visit).groups(axis))
  const { items, next } = slicePage(visit, groups)
  return {
    heading: 'Groups',
    refreshMs: 3 * refreshMs,
    tools: choices(visit, 'axis', axis, ['inbox', 'outbox']),
    content: [
      groups.length === 0 && empty(`The ${axis} has no groups.`),
      items.map((group) => groupCard(group, axis, visit)),
      pager(visit, next),
    ],
  }
}

function groupCard(overview: GroupOverview, axis: 'inbox' | 'outbox', visit: Visit): Content {
  const { group, oldestAgeMs, tenants, subscriptions, waitsFor } = overview
  const list = (selection: MessageSelection): string =>
    selectionUrl('messages', { axis, group, ...selection })
  return card(
    group,
    tag(
      'div.stats',
      linkedStat('Waiting', overview.awaiting, list({ state: 'awaiting' })),
      linkedStat('Running', overview.leased, list({ state: 'leased' })),
      linkedStat('Retrying', overview.retryScheduled, list({ state: 'retryScheduled' })),
      linkedStat('Oldest', oldestAgeMs === 0 ? '–' : formatDuration(oldestAgeMs), list({})),
      linkedStat('Succeeded/min', overview.perMinute, urlOf('history', { axis, group })),
      linkedStat('Instances', overview.instances, urlOf('workers')),
    ),
    facts({
      State: buttons(
        groupState(overview),
        waitsFor && badge('warning', `Waits for its ${waitsFor}`),
        axis === 'inbox' && [pauseLink(visit, overview), limitLinks(visit, group, overview)],
      ),
      ...limitFacts(overview, visit),
      'Largest tenants': buttons(
        ...tenants.map(({ name, count }) =>
          link(
            list({ tenant: name }),
            name ? tag('bdi', name) : tag('em', 'none'),
            ` (${formatCount(count)})`,
          ),
        ),
      ),
      Subscriptions:
        subscriptions.length === 0
          ? undefined
          : subscriptions.map(({ contract, isHandled }) =>
              buttons(
                link(list({ contract }), contract),
                !isHandled && [badge('bad', 'No handler'), offer(visit, 'unsubscribe', { contract, group })],
              ),
            ),
    }),
  )
}
