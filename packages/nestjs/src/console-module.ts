/* eslint-disable @typescript-eslint/no-extraneous-class -- Nest identifies modules and providers by their class */
import {
  All,
  Controller,
  Inject,
  Req,
  Res,
  UseGuards,
  type CanActivate,
  type DynamicModule,
  type Type,
} from '@nestjs/common'
import type { InjectedFactory } from './types.ts'

/** The members of the result of `createConsole` that the module uses. */
export interface ConsoleLike {
  /** Answers a request of Express or Fastify. */
  readonly node: (request: never, response: never) => Promise<void>
  /** Stops running redrives. */
  close(): Promise<void>
}

/** Options of {@link LiteBusConsoleModule}. `useFactory` is called in `onModuleInit`, so it can use the bus. */
export interface LiteBusConsoleOptions extends InjectedFactory<ConsoleLike> {
  /** Path of the route, below the global prefix. */
  readonly path: string
  /** Guards that run after the global ones. Their dependencies come from `imports`. @defaultValue none */
  readonly guards?: readonly (CanActivate | Type<CanActivate>)[]
  /** Decorators such as `Roles('admin')`, for both the controller and its method. @defaultValue none */
  readonly decorators?: readonly (ClassDecorator & MethodDecorator)[]
}

/** Serves `@litebus/console` from a controller, so that the application's guards apply. */
export class LiteBusConsoleModule {
  /** Adds the route of one console. */
  static register(options: LiteBusConsoleOptions): DynamicModule {
    const { imports = [], inject = [], useFactory } = options
    return {
      module: LiteBusConsoleModule,
      imports,
      providers: [
        {
          provide: MountedConsole,
          inject,
          useFactory: (...providers: unknown[]) => new MountedConsole(async () => useFactory(...providers)),
        },
      ],
      controllers: [controllerOf(options)],
    }
  }
}

/** Has the hooks, which the controller would lose if a guard made it request-scoped. */
class MountedConsole {
  readonly #create: () => Promise<ConsoleLike>
  #console: ConsoleLike | undefined

  constructor(create: () => Promise<ConsoleLike>) {
    this.#create = create
  }

  async open(): Promise<ConsoleLike> {
    return (this.#console ??= await this.#create())
  }

  async onModuleInit(): Promise<void> {
    await this.open()
  }

  async onModuleDestroy(): Promise<void> {
    await this.#console?.close()
  }
}

function controllerOf({ path, guards = [], decorators = [] }: LiteBusConsoleOptions): Type {
  class LiteBusConsoleController {
    readonly #mounted: MountedConsole

    constructor(mounted: MountedConsole) {
      this.#mounted = mounted
    }

    async serve(request: never, response: never): Promise<void> {
      await (await this.#mounted.open()).node(request, response)
    }
  }
  const { prototype } = LiteBusConsoleController
  Inject(MountedConsole)(LiteBusConsoleController, undefined, 0)
  Req()(prototype, 'serve', 0)
  Res()(prototype, 'serve', 1)
  // A guard may read its metadata from the class or from the method.
  const serve = Object.getOwnPropertyDescriptor(prototype, 'serve')
  Object.defineProperty(
    prototype,
    'serve',
    Reflect.decorate([All(), ...decorators], prototype, 'serve', serve),
  )
  Reflect.decorate([Controller(path), ...decorators, UseGuards(...guards)], LiteBusConsoleController)
  return LiteBusConsoleController
}
