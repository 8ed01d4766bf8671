import { startWorker } from '../processes/worker-process.ts'
import type { TransportUnderTest } from '../transports/describe-transports.ts'
import type { RecordedSettings, RecordedSpan } from '../../fixtures/workers/recorded-settings.ts'
import { workerEnvironment } from '../../fixtures/workers/worker-settings.ts'

/** A pool decides when it opens connections, and a callback of pg runs under the span that opened its connection. */
const connecting = ['pg.connect', 'tcp.connect']

/** Runs a service with a queue called `orders`, and answers its spans as `tracer: parent > name`, sorted. */
export async function recordService(
  { address, withPath }: Pick<TransportUnderTest, 'address' | 'withPath'>,
  mode: Pick<RecordedSettings, 'adapted' | 'instrumented'>,
): Promise<readonly string[]> {
  let recorded: readonly string[] = []
  await withPath(async ({ scope, fixture, pool, databaseUrl }) => {
    await pool.query('create table handled (id int)')
    const target = await fixture.createDestination('plain')
    await using transport = fixture.connect()
    await transport.probe(target.destination)
    const settings: RecordedSettings = { ...target, ...mode, address: address(), databaseUrl }
    const worker = scope.use(await startWorker('recorded-service', workerEnvironment(settings)))
    const spans = (await worker.ask('what was recorded?')) as readonly RecordedSpan[]
    recorded = spans
      .filter(({ name }) => !connecting.includes(name))
      .map(({ by, parent, name }) =>
        parent === undefined || connecting.includes(parent) ? `${by}: ${name}` : `${by}: ${parent} > ${name}`,
      )
      // The name of a query ends with that of its database.
      .map((span) => span.replaceAll(target.source, 'orders').replace(/(pg\.query:\S+) \S+$/u, '$1'))
  })
  return recorded.toSorted()
}
