import type { HandlerResult, HandlerReturn } from '@litebus/core'
import type { Type } from '@nestjs/common'
import { ContextIdFactory, ModuleRef, type DiscoveryService, type ModulesContainer } from '@nestjs/core'
import { declarationsOf, groupOf, type Declaration, type GroupDeclaration } from './metadata.ts'

type Wrapper = ReturnType<DiscoveryService['getProviders']>[number]
type Method = (message: unknown, context: object) => HandlerReturn

/** A decorated method of a provider or controller. */
export interface HandlerMethod extends Declaration {
  /** Class, method and module, for errors. */
  readonly label: string
  /** The method of the prototype. Undefined if a static method or a property was decorated. */
  readonly implementation: object | undefined
  readonly classGroup: GroupDeclaration | undefined
  /** Calls the method, in a new scope if its class needs one. */
  readonly call: Method
}

/** Finds the decorated methods in all modules. Their providers must have been instantiated. */
export function discoverMethods(modules: ModulesContainer): HandlerMethod[] {
  const seen = new Set<unknown>()
  return [...modules.values()].flatMap((module) =>
    [...module.providers.values(), ...module.controllers.values()].flatMap((wrapper) => {
      // One instance can be provided under several tokens.
      const identity: unknown = isSingleton(wrapper) ? wrapper.instance : wrapper
      const type = classOf(wrapper)
      if (type === undefined || wrapper.isAlias || seen.has(identity)) return []
      seen.add(identity)
      const prototype = type.prototype as Partial<Record<string | symbol, Method>>
      const classGroup = groupOf(type)
      return [...declarationsOf(prototype), ...declarationsOf(type)].map((declaration) => ({
        ...declaration,
        options: { ...(classGroup && { group: classGroup.name }), ...declaration.options },
        label: `${type.name}.${String(declaration.method)} in ${module.name}`,
        implementation: prototype[declaration.method],
        classGroup,
        call: callerOf(wrapper, declaration.method, module.getProviderByKey<ModuleRef>(ModuleRef).instance),
      }))
    }),
  )
}

/** Whether the application uses `@nestjs-cls/transactional`. Compares names, since the package may not be installed. */
export function hasTransactionHost(modules: ModulesContainer): boolean {
  return [...modules.values()].some(({ providers }) =>
    [...providers.values()].some(({ metatype }) => metatype?.name === 'TransactionHost'),
  )
}

function isSingleton(wrapper: Wrapper): boolean {
  return wrapper.isDependencyTreeStatic() && !wrapper.isTransient
}

/** Reads no property of the instance, which may be a proxy that throws outside a request. */
function classOf(wrapper: Wrapper): Type | undefined {
  let type: unknown = wrapper.metatype
  if (wrapper.isNotMetatype)
    type = isSingleton(wrapper)
      ? Reflect.getPrototypeOf(Object(wrapper.instance) as object)?.constructor
      : wrapper.token
  return typeof type === 'function' && type.prototype !== undefined ? (type as Type) : undefined
}

function callerOf(wrapper: Wrapper, method: string | symbol, moduleRef: ModuleRef): Method {
  const methodOf = (instance: object): Method => (Reflect.get(instance, method) as Method).bind(instance)
  if (isSingleton(wrapper))
    return (message, context) => methodOf(wrapper.instance as object)(message, context)
  return async (message, context) => {
    const contextId = ContextIdFactory.create()
    moduleRef.registerRequestByContextId(context, contextId)
    const instance = await moduleRef.resolve<object>(wrapper.token, contextId)
    // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-assertion -- the compiler needs it
    return (await methodOf(instance)(message, context)) as HandlerResult
  }
}
