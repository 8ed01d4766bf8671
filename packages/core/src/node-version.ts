/** The first release of Node.js with everything that the packages use; matches `engines` in their manifests. */
const required = [22, 12] as const

/** Describes why a Node.js version is unsupported. Returns nothing if there is no version, as in other runtimes. */
export function nodeVersionFault(found: string | undefined): string | undefined {
  if (found === undefined) return undefined
  const [major = 0, minor = 0] = found.split('.').map(Number)
  const isEnough = major > required[0] || (major === required[0] && minor >= required[1])
  return isEnough
    ? undefined
    : `expected Node.js ${required.join('.')} or later for the packages of LiteBus, found ${found}: start the service with a newer one`
}

const fault = nodeVersionFault((globalThis as { readonly process?: NodeJS.Process }).process?.versions.node)
if (fault !== undefined) throw new Error(fault)
