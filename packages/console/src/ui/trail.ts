import type { Trail, TrailStep } from '@litebus/operations/internal'
import type { Visit } from '../visit.ts'
import { buttons, card, detail, link, notice, relativeTime, urlOf } from './components.ts'
import { tag, type Content } from './elements.ts'
import { formatElapsed } from './format.ts'
import { lastFailure, stateBadge } from './messages.ts'
import { serviceScope } from './service-scope.ts'

/** Draws each message below the one that led to it. */
export function trailCard({ steps, isTruncated, unavailable }: Trail, visit: Visit): Content {
  const effects = Map.groupBy(steps.entries(), ([, { parent }]) => parent)
  // A console of one service cannot know who has received an event.
  const isComplete = visit.services.length > 1 && !isTruncated && unavailable.length === 0
  const branch = (parent?: number): Content =>
    effects.has(parent) &&
    tag(
      'ol',
      effects
        .get(parent)
        ?.map(([index, step]) =>
          tag('li', stepBox(step, isComplete && !effects.has(index), visit), branch(index)),
        ),
    )
  return card(
    'Causes and effects',
    unavailable.map(({ service, error }) =>
      notice(
        'bad',
        `${service || 'This service'} could not be searched (${error}). Its messages are missing here.`,
      ),
    ),
    isTruncated && notice('warning', 'There may be more related messages than are drawn here.'),
    tag('div.trail', branch()),
  )
}

function stepBox({ service, message, afterMs }: TrailStep, isLast: boolean, visit: Visit): Content {
  const { axis, id, contractName, group, state, orderingKey, createdAt, partition } = message
  return serviceScope(
    service || undefined,
    tag(
      'div.step',
      buttons(
        service && tag('strong', service),
        link(urlOf('message', { axis, id }), contractName),
        stateBadge(message),
      ),
      detail(
        [partition && `partition ${partition}`, axis, group !== 'default' && group, orderingKey]
          .filter(Boolean)
          .join(' · '),
        ' · ',
        afterMs === undefined ? relativeTime(createdAt, visit) : `${formatElapsed(afterMs)} later`,
      ),
      lastFailure(message),
      isLast &&
        axis === 'outbox' &&
        state === 'succeeded' &&
        tag(
          'small.warning',
          'No service shown here has received it. If one should have, check that it runs and subscribes to the stream of this contract.',
        ),
    ),
  )
}
