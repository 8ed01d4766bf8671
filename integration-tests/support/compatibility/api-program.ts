import type { EntryPoint } from './released-api.ts'

const declared = /^export (?:declare )?(?:abstract )?(function|const|class|interface|type) (\w+)(<)?/gm

/**
 * Options that take an SDK object, by the property that holds it. The SDK implements that object, not the user, so a
 * later version may require more of it.
 */
const objectsOfSdks: Readonly<Record<string, string>> = { KafkaTransportOptions: 'client' }
const takesObjectsOfSdks: ReadonlySet<string> = new Set(['kafkaTransport'])

/**
 * A program that compiles as long as the first API of a package is still usable: each function accepts its original
 * options and returns what its original callers expect. The compiler reports an error on the line of the name that
 * changed. The program imports the declarations of the entry point from `file`.
 */
export function apiProgram({ specifier, declarations }: EntryPoint, file: string): string {
  const found = [...declarations.matchAll(declared)]
  const values = new Set<string>()
  const types = new Set<string>()
  const options = new Set<string>()
  for (const [, kind, one = '', generic] of found) {
    if (kind === 'interface' || kind === 'type') types.add(one)
    // A class with private members is only ever equal to itself: its name and its instances are what users have.
    else if (kind !== 'class') values.add(one)
    else types.add(one)
    if (/Options$/.test(one) && kind !== 'function' && generic === undefined) options.add(one)
  }
  return [
    `import type * as First from '${file}'`,
    `import * as Now from '${specifier}'`,
    `export type { ${[...types].join(', ')} } from '${specifier}'`,
    ...[...values]
      .filter((one) => !takesObjectsOfSdks.has(one))
      .map((one) => `export const ${one}: typeof First.${one} = Now.${one}`),
    ...[...options].map((one) => {
      const given =
        one in objectsOfSdks ? `Omit<First.${one}, '${String(objectsOfSdks[one])}'>` : `First.${one}`
      return `export const given${one} = (given: ${given}): Now.${one} => given`
    }),
    '',
  ].join('\n')
}
