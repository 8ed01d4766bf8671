/** How OpenTelemetry instrumentations mark a function that wraps another. */
interface Patch {
  readonly __original: (...given: unknown[]) => unknown
  readonly __wrapped: true
}

/** Returns a client's original method, without instrumentation wrappers, for calls that are already recorded. */
export function unpatched<Owner extends object, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
): Owner[Name] {
  let method: unknown = owner[name]
  while (isPatch(method)) method = method.__original
  return (method as Patch['__original']).bind(owner) as Owner[Name]
}

function isPatch(method: unknown): method is Patch {
  const { __original, __wrapped } = method as Partial<Patch>
  return __wrapped === true && typeof __original === 'function'
}
