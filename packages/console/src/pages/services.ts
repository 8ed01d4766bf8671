import { card, detail, link, notice, partOf, urlOf } from '../ui/components.ts'
import { serviceScope } from '../ui/service-scope.ts'
import { counted } from '../ui/format.ts'
import { refreshMs, type View, type Visit } from '../visit.ts'
import { storeCounts } from './overview.ts'

/** All services that the user may view. One that is unavailable does not hide the others. */
export async function servicesPage({ services, read }: Visit): Promise<View> {
  const cards = services.map(async (service) => {
    const { name, operations, work } = service
    const content = await partOf(
      'This service',
      read(Promise.all([operations.overview(), work?.stalls()])),
      ([overview, stalls = []]) => [
        stalls.length > 0 && notice('bad', link(urlOf('stalls'), counted(stalls.length, 'stall'))),
        overview.instances === 0 && notice('warning', 'No bus is running on this storage.'),
        detail('Inbox'),
        storeCounts(service, 'inbox', overview),
        detail('Outbox'),
        storeCounts(service, 'outbox', overview),
      ],
    )
    return serviceScope(name, card(name ?? 'This service', content))
  })
  return { heading: 'All services', refreshMs: 3 * refreshMs, content: await Promise.all(cards) }
}
