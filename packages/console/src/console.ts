import { OptionsError } from '@litebus/core'
import { optional, resolveOptions, type OptionShape } from '@litebus/core/adapter'
import { isolateLogger } from '@litebus/core/internal'
import { isPartitioned } from '@litebus/operations/internal'
import { authenticate, requirePermissions } from './http/access.ts'
import { HttpError, messageOf, statusOf } from './http/errors.ts'
import { readForm } from './http/form.ts'
import { handleNode } from './http/node-adapter.ts'
import { respond } from './http/respond.ts'
import { requireSameOrigin } from './http/same-origin.ts'
import { actions, exists, pages, slotRoutes } from './routes.ts'
import { chooseService, openService } from './services.ts'
import type { ConsoleOptions, OperationsConsole } from './types.ts'
import { assets } from './ui/assets.ts'
import { errorView, renderDocument } from './ui/document.ts'
import { watchPartitions } from './ui/partition-notices.ts'
import { inService } from './ui/service-scope.ts'
import { renderSlots } from './ui/slots.ts'
import type { Visit } from './visit.ts'

const isOrigin = (text: string): boolean => URL.parse(text)?.origin === text

/** `openService` checks the options that are `any` here. */
const shape: OptionShape<ConsoleOptions> = {
  authorize: 'function',
  title: 'text?',
  origins: optional.that(
    optional.kind('list?', undefined),
    (origins: readonly string[]) => origins.every(isOrigin),
    'to be origins without a path, such as http://ops.internal:8080',
  ),
  storage: { members: ['inbox', 'outbox'] },
  service: 'text?',
  otherServices: 'any?',
  allowSend: 'boolean?',
  links: 'function?',
  allowApplicationRole: 'any?',
  bus: 'any?',
  contracts: 'any?',
  places: 'any?',
  credentials: 'any?',
  principal: 'any?',
  encryption: 'any?',
  logger: optional.logger,
  clock: optional.clock,
}

function namingFaults({
  service,
  otherServices,
}: Pick<ConsoleOptions, 'service' | 'otherServices'>): string[] {
  if (otherServices === undefined) return []
  if (Object.prototype.toString.call(otherServices) !== '[object Object]')
    return ['expected otherServices to be an object with services by name, found something else']
  if (service === undefined)
    return ['expected service with otherServices, found none: name the service of storage']
  return Object.keys(otherServices)
    .filter((name) => name === service || name.trim() === '')
    .map((name) => `expected a name of its own for each of otherServices, found ${JSON.stringify(name)}`)
}

/**
 * Creates the web console of one or more services. It reads and changes only their storages, and never a broker.
 *
 * @throws OptionsError naming every option that is missing, misspelt or of the wrong kind.
 */
export function createConsole<Context = unknown>(
  options: ConsoleOptions<Context>,
): OperationsConsole<Context> {
  const { options: resolved, checks } = resolveOptions<ConsoleOptions<Context>, never>('console', options, {
    // Reading the inbox of a partitioned storage throws.
    shape: isPartitioned(options) ? { ...shape, storage: { members: ['partitions'] } } : shape,
  })
  const faults = [...checks.faults, ...namingFaults(resolved)]
  if (faults.length > 0) throw new OptionsError('console', faults)
  const { authorize, title, origins = [], service, otherServices = {}, allowSend, links, ...own } = resolved
  const { clock } = own
  const logger = isolateLogger(own.logger)
  const services = [[service, own] as const, ...Object.entries(otherServices)].map(([name, one]) =>
    openService(name, one, { clock, logger }, allowSend === true),
  )

  async function get(name: string, visit: Visit): Promise<Response> {
    const asset = assets.get(visit.query.get('asset') ?? '')
    if (asset !== undefined) return respond(200, asset.type, asset.text)
    const slots = slotRoutes.get(visit.query.get('slots') ?? '')
    if (slots !== undefined) {
      requirePermissions(visit.access, slots.needs)
      return respond(200, 'text/html', renderSlots(await slots.render(visit), visit.name))
    }
    const frame = { ...visit, title, section: name }
    try {
      const page = pages.get(name)
      if (page === undefined || !exists(name, visit)) throw new HttpError(404, 'This page does not exist.')
      requirePermissions(visit.access, page.needs)
      const view = await watchPartitions(name === 'services' ? visit.services : [visit], () =>
        page.render(visit),
      )
      if ('location' in view)
        return respond(303, 'text/plain', '', { location: inService(view.location, visit.name) })
      return respond(200, 'text/html', renderDocument(view, frame))
    } catch (error) {
      return respond(statusOf(error), 'text/html', renderDocument(errorView(error), frame))
    }
  }

  async function post(name: string, visit: Visit, request: Request): Promise<Response> {
    requireSameOrigin(request, origins)
    const action = actions.get(name)
    if (action === undefined || !exists(name, visit)) throw new HttpError(404, 'This action does not exist.')
    requirePermissions(visit.access, action.needs)
    const form = await readForm(request, action.maxBodyBytes)
    const location = inService(await action.perform(visit, form), visit.name)
    visit.checked.clear()
    // The client script navigates by itself, so that it can tell this answer from a redirect to a login page.
    return request.headers.get('accept') === 'application/json'
      ? respond(200, 'application/json', JSON.stringify({ location }))
      : respond(303, 'text/plain', '', { location })
  }

  async function fetch(request: Request, context?: Context): Promise<Response> {
    try {
      const access = await authenticate(() => authorize(request, context as Context), logger)
      const query = new URL(request.url).searchParams
      const name = query.get('page') ?? 'overview'
      const visit = { ...chooseService(services, access, request), links, query, now: clock.now() }
      if (query.get('payload')) requirePermissions(visit.access, ['payloads'])
      if (request.method === 'GET') return await get(name, visit)
      if (request.method === 'HEAD') return new Response(null, await get(name, visit))
      if (request.method === 'POST') return await post(name, visit, request)
      return respond(405, 'text/plain', 'Use GET or POST.', { allow: 'GET, HEAD, POST' })
    } catch (error) {
      const headers = error instanceof HttpError ? error.headers : {}
      return respond(statusOf(error), 'text/plain', messageOf(error), headers)
    }
  }

  async function close(): Promise<void> {
    await Promise.all(services.flatMap(({ runs, replays }) => [runs.close(), replays.close()]))
  }

  return {
    fetch,
    node: (request, response) =>
      handleNode(request, response, (converted) => fetch(converted, request as Context)),
    close,
    [Symbol.asyncDispose]: close,
  }
}
