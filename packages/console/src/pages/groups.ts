import type { GroupOverview, MessageSelection } from '@litebus/operations'
import { offer } from '../actions/links.ts'
import { resultNotice } from '../actions/result.ts'
import { selectionUrl, storeOf } from '../actions/selection.ts'
import {
  badge,
  button,
  buttons,
  card,
  choices,
  detail,
  link,
  pager,
  relativeTime,
  table,
  urlOf,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted, formatCount, formatDuration, formatElapsed, formatEstimate } from '../ui/format.ts'
import { refreshMs, slicePage, type View, type Visit } from '../visit.ts'
import { limitFacts, limitLinks } from './limits.ts'
import { endHoldLink } from './pause.ts'
import { groupState, pauseLink } from './workers.ts'

export async function groupsPage(visit: Visit): Promise<View> {
  const axis = storeOf(visit.query.get('axis') ?? 'inbox')
  const only = visit.query.get('group')
  const groups = (await visit.operations.groups(axis)).filter(({ group }) => group === (only ?? group))
  const { items, next } = slicePage(visit, groups)
  return {
    heading: 'Groups',
    refreshMs: 3 * refreshMs,
    tools:
      only === null
        ? choices(visit, 'axis', axis, ['inbox', 'outbox'])
        : button(urlOf('groups', { axis }), 'All groups'),
    content: [
      await resultNotice(visit),
      card(counted(groups.length, 'group'), groupTable(items, axis, visit), pager(visit, next)),
    ],
  }
}

function groupTable(groups: readonly GroupOverview[], axis: 'inbox' | 'outbox', visit: Visit): Content {
  const list = (selection: MessageSelection, ...label: Content[]): Content =>
    link(selectionUrl('messages', { axis, ...selection }), ...label)
  return table(groups, `The ${axis} has no groups.`, {
    Group: ({ group, subscriptions }) => [
      list({ group }, tag('strong', group)),
      detail(
        subscriptions
          .filter(({ isHandled }) => isHandled)
          .map(({ contract }, index) => [index > 0 && ', ', list({ group, contract }, contract)]),
      ),
      subscriptions.map(
        ({ contract, isHandled }) =>
          !isHandled &&
          buttons(
            list({ group, contract }, contract),
            badge('bad', 'No handler'),
            offer(visit, 'unsubscribe', { contract, group }),
          ),
      ),
    ],
    State: (one) => [
      groupState(one),
      detail(link(urlOf('workers'), counted(one.instances, 'instance'))),
      one.heldUntil
        ? [
            badge('warning', 'Held'),
            detail('A handler or step has asked for a hold, which ends ', relativeTime(one.heldUntil, visit)),
          ]
        : one.waitsFor && badge('warning', `Waits for its ${one.waitsFor}`),
    ],
    Backlog: ({ group, awaiting, leased, retryScheduled, oldestAgeMs, isEstimate, waitingSteps }) => [
      list({ group, state: 'awaiting' }, `${formatEstimate(awaiting, isEstimate)} waiting`),
      waitingSteps !== undefined &&
        // Their workflows can be in any group.
        detail(list({ why: 'limited' }, `${counted(waitingSteps, 'step')} waiting`)),
      leased > 0 && detail(list({ group, state: 'leased' }, `${formatEstimate(leased, isEstimate)} running`)),
      retryScheduled > 0 &&
        detail(
          list({ group, state: 'retryScheduled' }, `${formatEstimate(retryScheduled, isEstimate)} retrying`),
        ),
      oldestAgeMs > 0 && detail(`oldest ${formatDuration(oldestAgeMs)}`),
    ],
    'Largest tenants': ({ group, tenants, isEstimate }) =>
      tenants.length === 0
        ? undefined
        : tenants.map(({ name, count }) =>
            detail(
              list(
                { group, tenant: name },
                name ? tag('bdi', name) : tag('em', 'none'),
                ` (${formatEstimate(count, isEstimate)})`,
              ),
            ),
          ),
    'Per minute': ({ group, perMinute }) => link(urlOf('history', { axis, group }), formatCount(perMinute)),
    'Run time, last hour': ({ timing }) =>
      timing && [
        `${formatElapsed(timing.runMs)}, max ${formatElapsed(timing.maxRunMs)}`,
        detail(`wait ${formatElapsed(timing.waitMs)}, ${timing.attempts.toFixed(1)} attempts`),
      ],
    Limits: (one) => {
      const { Limits: limits, ...origins } = limitFacts(one, visit)
      return [
        limits,
        Object.entries(origins).map(([label, value]) => value && [detail(tag('strong', label)), value]),
      ]
    },
    Action: (one) =>
      axis === 'inbox' &&
      buttons(
        pauseLink(visit, one),
        one.heldUntil && !one.pause && endHoldLink(visit, one.group),
        limitLinks(visit, one.group, one),
      ),
  })
}
