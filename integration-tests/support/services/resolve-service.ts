import type { RunningService, ServiceDefinition, ServiceSource } from './service-definition.ts'

export type ResolvedService =
  | { readonly status: 'available'; readonly source: ServiceSource; readonly service: RunningService }
  | { readonly status: 'missing'; readonly notRun: string }

export interface ResolveOptions {
  readonly environment: NodeJS.ProcessEnv
  /** Whether containers can be started here. */
  readonly hasContainerEngine: () => Promise<boolean>
}

/**
 * Tries the environment, a local port, installed programs and a container, in this order. If the environment names a server
 * that does not respond, it throws instead of falling back.
 */
export async function resolveService(
  definition: ServiceDefinition,
  { environment, hasContainerEngine }: ResolveOptions,
): Promise<ResolvedService> {
  const named = environment[definition.variable]
  if (named !== undefined && named !== '') {
    await answers(definition, named)
    return { status: 'available', source: 'environment', service: await definition.attach(named) }
  }
  const { localUrl, startContainer } = definition
  if (localUrl !== undefined && mayUseLocal(environment) && (await isListening(definition, localUrl))) {
    return { status: 'available', source: 'local', service: await definition.attach(localUrl) }
  }
  const isContainerFirst = definition.prefersContainer === true && (await hasContainerEngine())
  const own = isContainerFirst ? undefined : await definition.startOwn()
  if (own !== undefined) return { status: 'available', source: 'own', service: own }
  if (startContainer !== undefined && (await hasContainerEngine())) {
    return { status: 'available', source: 'docker', service: await startContainer() }
  }
  return { status: 'missing', notRun: `NOT RUN: ${definition.title}: ${definition.howToGet}` }
}

/** Uses a server already running on a developer's machine only on request; on CI, by default. */
function mayUseLocal(environment: NodeJS.ProcessEnv): boolean {
  if (environment.LITEBUS_TEST_LOCAL === '0') return false
  return environment.CI === 'true' || environment.LITEBUS_TEST_LOCAL === '1'
}

async function answers({ title, variable, probe }: ServiceDefinition, url: string): Promise<void> {
  try {
    await probe(url)
  } catch (error) {
    throw new Error(
      `expected ${title} to answer at the address in ${variable}, found: ${String(error)}; correct or unset ${variable}`,
      { cause: error },
    )
  }
}

async function isListening({ probe }: ServiceDefinition, localUrl: string): Promise<boolean> {
  try {
    await probe(localUrl)
    return true
  } catch {
    return false
  }
}
