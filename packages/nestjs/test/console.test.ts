import { describe, expect, it, jest } from '@jest/globals'
import { createConsole } from '@litebus/console'
import { memoryStorage } from '@litebus/storage-memory'
import { Inject, SetMetadata, type ExecutionContext } from '@nestjs/common'
import { APP_GUARD, Reflector } from '@nestjs/core'
import { ExpressAdapter } from '@nestjs/platform-express'
import { FastifyAdapter } from '@nestjs/platform-fastify'
import { LiteBusConsoleModule, LiteBusService } from '../src/index.ts'
import { builderOf, invoiced, start } from './fixture.ts'

interface UserRequest {
  readonly headers: Partial<Record<string, string>>
  user: string
}
const requestOf = (context: ExecutionContext) => context.switchToHttp().getRequest<UserRequest>()

class LoginGuard {
  canActivate(context: ExecutionContext) {
    const request = requestOf(context)
    request.user = request.headers.user ?? ''
    return request.user !== ''
  }
}

class RoleGuard {
  @Inject(Reflector) reflector!: Reflector
  canActivate(context: ExecutionContext) {
    const { role } = requestOf(context).headers
    return [context.getClass(), context.getHandler()].every(
      (target) => this.reflector.get('role', target) === role,
    )
  }
}

describe.each([
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter()],
])('the console on %s, below a global prefix', (_, adapter) => {
  const operator = { user: 'on-call', role: 'admin' }

  async function serve() {
    const close = jest.fn(() => Promise.resolve())
    const mounted = LiteBusConsoleModule.register({
      path: 'messages',
      guards: [RoleGuard],
      decorators: [SetMetadata('role', 'admin')],
      inject: [LiteBusService],
      useFactory: (bus: LiteBusService) => ({
        ...createConsole<UserRequest>({
          storage: bus.unwrap().storage,
          authorize: (_request, { user }) => ({ actor: `${user} user`, permissions: ['view', 'act'] }),
        }),
        close,
      }),
    })
    const providers = [{ provide: APP_GUARD, useClass: LoginGuard }]
    const app = (await builderOf({ imports: [mounted], providers }).compile()).createNestApplication(
      adapter(),
    )
    await app.setGlobalPrefix('api').listen(0, '127.0.0.1')
    const url = `${await app.getUrl()}/api/messages`
    return {
      close,
      async request(link: string, user: object, form?: Record<string, string>) {
        const headers = { ...user, 'sec-fetch-site': 'same-origin', connection: 'close' }
        const post = form && { method: 'POST', body: new URLSearchParams(form) }
        const response = await fetch(new URL(link, url), { headers, ...post })
        return { status: response.status, text: await response.text() }
      },
      [Symbol.asyncDispose]: () => app.close(),
    }
  }
  const pause = { reason: 'maintenance' }

  it.each([
    ['the global guard', { role: 'admin' }],
    ['its own guard', { user: 'guest', role: 'guest' }],
  ])('is closed by %s', async (_guard, user) => {
    await using app = await serve()
    expect(await app.request('', user)).toMatchObject({ status: 403 })
    expect(await app.request('?page=pause', user, pause)).toMatchObject({ status: 403 })
  })

  it('serves pages and assets, and takes forms', async () => {
    await using app = await serve()
    const { text } = await app.request('', operator)
    expect(text).toContain('on-call user')
    expect(await app.request(/src="([^"]+)"/.exec(text)?.[1] ?? '/none', operator)).toMatchObject({
      status: 200,
    })
    expect((await app.request('?page=pause', operator, pause)).text).toContain('maintenance')
  })

  it('closes with the application', async () => {
    const app = await serve()
    await app[Symbol.asyncDispose]()
    expect(app.close).toHaveBeenCalledTimes(1)
  })
})

it('the console builds a new job with the injectable bus and its send middleware', async () => {
  const storage = memoryStorage()
  await storage.subscriptions.add([{ contract: invoiced.name, group: 'default' }])
  await using app = await start(
    builderOf({}, { sendMiddleware: [(_, next) => next({ headers: { region: 'eu' } })] }),
  )
  await using ops = createConsole({
    ...{ storage, principal: 'operator', credentials: { application: ['app'] } },
    allowSend: true,
    bus: app.get(LiteBusService),
    authorize: () => ({ actor: 'on-call', permissions: ['view', 'act'] }),
  })
  await ops.fetch(
    new Request(`http://app.test/?page=send&contract=${invoiced.name}`, {
      method: 'POST',
      headers: { 'sec-fetch-site': 'same-origin' },
      body: new URLSearchParams({ id: crypto.randomUUID(), body: '{"id":"1"}', reason: 'a trial' }),
    }),
  )
  expect((await storage.inbox.query({})).records).toMatchObject([{ message: { headers: { region: 'eu' } } }])
})
