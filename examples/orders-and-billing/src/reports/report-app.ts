import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import type { JobEvent, MessageBus } from '@litebus/bus'
import { isLiteBusError } from '@litebus/core'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import fastify, { type FastifyInstance } from 'fastify'
import { report } from './report.ts'

/** The example has no login. Take the tenant from the user's session. */
const tenantId = 'demo'

export function createReportApp(bus: MessageBus<PostgresTransaction>): FastifyInstance {
  const app = fastify()
  app.get('/', async (_request, reply) =>
    reply.type('text/html').send(await readFile(new URL('page.html', import.meta.url))),
  )
  app.post('/reports', () => bus.send(report, undefined, { tenantId }))
  app.get('/reports', () => bus.listJobs(report, { tenantId, limit: 10 }))
  app.get<{ Params: { id: string } }>('/reports/:id/events', ({ params, headers }, reply) => {
    const closed = new AbortController()
    reply.raw.on('close', () => {
      closed.abort()
    })
    try {
      const job = bus.jobOf(report, { id: params.id, tenantId })
      const events = job.watch({ after: headers['last-event-id']?.toString(), signal: closed.signal })
      // An idle connection would delay the stop of the server.
      reply.header('connection', 'close')
      return reply.type('text/event-stream').send(Readable.from(asServerSentEvents(events)))
    } catch (error) {
      if (!isLiteBusError(error, 'ARGUMENT_INVALID')) throw error
      return reply.code(400).send({ error: error.message })
    }
  })
  return app
}

async function* asServerSentEvents(events: AsyncIterable<JobEvent<unknown>>): AsyncIterable<string> {
  for await (const event of events) yield `id: ${event.id}\ndata: ${JSON.stringify(event)}\n\n`
}
