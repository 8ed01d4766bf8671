import { OptionsError, type AnySaga } from '@litebus/core'
import type { FactoryProvider } from '@nestjs/common'
import type { ModulesContainer } from '@nestjs/core'
import type { InjectedFactory } from './types.ts'

const description = 'LiteBusSaga'

/** Makes a provider, for any module, whose factory returns a saga of `defineSaga`. The bus finds and runs it. */
export function provideSaga({
  inject = [],
  useFactory,
}: Omit<InjectedFactory<AnySaga<never>>, 'imports'>): FactoryProvider {
  return { provide: Symbol(description), inject, useFactory }
}

/** Finds the sagas of {@link provideSaga} in all modules. */
export function discoverSagas(modules: ModulesContainer): AnySaga[] {
  return [...modules.values()].flatMap(({ name, providers }) =>
    [...providers.values()]
      .filter(({ token }) => typeof token === 'symbol' && token.description === description)
      .map((wrapper) => {
        if (wrapper.isDependencyTreeStatic()) return wrapper.instance as AnySaga
        throw new OptionsError('LiteBusModule', [
          `expected the saga in ${name} to inject singletons, found a request-scoped provider; resolve that through ModuleRef in the step`,
        ])
      }),
  )
}
