import { once } from 'node:events'
import {
  createServer,
  request as httpRequest,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { ChangeMessageVisibilityCommand } from '@aws-sdk/client-sqs'
import { withSqs } from './sqs-client.ts'
import { createSqsRules, refuse, type JsonObject, type SqsAnswer } from './sqs-rules.ts'
import { hideAstral, showAstral } from './astral-text.ts'
import { createLateReads } from './late-reads.ts'
import { askSns, refuseSns } from './sns-rules.ts'

/** What becomes of one request. */
export type SqsFault =
  /** Is not passed on, and answered with an error. */
  | { readonly kind: 'refuse'; readonly status: number; readonly code: string }
  /** Is not passed on, and never answered. */
  | { readonly kind: 'stall' }
  /** Is passed on and done; its answer is lost, of which some bytes may arrive. */
  | { readonly kind: 'lose'; readonly after?: 'nothing' | 'half' }
  /** Is passed on and done; the answer is another one. */
  | { readonly kind: 'change'; readonly answer: (answer: JsonObject) => JsonObject }
  /** Is changed before it is passed on. */
  | { readonly kind: 'alter'; readonly request: (request: JsonObject) => JsonObject }

/** A request as it came. */
interface SeenRequest {
  /** `SendMessageBatch`, for example. */
  readonly action: string
  readonly body: JsonObject
}

/**
 * A proxy for an SQS emulator: refuses requests that the real service refuses but emulators accept, and injects faults
 * on demand. It also serves SNS, with the faults `refuse`, `stall` and `lose`.
 */
export interface SqsProxy extends AsyncDisposable {
  /** Serves both services, as an emulator does. */
  readonly url: string
  /** Each serves only its own service, as on AWS. */
  readonly hosts: { readonly sqs: string; readonly sns: string }
  /** Every request that came. */
  readonly requests: readonly SeenRequest[]
  /** Resets every open connection; new ones work. */
  cut(): void
  /** The next requests of an action meet these faults, one each. */
  meet(action: string, ...faults: readonly SqsFault[]): void
  /** Every request of an action meets a fault, until it is called without one. */
  always(action: string, fault?: SqsFault): void
  /** Refuses requests that have another session token. */
  requireToken(token: string): void
  /** Skips time for the messages that were received here. Those whose visibility timeout ends become visible. */
  skip(ms: number): Promise<void>
  /** The shortest time for which one of those messages is still hidden; infinity if none is. */
  leastHiddenMs(): number
}

/** Starts it on ports of its own. New objects appear after `lateMs`, and their attributes after twice that. */
export async function startSqsProxy(target: string, { lateMs = 0 } = {}): Promise<SqsProxy> {
  const { hostname, port } = new URL(target)
  const requests: SeenRequest[] = []
  const next = new Map<string, SqsFault[]>()
  const lasting = new Map<string, SqsFault>()
  const rules = createSqsRules()
  const late = createLateReads(lateMs)
  let token: string | undefined

  const faultOf = ({ headers }: IncomingMessage, action: string): SqsFault | undefined =>
    token !== undefined && headers['x-amz-security-token'] !== token
      ? { kind: 'refuse', status: 403, code: 'InvalidClientTokenId' }
      : (next.get(action)?.shift() ?? lasting.get(action))
  const passOn = async (request: IncomingMessage, body: JsonObject): Promise<SqsAnswer> => {
    const sent = Buffer.from(hideAstral(JSON.stringify(body)))
    const passed = httpRequest({
      hostname,
      port,
      method: request.method ?? 'POST',
      path: request.url ?? '/',
      headers: { ...request.headers, host: `${hostname}:${port}`, 'content-length': sent.byteLength },
    })
    passed.end(sent)
    const [answer] = (await once(passed, 'response')) as [IncomingMessage]
    return { status: answer.statusCode ?? 500, body: showAstral(parse(await text(answer)), body) }
  }
  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const action = String(request.headers['x-amz-target']).split('.').at(-1) ?? ''
    const given = parse(await text(request))
    requests.push({ action, body: given })
    const fault = faultOf(request, action)
    if (fault?.kind === 'stall') return
    if (fault?.kind === 'refuse') {
      answerWith(response, refuse(fault.code, fault.status))
      return
    }
    const body = fault?.kind === 'alter' ? fault.request(given) : given
    const answer = await late.sqs(action, body, () =>
      rules.apply({ action, body }, (allowed) => passOn(request, allowed)),
    )
    if (fault?.kind === 'lose') {
      if (fault.after === 'half') answerHalf(response, answer)
      else response.destroy()
      return
    }
    answerWith(response, fault?.kind === 'change' ? { ...answer, body: fault.answer(answer.body) } : answer)
  }
  const handleSns = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const fields = new URLSearchParams(await text(request))
    const action = fields.get('Action') ?? ''
    requests.push({ action, body: Object.fromEntries(fields) })
    const fault = faultOf(request, action)
    if (fault?.kind === 'stall') return
    const { status, xml } =
      fault?.kind === 'refuse'
        ? refuseSns(fault.code, fault.status)
        : await late.sns(fields, () => askSns(target, fields))
    if (fault?.kind === 'lose') response.destroy()
    else response.writeHead(status, { 'content-type': 'text/xml' }).end(xml)
  }
  const servers: Server[] = []
  const listen = async (...services: readonly ('sqs' | 'sns')[]): Promise<string> => {
    const server = createServer((request, response) => {
      const service = 'x-amz-target' in request.headers ? 'sqs' : 'sns'
      if (services.includes(service))
        (service === 'sqs' ? handle : handleSns)(request, response).catch(() => response.destroy())
      else response.writeHead(400, { 'content-type': 'text/xml' }).end(refuseSns('InvalidAction').xml)
    })
    servers.push(server.listen(0, '127.0.0.1'))
    await once(server, 'listening')
    return `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`
  }
  const [url, sqs, sns] = await Promise.all([listen('sqs', 'sns'), listen('sqs'), listen('sns')])
  let closing: Promise<unknown> | undefined
  return {
    url,
    hosts: { sqs, sns },
    requests,
    cut() {
      for (const server of servers) server.closeAllConnections()
    },
    meet(action, ...faults) {
      next.set(action, [...(next.get(action) ?? []), ...faults])
    },
    always(action, fault) {
      if (fault === undefined) lasting.delete(action)
      else lasting.set(action, fault)
    },
    requireToken(required) {
      token = required
    },
    async skip(ms) {
      for (const expired of rules.skip(ms))
        await withSqs(target, (client) =>
          client.send(new ChangeMessageVisibilityCommand({ ...expired, VisibilityTimeout: 0 })),
        )
    },
    leastHiddenMs: () => rules.leastHiddenMs(),
    async [Symbol.asyncDispose]() {
      await (closing ??= Promise.all(servers.map(close)))
    },
  }
}

async function close(server: Server): Promise<void> {
  const closed = once(server, 'close')
  server.close()
  server.closeAllConnections()
  await closed
}

function parse(json: string): JsonObject {
  return json === '' ? {} : (JSON.parse(json) as JsonObject)
}

function answerWith(response: ServerResponse, { status, body }: SqsAnswer): void {
  response.writeHead(status, { 'content-type': 'application/x-amz-json-1.0' })
  response.end(JSON.stringify(body))
}

function answerHalf(response: ServerResponse, { status, body }: SqsAnswer): void {
  const json = Buffer.from(JSON.stringify(body))
  response.writeHead(status, {
    'content-type': 'application/x-amz-json-1.0',
    'content-length': json.byteLength,
  })
  response.write(json.subarray(0, json.byteLength / 2), () => response.destroy())
}
