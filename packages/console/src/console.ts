import { OptionsError } from '@litebus/core'
import { isolateLogger, optional, resolveOptions, type OptionShape } from '@litebus/core/adapter'
import { withTimeout } from '@litebus/core/internal'
import { createOperations } from '@litebus/operations'
import { authenticate, requirePermission } from './http/access.ts'
import { HttpError, messageOf, statusOf } from './http/errors.ts'
import { readForm } from './http/form.ts'
import { handleNode } from './http/node-adapter.ts'
import { respond } from './http/respond.ts'
import { requireSameOrigin } from './http/same-origin.ts'
import { createRuns } from './redrive/runs.ts'
import { actions, pages } from './routes.ts'
import type { ConsoleOptions, OperationsConsole } from './types.ts'
import { assets } from './ui/assets.ts'
import { errorView, renderDocument } from './ui/document.ts'
import type { Visit } from './visit.ts'

const isOrigin = (text: string): boolean => URL.parse(text)?.origin === text

/** `createOperations` checks the options that are `any` here. */
const shape: OptionShape<ConsoleOptions> = {
  authorize: 'function',
  title: 'text?',
  origins: optional.that(
    optional.kind('list?', undefined),
    (origins: readonly string[]) => origins.every(isOrigin),
    'to be origins without a path, such as http://ops.internal:8080',
  ),
  storage: { members: ['inbox', 'outbox'] },
  places: 'any?',
  credentials: 'any?',
  principal: 'any?',
  logger: optional.logger,
  clock: optional.clock,
}

const readTimeoutMs = 10_000

/**
 * Creates the web console of one service. It reads and changes only the storage, and never a broker.
 *
 * @throws OptionsError naming every option that is missing, misspelt or of the wrong kind.
 */
export function createConsole<Context = unknown>(
  options: ConsoleOptions<Context>,
): OperationsConsole<Context> {
  const { options: resolved, checks } = resolveOptions<ConsoleOptions<Context>, never>('console', options, {
    shape,
  })
  if (checks.faults.length > 0) throw new OptionsError('console', checks.faults)
  const { authorize, title, origins = [], ...shared } = resolved
  const { clock } = shared
  const logger = isolateLogger(shared.logger)
  const operations = createOperations(shared)
  const runs = createRuns({ deadLetters: operations.deadLetters, clock, logger })
  const onLate = (): Error =>
    new Error(
      `expected the storage to answer within ${String(readTimeoutMs / 1000)} s: check its load and the network`,
    )
  const read: Visit['read'] = (work) => withTimeout(work, { clock, limitMs: readTimeoutMs, onLate })

  async function get(name: string, visit: Visit): Promise<Response> {
    const asset = assets.get(visit.query.get('asset') ?? '')
    if (asset !== undefined) return respond(200, asset.type, asset.text)
    const frame = { title, actor: visit.access.actor, section: name, now: visit.now }
    try {
      const page = pages.get(name)
      if (page === undefined) throw new HttpError(404, 'This page does not exist.')
      requirePermission(visit.access, page.permission)
      const view = await page.render(visit)
      return respond(200, 'text/html', renderDocument(view, frame))
    } catch (error) {
      return respond(statusOf(error), 'text/html', renderDocument(errorView(error), frame))
    }
  }

  async function post(name: string, visit: Visit, request: Request): Promise<Response> {
    requirePermission(visit.access, 'act')
    requireSameOrigin(request, origins)
    const action = actions.get(name)
    if (action === undefined) throw new HttpError(404, 'This action does not exist.')
    const location = await action(visit, await readForm(request))
    // The client script navigates by itself, so that it can tell this answer from a redirect to a login page.
    return request.headers.get('accept') === 'application/json'
      ? respond(200, 'application/json', JSON.stringify({ location }))
      : respond(303, 'text/plain', '', { location })
  }

  async function fetch(request: Request, context?: Context): Promise<Response> {
    try {
      const access = await authenticate(() => authorize(request, context as Context), logger)
      requirePermission(access, 'view')
      const query = new URL(request.url).searchParams
      const name = query.get('page') ?? 'overview'
      const visit = { operations, runs, read, access, query, now: clock.now() }
      if (request.method === 'GET') return await get(name, visit)
      if (request.method === 'HEAD') return new Response(null, await get(name, visit))
      if (request.method === 'POST') return await post(name, visit, request)
      return respond(405, 'text/plain', 'Use GET or POST.', { allow: 'GET, HEAD, POST' })
    } catch (error) {
      return respond(statusOf(error), 'text/plain', messageOf(error))
    }
  }

  return {
    fetch,
    node: (request, response) =>
      handleNode(request, response, (converted) => fetch(converted, request as Context)),
    close: runs.close,
    [Symbol.asyncDispose]: runs.close,
  }
}
