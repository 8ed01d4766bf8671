import type { Overview } from '@litebus/operations'
import { card, detail, notice, partOf } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { serviceScope } from '../ui/service-scope.ts'
import { problemBanner, problemsOf } from '../ui/problem-banner.ts'
import { refreshMs, type View, type Visit } from '../visit.ts'
import { storeCounts } from './overview.ts'

/** All services that the user may view. One that is unavailable does not hide the others. */
export async function servicesPage(visit: Visit): Promise<View> {
  const cards = visit.services.map(async (service) => {
    const { name, operations } = service
    const banner = partOf('The checks', problemsOf(service, visit).then(problemBanner))
    const content = await partOf('This service', operations.overview().then(countsOf))
    return serviceScope(name, card(name ?? 'This service', await banner, content))
  })
  return { heading: 'All services', refreshMs: 3 * refreshMs, content: await Promise.all(cards) }
}

function countsOf(overview: Overview): Content {
  return [
    overview.instances === 0 && notice('warning', 'No bus is running on this storage.'),
    detail('Inbox'),
    storeCounts('inbox', overview),
    detail('Outbox'),
    storeCounts('outbox', overview),
  ]
}
